/** `npm run explore` without a name: explores all quick bounds, and says what they have exercised. */
import { setImmediate } from "node:timers/promises"
import { counted } from "../../../src/base/plural.ts"
import { exitCodes, type Verdict, verdictOf, verdictOfExitCode } from "../../../src/base/verdict.ts"
import { type Exploration, explorationCommand, judged } from "../../engine/explorer/command.ts"
import { flag, readOptions, text, UsageError } from "../../engine/options.ts"
import { count } from "../../engine/report/table.ts"
import { actionNames } from "../../worlds/machine/default/actions.ts"
import { quickBounds } from "../../worlds/machine/default/bounds.ts"
import * as Service from "../../worlds/service/bounds.ts"
import { committedResults, effectLines, editsSince, effectOf, gapsOf, type Passed, touches } from "./changes.ts"
import type { Coverage } from "./coverage.ts"
import { type DiskSearch, exploreDisk } from "./disk.ts"
import { exploreFailover } from "./failover.ts"
import { machineExploration } from "./machine.ts"
import { type Format, formatOptions, outputOf, type Print } from "./output.ts"
import { serviceExploration } from "./service.ts"

/** A part of the run. It reports each bound that holds, and returns its verdict. Only a violation and the summary are printed. */
export type Part = (print: Print, passed: (bound: Passed) => void) => Promise<Verdict>

const unlimited = { maxStates: Number.POSITIVE_INFINITY, timeoutSeconds: Number.POSITIVE_INFINITY }

const silent = { nowMs: () => performance.now(), pause: setImmediate, report: () => undefined, isInterrupted: () => false }

/** The bounds of an exploration, which together must take these actions. */
export const partOf =
  (
    exploration: Exploration<string, string>,
    bounds: readonly string[],
    actions: readonly string[],
    { json, html }: Partial<Format> = {},
  ): Part =>
  async (print, passed) => {
    const missing = new Set(actions)
    for (const bound of bounds) {
      const task = { bound, mutant: undefined, properties: undefined }
      const found = await exploration.explore(task, unlimited, silent, 1)
      const { verdict, distinct: states, generated, fingerprint, seconds } = judged(exploration, task, unlimited, found)
      if (verdict !== "holds")
        return explorationCommand({ ...exploration, explore: async () => found }, [
          "--bound",
          bound,
          ...(json === true ? ["--json"] : html === true ? ["--html"] : []),
        ]).then(verdictOfExitCode)
      passed({ bound: `${exploration.name} --bound ${bound}`, states, fingerprint: `${generated} ${fingerprint}`, seconds })
      for (const action of found.actions.keys()) missing.delete(action)
    }
    if (missing.size > 0) print(`Undecided: no bound of ${exploration.name} takes the actions ${[...missing].join(", ")}`)
    return verdictOf({ violations: 0, gaps: [...missing] })
  }

const partsOf = (format: Format, ran: DiskSearch["ran"]): readonly Part[] => [
  partOf(machineExploration as Exploration<string, string>, Object.keys(quickBounds), actionNames, format),
  partOf(
    serviceExploration as Exploration<string, string>,
    Service.boundNames.filter((name) => Service.bounds[name].isQuick),
    Service.requiredActions,
    format,
  ),
  (print, passed) => exploreFailover(undefined, undefined, print, passed),
  (print) => exploreDisk({ ran }, print),
]

const options = {
  changed: flag("also tells whether the bounds have exercised the uncommitted edits of src"),
  since: text("COMMIT", "like --changed, for all edits since this commit or branch"),
  ...formatOptions,
}

/** `coverage` is undefined without `--changed`, and in a package, which has no sources. Returns the exit code. @throws UsageError */
export const quickCommand = async (args: readonly string[], coverage: Coverage | undefined, parts = partsOf): Promise<number> => {
  const { changed, since, ...format } = readOptions(args, options)
  const commit = since ?? (changed ? "HEAD" : undefined)
  const output = outputOf(args, format)
  const { print } = output
  if (commit !== undefined && coverage === undefined)
    throw new UsageError("--changed needs the source files, so it only works with the npm script explore of a clone")
  const { edits, pruned = [] } = commit === undefined ? {} : editsSince(commit)
  if (edits?.size === 0) throw new UsageError(`no file in src differs from ${commit}; check:model --changed checks edits of spec`)
  const end = new AbortController()
  const before = commit === undefined ? undefined : committedResults(commit, end.signal)
  const [bounds, near]: [Passed[], Passed[]] = [[], []]
  const passed = (one: Passed): void => {
    bounds.push(one)
    if (edits !== undefined && touches(edits, coverage!.take())) near.push(one)
    if (!format.json) print(`${one.bound.padEnd(46)}${count(one.states).padStart(9)} states${one.seconds.toFixed(1).padStart(7)} s`)
  }
  let isOnDisk = false
  const ran: DiskSearch["ran"] = edits && ((counts) => (isOnDisk = touches(edits, coverage!.add(counts))))
  coverage?.take()
  for (const part of parts(format, ran)) {
    let hasPrinted = false
    const verdict = await part((...line) => {
      hasPrinted = true
      print(...line)
    }, passed)
    if (verdict === "holds") continue
    end.abort()
    await before
    // A part without lines has printed its whole report in the chosen format.
    return hasPrinted ? output.end(verdict, { bounds }) : exitCodes[verdict]
  }
  const states = bounds.reduce((sum, one) => sum + one.states, 0)
  const effect = edits && effectOf(edits, coverage!.total(), bounds, await before, near, isOnDisk)
  const verdict = verdictOf({ violations: 0, gaps: effect === undefined ? [] : gapsOf(effect, pruned) })
  const scope = `the ${count(states)} states of ${counted(bounds.length, "bound")}`
  print("")
  for (const line of effect === undefined ? [] : effectLines(effect, pruned)) print(line)
  print(
    verdict === "holds"
      ? `All properties hold in ${scope}.`
      : `Undecided: no property is violated in ${scope}, but they miss a part of the edit.`,
  )
  return output.end(verdict, { bounds, ...(effect && { changes: effect }) })
}

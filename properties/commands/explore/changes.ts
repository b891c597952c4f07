/** `npm run explore -- --changed`: tells whether the quick bounds have exercised the edits of `src` since a commit. */
import { execFile, execFileSync } from "node:child_process"
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import Module from "node:module"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { promisify } from "node:util"
import { counted } from "../../../src/base/plural.ts"
import { changedLines } from "../../../src/cli/changed-lines.ts"
import { textAt } from "../../../src/cli/check-model/git.ts"
import { UsageError } from "../../engine/options.ts"
import { codeOf } from "../../engine/source-code.ts"
import { type Executed, type Gap, gapsIn, gapText, sourceOf } from "./coverage.ts"

const root = fileURLToPath(new URL("../../../", import.meta.url))

/** A bound in which all properties hold. Equal state graphs have equal fingerprints. */
export type Passed = { readonly bound: string; readonly states: number; readonly fingerprint: string; readonly seconds: number }

/** The numbers of the lines with changed code, for each changed file. A deletion counts for the line after it. */
export type Edits = ReadonlyMap<string, readonly number[]>

const git = (args: readonly string[], more: NodeJS.ProcessEnv = {}): string => {
  try {
    return execFileSync("git", args, { cwd: root, env: { ...process.env, ...more }, encoding: "utf8", maxBuffer: 2 ** 26, stdio: "pipe" })
  } catch (error) {
    throw new UsageError(`--changed and --since need a clone that has the commit: ${String(error).split("\n").at(1) ?? String(error)}`, {
      cause: error,
    })
  }
}

/** @throws UsageError if Git does not know the commit */
const treeOf = (commit: string): string => git(["rev-parse", "--verify", "--end-of-options", `${commit}^{tree}`]).trim()

/** The types of Node.js 20 lack this function. Only a clone calls it. */
const { stripTypeScriptTypes } = Module as unknown as { readonly stripTypeScriptTypes: (source: string) => string }

/** The same text, with spaces in place of everything that cannot run. */
const runnable = (source: string): string => codeOf(stripTypeScriptTypes(source)).replaceAll(/^ *;$/gm, "")

/** The lines of a text whose code differs from that of its former version. */
export const editedLines = (before: string, after: string): readonly number[] =>
  changedLines(runnable(before), runnable(after)).flatMap(({ first, last }) =>
    last < first ? [first] : Array.from({ length: last - first + 1 }, (_, at) => first + at),
  )

const branchesIn = (source: string): number => runnable(source).match(/\b(?:if|case|catch)\b|&&|\|\||\?\??(?!\.)/g)?.length ?? 0

export const hasLostBranch = (before: string, after: string): boolean => branchesIn(after) < branchesIn(before)

/**
 * The differences between a commit and the working tree, with untracked files. `pruned` are the files that have lost a branch.
 *
 * @throws UsageError outside a clone
 */
export const editsSince = (commit: string): { readonly edits: Edits; readonly pruned: readonly string[] } => {
  const tree = treeOf(commit)
  const files = (...args: readonly string[]): readonly string[] =>
    git([...args, "-z", "--", "src/*.ts"])
      .split("\0")
      .filter(Boolean)
  const edited = files("diff", "--name-only", "--relative", "--no-renames", "--diff-filter=d", tree)
  const texts = [...edited, ...files("ls-files", "--others", "--exclude-standard")].map(
    (file) => [file, textAt(root, tree, file) ?? "", sourceOf(file)] as const,
  )
  return {
    edits: new Map(texts.map(([file, before, after]) => [file, editedLines(before, after)])),
    pruned: texts.flatMap(([file, before, after]) => (hasLostBranch(before, after) ? file : [])),
  }
}

/** The results of a commit, from another process; undefined if it has none. They are kept for the next edit. */
export const committedResults = async (commit: string, signal: AbortSignal): Promise<readonly Passed[] | undefined> => {
  const kept = join(root, ".cache", "explore.json")
  const tree = treeOf(commit)
  const folder = mkdtempSync(join(tmpdir(), "zoocheck-explore-"))
  try {
    const known = existsSync(kept) ? (JSON.parse(readFileSync(kept, "utf8")) as { tree: string; bounds: readonly Passed[] }) : undefined
    if (known?.tree === tree) return known.bounds
    for (const args of [
      ["read-tree", tree],
      ["checkout-index", "--all", `--prefix=${folder}/`],
    ])
      git(args, { GIT_INDEX_FILE: join(folder, "index") })
    symlinkSync(join(root, "node_modules"), join(folder, "node_modules"), "junction")
    const args = [join(folder, "properties/commands/explore/main.ts"), "--json"]
    // A commit can fail for its coverage, and still have all results.
    const { stdout } = await promisify(execFile)(process.execPath, args, { signal }).catch((error: { readonly stdout: string }) => error)
    const { bounds } = JSON.parse(stdout) as { readonly bounds: readonly Passed[] }
    mkdirSync(join(root, ".cache"), { recursive: true })
    writeFileSync(kept, JSON.stringify({ tree, bounds }))
    return bounds
  } catch {
    return undefined
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

/** True if some code on a changed line has run. */
export const touches = (edits: Edits, executed: Executed): boolean =>
  [...edits].some(([file, lines]) => {
    const ran = executed.get(file)
    let [line, offset] = [0, 0]
    return (
      ran !== undefined &&
      codeOf(sourceOf(file))
        .split("\n")
        .some((text) => {
          const from = offset
          offset += text.length + 1
          return lines.includes(++line) && [...text.matchAll(/\w+/g)].some(({ index }) => ran[from + index] === 1)
        })
    )
  })

export type Effect = {
  /** The changed code that no bound has run. */
  readonly notRun: readonly Gap[]
  /** The changed files that no bound has loaded. */
  readonly notLoaded: readonly string[]
  /** True if the bounds of `explore disk` have run changed lines. They have no state graphs. */
  readonly isOnDisk: boolean
  /** The bounds whose state graphs differ from those before the edit; null if these are unknown. */
  readonly changedBounds: readonly string[] | null
  /** The command that goes further; null if the bounds show the whole edit. */
  readonly next: string | null
}

/** `near` are the bounds that have run changed lines. */
export const effectOf = (
  edits: Edits,
  executed: Executed,
  now: readonly Passed[],
  before: readonly Passed[] | undefined,
  near: readonly Passed[],
  isOnDisk = false,
): Effect => {
  const notLoaded = [...edits].flatMap(([file, lines]) => (lines.length === 0 || executed.has(file) ? [] : [file]))
  const notRun = [...edits].flatMap(([file, lines]) =>
    executed.has(file)
      ? gapsIn(file, executed.get(file)!).filter((gap) => lines.some((line) => gap.line <= line && line <= gap.lastLine))
      : [],
  )
  const isSame = ({ bound, fingerprint }: Passed): boolean =>
    before?.some((one) => one.bound === bound && one.fingerprint === fingerprint) === true
  const changedBounds = before === undefined ? null : now.filter((one) => !isSame(one)).map(({ bound }) => bound)
  const [smallest] = near.filter(({ bound }) => bound.startsWith("machine")).toSorted((one, other) => one.states - other.states)
  const campaign = `npm run campaign -- ${isOnDisk ? "disk" : "server"}`
  const further = smallest === undefined ? campaign : `npm run explore -- ${smallest.bound} --more leave,rounds`
  const isWhole = notRun.length + notLoaded.length === 0 && changedBounds !== null && changedBounds.length > 0
  return { notRun, notLoaded, isOnDisk, changedBounds, next: isWhole ? null : further }
}

const comparison = (changed: Effect["changedBounds"]): string => {
  if (changed === null) return "The state graphs were not compared, because the bounds do not pass without the edit."
  if (changed.length === 0)
    return "NO EFFECT: all state graphs are the same as before the edit. The edit is a refactoring, or the bounds are too small."
  return `The edit changes the state graphs of ${counted(changed.length, "bound")}, such as ${changed[0]}.`
}

/** A removed branch cannot run, so only another state graph shows that a bound has taken it before. */
export const gapsOf = ({ notRun, notLoaded, changedBounds }: Effect, pruned: readonly string[]): readonly string[] => [
  ...(changedBounds?.length ? [] : pruned.map((file) => `${file}: a removed branch, which changes no state graph`)),
  ...notRun.map(gapText),
  ...notLoaded.map((file) => `${file}: no bound loads this file`),
]

export const effectLines = (effect: Effect, pruned: readonly string[] = []): readonly string[] => {
  const { isOnDisk, changedBounds, next } = effect
  const missed = gapsOf(effect, pruned)
  return [
    ...(missed.length === 0 ? [] : ["NOT EXERCISED: no bound has run this part of the edit:", ...missed.map((line) => `  ${line}`)]),
    ...(isOnDisk ? ["The bounds of explore disk have run changed lines. They have no state graphs that would show an effect."] : []),
    ...(isOnDisk && changedBounds?.length === 0 ? [] : [comparison(changedBounds)]),
    ...(next === null ? [] : [`Go further with: ${next}`]),
  ]
}

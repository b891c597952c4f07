/**
 * Compares the steps of simulated servers with the modules ZabCore, ReconfigurationCore and RepairCore. Each server records its trace of Zab on a
 * device that judges the lines at once. The device has no faults and takes no time, so it does not change a run.
 */
import { majority } from "../../../../src/base/ensemble.ts"
import type { ZabEvent, ZabTraceHeader } from "../../../../src/protocol/trace/event.ts"
import { countJudged } from "../../../engine/exemptions.ts"
import { Configurations, moduleOf } from "../../../traces/zab/changes.ts"
import { coreOfServer } from "../../zab/checks/recorded-core.ts"
import { reach } from "../points.ts"
import type { Shape } from "../shape.ts"
import type { filesOf } from "../system/files.ts"
import type { Machine, World } from "../system/world.ts"
import type { Violation } from "./properties.ts"
import { violation } from "../../../engine/violation.ts"
import { namedIn } from "../../../rounds/named.ts"

const traceDevice = "/dev/zab-trace"
const failOverDevice = "/dev/failover-trace"

/** Simulated files have descriptors above 1000. */
const device = 999
const secondDevice = 998
const devices: ReadonlySet<string | number> = new Set([traceDevice, device, failOverDevice, secondDevice])

type Files = ReturnType<typeof filesOf>

/** The comparison for one world. It ends at the first wrong step, because the facts after it may be false. */
type Comparison = {
  readonly configurations: Configurations | undefined
  readonly servers: Map<Machine, ReturnType<typeof coreOfServer>>
  wrong?: Violation
}

const comparisons = new WeakMap<World, Comparison>()

/** Recording and comparing takes a fifth of the time of a run, so with fixed members it is done for one of this number of seeds. */
const sampling = 3

/** Begins the comparison if the members can change, if the shape asks for it, or if this seed is a sample. */
export const compareWithCore = (
  world: World,
  seed: number,
  {
    reconfigures,
    participants,
    membersAtFirst = participants,
    comparesSteps = false,
  }: Pick<Shape, "reconfigures" | "participants" | "membersAtFirst" | "comparesSteps">,
) => {
  const initial = majority(Array.from({ length: membersAtFirst }, (_, at) => at + 1))
  const comparison: Comparison = { configurations: reconfigures ? new Configurations(initial) : undefined, servers: new Map() }
  if (reconfigures || comparesSteps || seed % sampling === 0) comparisons.set(world, comparison)
  return {
    /** Forgets the facts about the servers. None of them may be running. */
    beginAgain: (): void => comparison.servers.clear(),
    /** The first wrong step. */
    wrong: (): readonly Violation[] => (comparison.wrong === undefined ? [] : [comparison.wrong]),
  }
}

/** The file for `--trace-zab`; null if the steps are not compared. */
export const traceFileIn = (world: World): string | null => (comparisons.has(world) ? traceDevice : null)

/** The lines of each machine, with the simulated times at which they were written. */
const failOverTraces = new WeakMap<World, Map<Machine, { readonly line: string; readonly atMs: number }[]>>()

/** Keeps the traces of leases and holds, on a second device. `texts` has one for each process, and `times` one for each of their lines. */
export const keepFailOverTraces = (world: World) => {
  const traces = new Map<Machine, { readonly line: string; readonly atMs: number }[]>()
  failOverTraces.set(world, traces)
  return {
    texts: () =>
      [...traces.values()].flatMap((lines) =>
        lines
          .map(({ line }) => line)
          .join("")
          .split(/^(?=\{"trace")/m),
      ),
    times: () => [...traces.values()].flatMap((lines) => lines.map(({ atMs }) => atMs)),
  }
}

/** The file for `--trace-failover`; null if these traces are not kept. */
export const failOverTraceFileIn = (world: World): string | null => (failOverTraces.has(world) ? failOverDevice : null)

/** Adds the devices to the files of a world. They always seem to be empty files. */
export const withTraceDevice = (world: World, files: Files): Omit<Files, "sync"> & { readonly sync: Readonly<Record<string, unknown>> } => {
  const { sync } = files
  const judge = (bytes: Buffer): number => {
    const comparison = comparisons.get(world)!
    const { machine } = world.current()!
    const { servers } = comparison
    if (!servers.has(machine)) servers.set(machine, coreOfServer(comparison.configurations))
    for (const line of bytes.toString("latin1").trimEnd().split("\n")) {
      if (comparison.wrong !== undefined) break
      const event = JSON.parse(line) as ZabEvent | ZabTraceHeader
      if ("trace" in event) continue
      countJudged("ZabCore")
      if (event.action === "Return") countJudged("RepairCore")
      if ("change" in event) countJudged("ReconfigurationCore")
      if (event.action === "CommitEarly") reach("early commits")
      const rule = servers.get(machine)!(event)
      const time = `${(world.now() / 1000).toFixed(3)} s`
      if (rule !== undefined)
        comparison.wrong = violation(
          rule,
          `${moduleOf(rule)} does not allow the step of server ${event.server} at ${time}: ${line.slice(0, 600)}`,
          { ...namedIn(line), servers: [event.server] },
        )
    }
    return bytes.length
  }
  const keep = (bytes: Buffer): number => {
    const traces = failOverTraces.get(world)!
    const { machine } = world.current()!
    if (!traces.has(machine)) traces.set(machine, [])
    for (const line of bytes.toString("latin1").split(/(?<=\n)/)) traces.get(machine)!.push({ line, atMs: world.now() })
    return bytes.length
  }
  const forDevice =
    (ofDevice: (target: string | number, bytes: Buffer) => unknown, ofFiles: (...args: never[]) => unknown) =>
    (target: string | number, ...rest: unknown[]): unknown =>
      devices.has(target) ? ofDevice(target, rest[0] as Buffer) : Reflect.apply(ofFiles, undefined, [target, ...rest])
  const notSimulated = (): never => {
    throw new Error("fs.ftruncateSync is not simulated")
  }
  const nothing = (): number => 0
  return {
    ...files,
    sync: {
      ...sync,
      openSync: forDevice((path) => (path === traceDevice ? device : secondDevice), sync.openSync),
      fstatSync: forDevice(() => ({ size: 0, isFile: () => true }), sync.fstatSync),
      readSync: forDevice(nothing, sync.readSync),
      ftruncateSync: forDevice(nothing, notSimulated),
      writeSync: forDevice((fd, bytes) => (fd === device ? judge : keep)(bytes), sync.writeSync),
      closeSync: forDevice(nothing, sync.closeSync),
    },
  }
}

/** Describes the way to a violation as plain data, for its report. Only the replay of a violating test needs this. */
import * as Zxid from "../../../src/base/zxid.ts"
import { zxidOf } from "../../../src/store/storage/log-entry.ts"
import { zxidText } from "../../engine/report/zxid-text.ts"
import type { EnterWorld } from "../server/system/install.ts"
import { type Leg, recorded, recoveries, type Trail } from "./crashes.ts"
import { logs } from "./files.ts"
import { isKept } from "./harm.ts"
import type { Situation } from "./server.ts"
import { copyOf, filesIn, type Image } from "./images.ts"
import { type Expectation, type History, nothing, type Recovery } from "./judging.ts"
import { machineOf } from "./machine.ts"
import type { Write } from "./recording.ts"
import type { Operation } from "./script.ts"

/** A change of the disk, or a report of the database, during the operation at this position. The start has the position -1. */
export type DiskEvent = { readonly operation: number; readonly text: string }

/** One process of the server. `zxids` has its history after each operation, and `last` is the operation in which it ends. */
export type Process = {
  readonly from: number
  readonly last: number
  readonly events: readonly DiskEvent[]
  readonly zxids: ReadonlyMap<number, { readonly all: readonly string[]; readonly committed: string | undefined }>
  readonly crash: string | undefined
}

/** The behaviour of some code: the events of the whole script without a fault, and the result of a start from the files of a violation. */
export type Behaviour = { readonly events: readonly DiskEvent[]; readonly start: string | undefined }

/** `files` are those at the end of the last process, and `left` those from which the next one starts. */
export type Description = {
  readonly processes: readonly Process[]
  readonly expected: string
  readonly files: readonly string[]
  readonly left: readonly string[]
  readonly start: Pick<Trail, "image" | "unreadable">
}

const zxidsOf = (history: History): readonly string[] => history.map(({ zxid }) => zxidText(zxid))

/** While a start or a replacement is in progress, several histories are possible, and the database reports none. */
const flushedIn = ({ alternatives: [only, other] }: Expectation): number | undefined => (other === undefined ? only?.least : undefined)

/** The reports of the database between two moments, each with the operation that waits for it. */
const reportsOf = (script: readonly Operation[], before: Situation, now: Situation): readonly DiskEvent[] => {
  const [was, is] = [before.expected, now.expected]
  const flushed = flushedIn(is) ?? 0
  const reports = [
    ["Flush", flushed > (flushedIn(was) ?? Infinity), `all up to ${zxidsOf(is.alternatives[0]?.history ?? [])[flushed - 1]} as durable`],
    ["Accept", is.accepted.told > was.accepted.told, `acceptedEpoch ${is.accepted.told} as written`],
    ["Adopt", is.current.told > was.current.told, `currentEpoch ${is.current.told} as written`],
  ] as const
  return reports.flatMap(([tag, isMade, text]) => {
    const waiting = script.findIndex(({ _tag }, at) => _tag === tag && at >= before.operation && at < now.operation)
    const operation = waiting === -1 ? before.operation : waiting
    return isMade && operation >= 0 ? { operation, text: `reports ${text}` } : []
  })
}

const continues = (first: Write | undefined, second: Write | undefined): boolean =>
  first !== undefined && first.name === second?.name && first.offset + first.bytes.length === second.offset

/** The change after the last moment is not made any more. Writes that continue each other are one event. */
const eventsOf = (script: readonly Operation[], moments: Leg["moments"]): readonly DiskEvent[] =>
  moments.flatMap(({ situation, next }, at) => {
    const { operation } = situation
    const before = moments[at - 1]?.situation
    const reports = before === undefined ? [] : reportsOf(script, before, situation)
    const changeAt = (index: number) =>
      index < moments.length - 1 && moments[index]?.situation.operation === operation ? moments[index].next : undefined
    if (next === undefined || at === moments.length - 1 || continues(changeAt(at - 1)?.write, next.write)) return reports
    if (next.write === undefined) return [...reports, { operation, text: next.text }]
    let bytes = next.write.bytes.length
    for (let index = at + 1; continues(changeAt(index - 1)?.write, changeAt(index)?.write); index++)
      bytes += changeAt(index)!.write!.bytes.length
    return [...reports, { operation, text: `write ${bytes} bytes at ${next.write.offset} of ${next.write.name}` }]
  })

const processOf = (script: readonly Operation[], { from, moments, states, crash }: Leg): Process => ({
  from,
  last: moments.at(-1)?.situation.operation ?? -1,
  events: eventsOf(script, moments),
  zxids: new Map(
    Array.from(states, ([operation, { history, committed, epoch }]) => {
      // A script truncates the transactions of the present epoch as if no commit had arrived.
      const certain = history.filter(({ zxid }) => Zxid.compare(zxid, committed) <= 0 && zxid.epoch !== epoch)
      return [operation, { all: zxidsOf(history), committed: zxidsOf(certain).at(-1) }]
    }),
  ),
  crash,
})

const filesText = (image: Image): readonly string[] => {
  const files = filesIn(image).toSorted((one, other) => Number(isKept(one.name)) - Number(isKept(other.name)))
  const contents = logs(new Map(files.map(({ name, bytes }) => [name, bytes])))
  return files.map(({ name, bytes }) => {
    const entries = contents.find((log) => log.name === name)?.entries.map(({ txn }) => zxidText(zxidOf(txn)))
    if (entries !== undefined) return `${name} [${entries.join(", ")}]`
    return name.includes("Epoch") && bytes.length < 8
      ? `${name} ${JSON.stringify(String.fromCharCode(...bytes))}`
      : `${name} (${bytes.length} bytes)`
  })
}

const expectedText = ({ alternatives, accepted, current, loss }: Expectation): string => {
  const histories = alternatives.map(({ history, least }) => {
    const zxids = zxidsOf(history)
    return `[${zxids.join(", ")}]${least === 0 ? "" : `, at least up to ${zxids[least - 1]}`}`
  })
  const epoch = ({ told, begun }: Expectation["accepted"]): string => (told === begun ? String(told) : `${told} or ${begun}`)
  return `a prefix of ${histories.join(", or of ")}; acceptedEpoch ${epoch(accepted)}, currentEpoch ${epoch(current)}${loss === "uncleared" ? "; a reported loss" : ""}`
}

const startText = (recovery: Recovery): string => {
  if (recovery._tag !== "Recovered")
    return `${recovery._tag === "Refused" ? "refuses the files" : "fails"}: ${recovery.what.split("\n", 1)[0]}`
  const { last, accepted, current, loss, window, content, notes } = recovery
  const tree = `${content.nodes.length} nodes, recent commits [${window.map(zxidText).join(", ")}]`
  const state = `recovers up to ${zxidText(last)} (${tree}), acceptedEpoch ${accepted}, currentEpoch ${current}`
  return [`${state}, ${loss === undefined ? "as an intact server" : "and reports a loss"}`, ...notes.map((note) => `logs "${note}"`)].join(
    "; ",
  )
}

export const descriptionOf = (script: readonly Operation[], { legs, image, unreadable }: Trail): Description => {
  const last = legs.at(-1)?.moments.at(-1)
  return {
    processes: legs.map((leg) => processOf(script, leg)),
    expected: last === undefined ? "" : expectedText(last.situation.expected),
    files: last === undefined ? [] : filesText(last.image),
    left: image === undefined ? [] : filesText(image),
    start: { image, unreadable },
  }
}

export type Probe = Description["start"] & { readonly script: readonly Operation[]; readonly seed: number }

/** The same seed gives the same events as in the first process of a test. */
export const behaviourOf = async (enterWorld: EnterWorld, { script, seed, image, unreadable }: Probe): Promise<Behaviour> => {
  const machine = machineOf(enterWorld, seed)
  const { moments } = await recorded(machine, copyOf(machine.root), { script, from: 0, before: nothing })
  return { events: eventsOf(script, moments), start: image && startText(await recoveries(machine)(image, unreadable)) }
}

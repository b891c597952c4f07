/** Shows the operations of a server's database with their file operations, up to the crash, the damage or the step that violates a property. */
import type { Row } from "../../../packages/viewer/diagram.ts"
import { deviationNotes } from "../../../src/cli/report/deviation.ts"
import type { Term } from "../../../src/cli/report/layout.ts"
import { type Story, weights } from "../../../src/cli/report/story.ts"
import { plainText } from "../../../src/cli/report/words.ts"
import { counted } from "../../../src/base/plural.ts"
import { type Operation, operationText } from "../../worlds/disk/script.ts"
import type { Behaviour, Description, DiskEvent, Process } from "../../worlds/disk/trail.ts"

const listed = (zxids: readonly string[]): string => zxids.join(", ") || "nothing"

/** `after` is undefined for an operation that does not end. */
const effectOf = (operation: Operation, before: readonly string[], after: readonly string[] | undefined, committed?: string): string => {
  const removed = (back: number): string =>
    `${listed(back === 0 ? [] : before.slice(-back))} (certainly committed: ${committed ? `up to ${committed}` : "nothing"})`
  const added = after?.filter((zxid) => !before.includes(zxid))
  switch (operation._tag) {
    case "Append":
      return `appends ${added ? listed(added) : counted(operation.count, "transaction")}${operation.isHeld === true ? " without a commit" : ""}, and does not wait`
    case "Truncate":
      return after?.length === before.length && operation.back > 0
        ? "cannot truncate"
        : `truncates the history, which removes ${removed(operation.back)}`
    case "Install":
      return `installs a leader's snapshot that adds ${added ? listed(added) : counted(operation.add, "transaction")}, and lacks ${removed(operation.back)}`
    case "Lose":
      return `stops, loses files (${operation.what}), and starts${after ? ` with [${after.join(", ")}]` : ""}`
    default:
      return {
        CatchUp: `appends ${added ? listed(added) : "a transaction"} from a DIFF, and does not wait`,
        Flush: "waits until the database reports all transactions as durable",
        Roll: "ends its log file",
        Begin: "begins a fuzzy snapshot",
        Part: "continues the snapshot",
        End: "completes the snapshot",
        Accept: "writes a new acceptedEpoch",
        Adopt: "writes the accepted epoch as currentEpoch",
        TruncateUnknown: "is asked to truncate after a transaction that it lacks",
        Purge: "deletes old snapshots and logs",
        Restart: "stops cleanly, and starts",
        Clear: "ends its repair",
        Save: "will save its tree before it is replaced",
      }[operation._tag]
  }
}

const terms: readonly Term[] = [
  [/→ /, "→ the changes of the disk, and the reports of the database"],
  [/changes left/, "(…): one sign for each unsynced change, - if it is lost"],
]

/** The numbers of last operations whose changes of the disk are shown. */
const shown = { always: 3, atMost: 8 }

/** The number of changes in one row. */
const changesMax = 5

const rowOf = (text: string, weight: number, more?: Partial<Row>): Row => ({ label: "", action: "", lanes: [0], text, weight, ...more })

/** The number of correct events that a note lists. */
const correctMax = 14

/** The operation in which the mutant first changes the events of a run without faults, with the correct rest of this operation. */
const effectIn = (own: readonly DiskEvent[], correct: readonly DiskEvent[]) => {
  let at = 0
  while (at < own.length && own[at]!.operation === correct[at]?.operation && own[at]!.text === correct[at]?.text) at++
  const operation = Math.min(own[at]?.operation ?? Infinity, correct[at]?.operation ?? Infinity)
  if (operation === Infinity) return undefined
  const rest = correct.slice(at).flatMap((event) => (event.operation === operation ? event.text : []))
  const place = own[at]?.operation === operation ? `from "${own[at]!.text}" on` : "in addition"
  const events = `${rest.slice(0, correctMax).join("; ") || "nothing"}${rest.length > correctMax ? " …" : ""}`
  return { operation, notes: deviationNotes({ _tag: "Events", place, events }) }
}

const rowsOf = (script: readonly Operation[], process: Process, effect: ReturnType<typeof effectIn>): readonly Row[] => {
  const { from, last, events, zxids, crash } = process
  const positions = [-1, ...Array.from({ length: Math.max(0, last + 1 - from) }, (_, at) => from + at)]
  const rows = positions.flatMap((at, index) => {
    const [operation, before, after] = [script[at], zxids.get(positions[index - 1] ?? -1), zxids.get(at)]
    const text =
      operation !== undefined
        ? effectOf(operation, before?.all ?? [], after?.all, before?.committed)
        : at < 0
          ? `starts${after ? ` with [${after.all.join(", ")}]` : ""}`
          : "stops cleanly"
    const isEffect = at === effect?.operation
    const age = positions.length - 1 - index
    const weight = isEffect || age === 0 ? weights.decisive : age < shown.always ? weights.value : age < shown.atMost ? weights.causal : 0
    const own = events.flatMap((event) => (event.operation === at ? event.text : []))
    const changes = Array.from({ length: Math.ceil(own.length / changesMax) }, (_, part) =>
      rowOf(`→ ${own.slice(part * changesMax, (part + 1) * changesMax).join("; ")}`, weight),
    )
    const step = operation === undefined ? {} : { label: String(at + 1), action: operationText(operation) }
    const all = [rowOf(text, Math.max(weight, weights.direct), step), ...changes]
    return isEffect ? all.with(all.length - 1, { ...all.at(-1)!, notes: effect.notes }) : all
  })
  return crash === undefined ? rows : [...rows, rowOf(crash, weights.decisive, { isFault: true })]
}

/** `correct` is the behaviour of the code without the mutant. */
export const reportOf = (
  script: readonly Operation[],
  { property, damage }: { readonly property: string; readonly damage: readonly string[] },
  { processes, expected, files, left }: Description,
  { own, correct }: { readonly own: Behaviour; readonly correct: Behaviour | undefined },
): { readonly values: readonly string[]; readonly diagram: Story } => {
  const effect = correct && effectIn(own.events, correct.events)
  const isSameStart = correct === undefined || correct.start === own.start
  const start = own.start === undefined ? [] : [rowOf(`starts, and ${plainText(own.start)}`, weights.decisive)]
  const rows = [
    ...processes.flatMap((process, at) => rowsOf(script, process, at === 0 ? effect : undefined)),
    ...damage.map((text) => rowOf(text, weights.decisive, { isFault: true })),
    ...start,
  ]
  const last = rows.at(-1)!
  const notes = [
    ...(last.notes ?? []),
    ...(isSameStart ? [] : deviationNotes({ _tag: "Events", events: `it ${plainText(correct.start ?? "")}` })),
    `${property} is violated here`,
  ]
  const [lost, changed] = [files.filter((file) => !left.includes(file)), left.filter((file) => !files.includes(file))]
  const values = [
    `A start must recover ${expected}.`,
    `Files at the end of the last process: ${listed(files)}`,
    ...(lost.length === 0 ? [] : [`The last start does not find: ${listed(lost)}`]),
    ...(changed.length === 0 ? [] : [`It finds instead: ${listed(changed)}`]),
  ]
  return {
    values: own.start === undefined ? [] : values,
    diagram: {
      lanes: [""],
      unit: "step",
      start: [],
      rows: rows.with(rows.length - 1, { ...last, notes, weight: weights.decisive }),
      terms,
    },
  }
}

/** Checks that the writes of a client take effect in the order of its requests, including those without a reply. */
import { type Entry, type History, zxidText } from "../clients/history.ts"
import { type Place, type Violation, violation } from "./violation.ts"

/** A request without a reply that has taken effect. */
export type LateWrite = { readonly what: string; readonly zxid: number; readonly place: Place }

/** Returns the errors. `madeBy` finds the requests without a reply that have taken effect, in their order. */
export const writeOrderProblems = (
  { client, entries }: History,
  madeBy: (lost: Extract<Entry, { readonly _tag: "lost" }>, place: Place) => readonly LateWrite[],
): readonly Violation[] => {
  const wrong: Violation[] = []
  let newest: (LateWrite & { readonly isAnswered: boolean }) | undefined
  for (const [index, entry] of entries.entries()) {
    const place = { client, index }
    const isAnswered = entry._tag === "answered"
    const made =
      isAnswered && entry.asked._tag === "change" && entry.err === 0
        ? [{ what: entry.asked.changes.map(({ path }) => path).join(", "), zxid: entry.zxid, place }]
        : entry._tag === "lost"
          ? madeBy(entry, place)
          : []
    for (const write of made) {
      // Another check compares the zxids of replies with each other.
      const isWrong = newest !== undefined && write.zxid < newest.zxid && !(isAnswered && newest.isAnswered)
      if (newest !== undefined && isWrong) {
        const what = `${client}: ${write.what} was written by ${zxidText(write.zxid)}, although an earlier request for ${newest.what} was executed later, by ${zxidText(newest.zxid)}`
        wrong.push(violation("WritesInOrder", what, newest.place, write.place))
      }
      if (newest === undefined || isWrong || write.zxid > newest.zxid) newest = { ...write, isAnswered }
    }
  }
  return wrong
}

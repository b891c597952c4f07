/**
 * Checks that a write with a condition succeeds exactly if the condition is true: the expected version of a node, or that the node exists
 * or does not exist. The zxid of a refusal identifies the state that it describes, like that of a read.
 */
import { parentOf } from "../../../client/protocol/path.ts"
import { errorCode } from "../../../request/error-code.ts"
import { type Answered, type Change, type History, type Node, zxidText } from "../clients/history.ts"
import { firstIndex, type Known, withoutNumber } from "./evidence.ts"
import type { Sighting, Stories } from "./nodes.ts"
import { type Place, type Violation, violation } from "./violation.ts"

/** The last known state of a path before or at a zxid, and the next one. */
export const statesAround = (
  { sightings }: Pick<Stories, "sightings">,
  path: string,
  zxid: number,
): readonly [before: Sighting | undefined, after: Sighting | undefined] => {
  const some = sightings.get(path) ?? []
  const next = firstIndex(some, ({ at }) => at > zxid)
  return [some[next - 1], some[next]]
}

/** The node at a path after a transaction. Undefined if it is not known for certain. */
const nodeAt = ({ unsureCreations, deletions, last }: Known, stories: Stories, path: string, zxid: number): Node | null | undefined => {
  const [before, after] = statesAround(stories, path, zxid)
  const isUnsure = unsureCreations.has(path) || unsureCreations.has(withoutNumber(path))
  // Without an earlier reply, only the final tree shows that the node did not exist, because nobody has deleted it.
  if (before === undefined && last !== undefined && !after?.node && !isUnsure && !deletions.has(path)) return null
  if (before === undefined || after === undefined) return undefined
  const [was, is] = [before.node, after.node]
  if (was === null || is === null) return was === is && !isUnsure ? null : undefined
  return was.czxid === is.czxid && was.mzxid === is.mzxid && was.version === is.version ? was : undefined
}

/** The reason why a refusal is wrong. */
const refusalProblem = (known: Known, stories: Stories, change: Change, err: number, zxid: number): string | undefined => {
  const { _tag, path } = change
  if (_tag === "create") {
    const parent = parentOf(path)
    if (err === errorCode.noNode && parent !== "/" && nodeAt(known, stories, parent, zxid)) return `${parent} existed`
    if (err !== errorCode.nodeExists) return undefined
    if (change.isSequential) return known.numbered.has(path) ? undefined : "a sequential node gets a number that no other node has"
    return nodeAt(known, stories, path, zxid) === null ? `${path} did not exist` : undefined
  }
  if (err !== errorCode.noNode && err !== errorCode.badVersion) return undefined
  const node = nodeAt(known, stories, path, zxid)
  if (node === undefined) return undefined
  if (err === errorCode.noNode) return node === null ? undefined : `${path} existed`
  if (node === null) return `${path} did not exist`
  return change.version === undefined || change.version === node.version ? `${path} had version ${node.version}` : undefined
}

/** The version that a node had before the transaction, if it was not the expected one. */
const wrongVersion = (known: Known, stories: Stories, change: Change, { zxid, asked, sights }: Answered): number | undefined => {
  if (change._tag === "create" || change.version === undefined) return undefined
  const { path, version } = change
  const isRepeated = asked._tag === "change" && asked.changes.filter((other) => other.path === path).length > 1
  if (isRepeated) return undefined
  if (change._tag === "set") {
    const result = sights.find((sight) => sight.path === path)?.node?.version
    return result === undefined || result === version + 1 ? undefined : result - 1
  }
  // A new node with the same path has version 0 again.
  if (known.unsureCreations.has(path) || known.unsureDeletions.has(path)) return undefined
  const before = statesAround(stories, path, zxid - 1)[0]?.node?.version
  if (before === undefined || before === version) return undefined
  return before > version || !known.unsureSets.has(path) ? before : undefined
}

/** Returns the errors in the replies to conditional writes. */
export const conditionProblems = (histories: readonly History[], known: Known, stories: Stories): readonly Violation[] => {
  const wrong: Violation[] = []
  const check = (entry: Answered, place: Place): void => {
    const { asked, err, zxid } = entry
    if (asked._tag !== "change") return
    const [first] = asked.changes
    // The reply to a refused multi does not tell which of its conditions is false.
    if (err !== 0 && (first === undefined || asked.changes.length > 1)) return
    if (err !== 0 && first !== undefined) {
      const problem = refusalProblem(known, stories, first, err, zxid)
      if (problem === undefined) return
      const [before, after] = statesAround(stories, first.path, zxid)
      const what = `${place.client}: the ${first._tag} of ${first.path} was refused with error ${err} at ${zxidText(zxid)}, but ${problem}`
      wrong.push(violation("ConditionsHold", what, before?.place, place, after?.place))
      return
    }
    for (const change of asked.changes) {
      const version = wrongVersion(known, stories, change, entry)
      if (version === undefined || !("version" in change)) continue
      const what = `${place.client}: the ${change._tag} of ${change.path} by ${zxidText(zxid)} expected version ${change.version} and succeeded, but the node had version ${version}`
      wrong.push(violation("ConditionsHold", what, statesAround(stories, change.path, zxid - 1)[0]?.place, place))
    }
  }
  for (const { client, entries } of histories)
    for (const [index, entry] of entries.entries()) if (entry._tag === "answered") check(entry, { client, index })
  return wrong
}

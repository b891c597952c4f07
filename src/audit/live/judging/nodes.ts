/**
 * Checks if all replies about a node form one history. The zxid of a reply identifies the state that it describes, so the replies of all
 * clients about a path can be sorted, with the final tree at the end. This finds lost and repeated writes, outdated reads, and deleted
 * nodes that appear again.
 */
import { parentOf } from "../../../client/protocol/path.ts"
import { type Answered, type Details, type History, type Node, zxidText } from "../clients/history.ts"
import { firstIndex, type Known, unsure, withoutNumber, type Write } from "./evidence.ts"
import type { Expiry } from "./expiry.ts"
import { type Guarantee, type Place, type Violation, violation } from "./violation.ts"
import type { TreeChange, WatchEvents } from "./watch-events.ts"

/** The state of a path at a zxid, from a reply. */
export type Sighting = {
  readonly at: number
  readonly node: Node | null
  readonly by: string
  /** True if the transaction `at` has changed the node. */
  readonly isChange: boolean
  /** True if this transaction also has changes of other nodes. */
  readonly isMulti: boolean
  /** The number of requested changes of this node in the transaction `at`; 0 for a read. */
  readonly changes: number
  /** Undefined for the final tree. */
  readonly place: Place | undefined
}

/** The lifetime of a node: it certainly existed from `czxid` to `until`, and certainly no longer existed from `goneBy` on. */
type Life = {
  readonly path: string
  readonly czxid: number
  readonly owner: string
  until: number
  goneBy: number
  /** The first and the last reply that describe the node. Undefined for the final tree. */
  readonly first: Place | undefined
  latest: Place | undefined
}

/** The known facts about all nodes. */
export type Stories = {
  readonly lives: ReadonlyMap<string, readonly Life[]>
  /** The known changes of all nodes, in the order of their zxids. Paths whose replies contradict each other are left out. */
  readonly changes: readonly TreeChange[]
  /** The states of each path, in the order of their zxids. */
  readonly sightings: ReadonlyMap<string, readonly Sighting[]>
  /** The paths whose replies contradict each other. */
  readonly doubtful: ReadonlySet<string>
  readonly wrong: readonly Violation[]
}

/** The name for the final tree in messages. */
const servers = "the servers"

const push = <A>(into: Map<string, A[]>, key: string, one: A): void => {
  const some = into.get(key)
  if (some === undefined) into.set(key, [one])
  else some.push(one)
}

/** The states that a reply describes. If a multi changes a node several times, only the last state counts. */
const sightingsIn = (entry: Answered, place: Place): readonly (readonly [path: string, Sighting])[] => {
  const { asked, err, zxid: at, sights } = entry
  const changes = asked._tag === "change" && err === 0 ? asked.changes : []
  const isChange = changes.length > 0
  const found = sights.map(
    ({ path, node }) => [path, { at, node, by: place.client, isChange, isMulti: false, changes: isChange ? 1 : 0, place }] as const,
  )
  if (changes.length < 2) return found
  const count = (path: string): number => changes.filter((change) => change.path === path && change._tag !== "check").length
  return Array.from(new Map(found), ([path, sighting]) => [path, { ...sighting, isMulti: true, changes: count(path) }])
}

const gather = (histories: readonly History[], { last }: Known): ReadonlyMap<string, Sighting[]> => {
  const sightings = new Map<string, Sighting[]>()
  for (const { client, entries } of histories)
    for (const [index, entry] of entries.entries())
      if (entry._tag === "answered") for (const [path, sighting] of sightingsIn(entry, { client, index })) push(sightings, path, sighting)
  // At the same zxid, the change comes before reads.
  for (const some of sightings.values()) some.sort((one, other) => one.at - other.at || Number(other.isChange) - Number(one.isChange))
  if (last === undefined) return sightings
  const atEnd = { at: last.zxid, by: servers, isChange: false, isMulti: false, changes: 0, place: undefined }
  for (const path of new Set([...sightings.keys(), ...last.nodes.keys()]))
    push(sightings, path, { ...atEnd, node: last.nodes.get(path) ?? null })
  return sightings
}

const shown = (node: Node | null): string =>
  node === null ? "no node" : `version ${node.version}, written by ${zxidText(node.mzxid)}, of the node created by ${zxidText(node.czxid)}`

const isOf = ({ change }: Write, path: string): boolean =>
  change._tag === "create" && change.isSequential ? path.startsWith(change.path) : path === change.path

const isMultiWrite = ({ asked }: Write): boolean => asked._tag === "change" && asked.changes.length > 1

type Problem = readonly [guarantee: Guarantee, what: string, write?: Write | undefined]

/** Describes the problem if the data of a node were not written to this path, or not by the transaction `mzxid`. */
const dataProblem = ({ writes }: Known, path: string, { data, mzxid }: Node): Problem | undefined => {
  if (data === undefined) return undefined
  const write = writes.get(data)
  if (write === undefined || !isOf(write, path))
    return ["ReadsReturnWrites", `has ${JSON.stringify(data)}, which no client has written there`, write]
  if (write.change._tag === "create" && write.change.isSequential && !/^\d{10}$/.test(path.slice(write.change.path.length)))
    return ["ValidReplies", `was created as the sequential node ${write.change.path}, but has no number of ten digits`, write]
  if (write.zxid === undefined)
    return [
      isMultiWrite(write) ? "MultiIsAtomic" : "WrittenOnce",
      `has ${JSON.stringify(data)}, although the write of ${write.client} was refused`,
      write,
    ]
  // The result of the write was unknown. This reply shows that it was made.
  if (write.zxid === unsure) write.zxid = mzxid
  if (write.zxid === mzxid) return undefined
  return [
    "WrittenOnce",
    `has ${JSON.stringify(data)}, which was written by ${zxidText(mzxid)} and by ${zxidText(write.zxid)}: the write was made twice`,
    write,
  ]
}

/** Describes the problem if a state contradicts itself, or the known writes. */
const ownProblem = (known: Known, path: string, { at, node, isChange }: Sighting): Problem | undefined => {
  if (node === null) return undefined
  if (node.czxid > node.mzxid || node.mzxid > at || (isChange && node.mzxid !== at))
    return ["ValidReplies", `has ${shown(node)}, but these zxids contradict each other`]
  return dataProblem(known, path, node)
}

/**
 * True if a node may have been deleted after the zxid `after` and up to `upTo`, although no client has received a reply to the deletion.
 * Possible causes are a request with an unknown result, and the end of the node's session.
 */
const mayGo = ({ unsureDeletions, sessions, last }: Known, path: string, { owner }: Node, after: number, upTo: number): boolean => {
  if (unsureDeletions.has(path) || unsureDeletions.has(withoutNumber(path))) return true
  const session = sessions.get(owner)
  if (session === undefined || last?.sessions.has(owner) === true) return false
  return session.endedBy === undefined ? session.lastDone < upTo : session.endedBy > after && session.endedBy <= upTo
}

/** The last refused creation of a node between two transactions. Errors that mean an existing node explain themselves. */
const refusedBetween = ({ writes, refusedCreations }: Known, path: string, after: number, upTo: number): Write | undefined =>
  refusedCreations
    .get(path)
    ?.flatMap((data) => writes.get(data) ?? [])
    .findLast(({ refusedAt = 0 }) => refusedAt >= after && refusedAt <= upTo)

/** Describes a contradiction between two consecutive states of a path. */
const sequelProblem = (known: Known, path: string, before: Sighting, now: Sighting): Problem | undefined => {
  const [was, is] = [before.node, now.node]
  const isSameVersion = was?.czxid === is?.czxid && was?.mzxid === is?.mzxid
  const isSame = isSameVersion && was?.version === is?.version
  if (was && was.czxid === is?.czxid && was.owner !== is.owner)
    return [
      "EphemeralsEndWithSession",
      `but its owner is ${is.owner === "" ? "no session" : `session ${is.owner}`} instead of ${was.owner === "" ? "none" : was.owner}`,
    ]
  if (isSameVersion && !isSame) return ["VersionsCount", "but the node was not written in between"]
  if (isSame && was?.data !== undefined && is?.data !== undefined && was.data !== is.data)
    return ["SameTree", `but its data was ${JSON.stringify(was.data)}, and is ${JSON.stringify(is.data)} without a write`]
  if (before.at === now.at && !isSame) return [before.isChange ? "AcknowledgedIsKept" : "SameTree", "but both have the same zxid"]
  const isDeletion = now.isChange && is === null
  const refused =
    isDeletion && was === null && !known.unsureCreations.has(path) ? refusedBetween(known, path, before.at, now.at) : undefined
  if (refused !== undefined)
    return [
      "WrittenOnce",
      `but at ${zxidText(now.at)} ${now.by} has deleted a node, although its creation by ${refused.client} was refused`,
      refused,
    ]
  if (isDeletion && was === null)
    return known.unsureCreations.has(path)
      ? undefined
      : ["LinearizableWrites", `but at ${zxidText(now.at)} ${now.by} has deleted a node, and no client has created it in between`]
  if (isSame) return undefined
  if (is !== null && was?.czxid === is.czxid) {
    if (is.mzxid <= before.at || is.version <= was.version)
      return [
        // If the earlier state is the result of a write as well, that write was lost.
        now.isChange && !before.isChange ? "VersionsCount" : "AcknowledgedIsKept",
        `but no write between ${zxidText(before.at)} and ${zxidText(now.at)} explains the difference`,
      ]
    const isCounted = !now.isChange || known.unsureSets.has(path) || is.version === was.version + now.changes
    return isCounted ? undefined : ["VersionsCount", "but there were no other writes in between"]
  }
  if (is !== null && is.czxid <= before.at)
    return ["AcknowledgedIsKept", `but no creation between ${zxidText(before.at)} and ${zxidText(now.at)} explains the difference`]
  if (was === null || isDeletion || mayGo(known, path, was, before.at, now.at)) return undefined
  return [was.owner === "" ? "AcknowledgedIsKept" : "EphemeralsEndWithSession", "but no client has deleted it"]
}

/**
 * Names lost parts of multis: if other parts of the same multi are not lost, the multi was not atomic. `lost` has the violations that
 * contradict a part of a multi, by the entry of the multi.
 */
const withMultis = (
  wrong: readonly Violation[],
  histories: readonly History[],
  lost: ReadonlyMap<Violation, Place>,
): readonly Violation[] => {
  const counts = new Map<string, number>()
  const keyOf = ({ client, index }: Place): string => `${client} ${index}`
  for (const place of lost.values()) counts.set(keyOf(place), (counts.get(keyOf(place)) ?? 0) + 1)
  return wrong.map((one) => {
    const place = lost.get(one)
    if (place === undefined) return one
    const entry = histories.find(({ client }) => client === place.client)?.entries[place.index]
    const parts = entry?._tag === "answered" ? entry.sights.length : 0
    return (counts.get(keyOf(place)) ?? 0) < parts ? { ...one, guarantee: "MultiIsAtomic" } : one
  })
}

/** Names the time and the observer of a state, as the beginning of a sentence. */
const whereText = (path: string, { at, by, place }: Sighting): string =>
  place === undefined ? `${path} at the end (${zxidText(at)})` : `${path} at ${zxidText(at)}, seen by ${by},`

/** Combines the replies about each path. */
export const storiesOf = (histories: readonly History[], known: Known): Stories => {
  const wrong: Violation[] = []
  const doubtful = new Set<string>()
  const lostParts = new Map<Violation, Place>()
  const lives = new Map<string, Life[]>()
  const changes: TreeChange[] = []
  const gathered = gather(histories, known)
  for (const [path, sightings] of gathered) {
    const certain = new Map<number, TreeChange>()
    const note = (zxid: number, event: TreeChange["event"], place: Place | undefined): void => {
      if (!certain.has(zxid)) certain.set(zxid, { zxid, event, path, place })
    }
    let before: Sighting | undefined
    let life: Life | undefined
    for (const [index, now] of sightings.entries()) {
      const { at, node, place } = now
      const where = whereText(path, now)
      const problem = ownProblem(known, path, now)
      const ofEnd = place === undefined ? { atEnd: path } : {}
      if (problem !== undefined) wrong.push({ ...violation(problem[0], `${where} ${problem[1]}`, problem[2]?.place, place), ...ofEnd })
      const contradiction = before && sequelProblem(known, path, before, now)
      if (before !== undefined && contradiction !== undefined) {
        // If later replies agree with the earlier ones, only this reply is wrong.
        const next = sightings[index + 1]
        const isOdd = !now.isChange && next !== undefined && sequelProblem(known, path, before, next) === undefined
        const [guarantee, why, cause] = contradiction
        const found = violation(
          isOdd && (guarantee === "AcknowledgedIsKept" || guarantee === "SameTree") ? "ReadsInOrder" : guarantee,
          `${where} has ${shown(node)}; at ${zxidText(before.at)} ${before.by} saw ${shown(before.node)}, ${why}`,
          before.place,
          cause?.place,
          place,
        )
        const withEnd = { ...found, ...ofEnd }
        // Two trees differ even if no write explains their data, as in the short history of such a difference, which has only two reads.
        if (problem === undefined || (found.guarantee === "SameTree" && before.at === at)) wrong.push(withEnd)
        if (isOdd) continue
        doubtful.add(path)
        if (before.isMulti && guarantee === "AcknowledgedIsKept" && before.place !== undefined) lostParts.set(withEnd, before.place)
      }
      if (node !== null) {
        note(node.czxid, "created", place)
        note(node.mzxid, "dataChanged", place)
        if (life?.czxid !== node.czxid) {
          if (life !== undefined) life.goneBy = Math.min(life.goneBy, node.czxid)
          const { czxid, owner } = node
          life = { path, czxid, owner, until: at, goneBy: Number.POSITIVE_INFINITY, first: place, latest: place }
          push(lives, path, life)
        }
        life.until = at
        life.latest = place
      } else {
        if (life !== undefined) life.goneBy = Math.min(life.goneBy, at)
        if (now.isChange) note(at, "deleted", place)
      }
      before = now
    }
    // Without a consistent history of the node, the events of its watches are unknown.
    if (!doubtful.has(path)) for (const change of certain.values()) changes.push(change)
  }
  changes.sort((one, other) => one.zxid - other.zxid)
  return { lives, changes, sightings: gathered, doubtful, wrong: withMultis(wrong, histories, lostParts) }
}

type Detailed = Node & { readonly details: Details }
const isDetailed = (node: Node | null): node is Detailed => node?.details !== undefined

/** Describes a contradiction between the fields of one stat, or between a stat and the data. */
const statProblem = (at: number, { data, czxid, mzxid, details }: Detailed): string | undefined => {
  const { dataLength, ctime, mtime, numChildren, cversion, pzxid } = details
  if (data !== undefined && Buffer.byteLength(data) !== dataLength)
    return `dataLength ${dataLength}, but its data has ${Buffer.byteLength(data)} bytes`
  if (czxid === mzxid && ctime !== mtime) return `ctime ${ctime} and mtime ${mtime}, but was not changed since its creation`
  if (pzxid < czxid || pzxid > at) return `pzxid ${zxidText(pzxid)}, but was created by ${zxidText(czxid)} and read at ${zxidText(at)}`
  if (cversion === 0 && pzxid !== czxid) return `pzxid ${zxidText(pzxid)}, but never had a child since its creation by ${zxidText(czxid)}`
  // The creation and the deletion of a child each increase cversion by 1.
  if (cversion < numChildren || (cversion - numChildren) % 2 !== 0)
    return `numChildren ${numChildren} and cversion ${cversion}, which is not possible together`
  return undefined
}

/** Describes a contradiction between two states of one node. */
const statSequelProblem = (was: Detailed, is: Detailed): string | undefined => {
  const [before, now] = [was.details, is.details]
  if (before.ctime !== now.ctime) return `ctime ${now.ctime} instead of ${before.ctime}`
  if (was.mzxid === is.mzxid && (before.mtime !== now.mtime || before.dataLength !== now.dataLength))
    return `mtime ${now.mtime} and dataLength ${now.dataLength} instead of ${before.mtime} and ${before.dataLength}, although its data was not set in between`
  const areChildrenSame = before.pzxid === now.pzxid
  if (now.pzxid < before.pzxid || (areChildrenSame ? now.cversion !== before.cversion : now.cversion <= before.cversion))
    return `cversion ${now.cversion} and pzxid ${zxidText(now.pzxid)} after cversion ${before.cversion} and pzxid ${zxidText(before.pzxid)}`
  return undefined
}

/** Returns the errors in the stats of all nodes: in the fields that describe the data, the times and the children. */
export const statProblems = ({ sightings, doubtful }: Stories, events: WatchEvents): readonly Violation[] => {
  const wrong: Violation[] = []
  for (const [path, some] of sightings) {
    if (doubtful.has(path)) continue
    const changes = events.of("child", path).filter(({ event }) => event === "childrenChanged")
    let before: (Sighting & { readonly node: Detailed }) | undefined
    for (const now of some) {
      const { at, node, place, isMulti } = now
      // The results of a multi show states between its changes.
      if (!isDetailed(node) || isMulti) continue
      const changed = changes[firstIndex(changes, ({ zxid }) => zxid > at) - 1]?.zxid ?? 0
      const isMissed = changed > node.details.pzxid && changed > node.czxid
      const own =
        statProblem(at, node) ??
        (isMissed ? `pzxid ${zxidText(node.details.pzxid)}, but its children were changed by ${zxidText(changed)}` : undefined)
      const sequel = own === undefined && before?.node.czxid === node.czxid ? statSequelProblem(before.node, node) : undefined
      const problem = own ?? sequel
      if (problem !== undefined) {
        const found = violation(
          "StatsAreExact",
          `${whereText(path, now)} has ${problem}`,
          sequel === undefined ? undefined : before?.place,
          place,
        )
        wrong.push(place === undefined ? { ...found, atEnd: path } : found)
      } else before = { ...now, node }
    }
  }
  return wrong
}

/** Extends the lifetime of an ephemeral node that no client deletes: it exists at least until the last acknowledged change of its session. */
const whileActive = ({ sessions, deletions, causes }: Known, life: Life): Life => {
  const { path, owner, until, goneBy } = life
  const lastDone = sessions.get(owner)?.lastDone ?? 0
  const isDeleted = deletions.has(path) || deletions.has(withoutNumber(path))
  return isDeleted || lastDone <= until || lastDone >= goneBy ? life : { ...life, until: lastDone, latest: causes.get(lastDone) }
}

/** Returns the lists of children that contradict the known lifetimes of nodes. */
export const listingProblems = (
  histories: readonly History[],
  known: Known,
  { lives }: Stories,
  { endBefore }: Expiry,
): readonly Violation[] => {
  const { creations, unsureCreations, unsureOwners } = known
  const below = new Map<string, Life[]>()
  for (const some of lives.values())
    for (const life of some.map((one) => whileActive(known, one))) {
      const parent = parentOf(life.path)
      const others = below.get(parent)
      if (others === undefined) below.set(parent, [life])
      else others.push(life)
    }
  const wrong: Violation[] = []
  for (const { client, entries } of histories)
    for (const [index, entry] of entries.entries()) {
      if (entry._tag !== "answered" || entry.asked._tag !== "children" || entry.names === undefined) continue
      const { asked, zxid, names } = entry
      const place = { client, index }
      const listed = new Set(names.map((name) => (asked.path === "/" ? `/${name}` : `${asked.path}/${name}`)))
      const possible = new Set<string>()
      const latest = new Map<string, Life>()
      for (const life of below.get(asked.path) ?? []) {
        const { path, czxid, until, goneBy, first } = life
        latest.set(path, life)
        if (czxid <= zxid && zxid < goneBy) possible.add(path)
        if (czxid <= zxid && zxid <= until && !listed.has(path))
          wrong.push(
            violation(
              "ReadsInOrder",
              `${client}: ${path} is missing in the list of children at ${zxidText(zxid)}, but existed from ${zxidText(czxid)} to ${zxidText(until)}`,
              first,
              place,
              life.latest,
            ),
          )
      }
      for (const path of listed) {
        const life = latest.get(path)
        const what = (): string => `${client}: ${path} is in the list of children at ${zxidText(zxid)}`
        if (life === undefined && !creations.has(path) && !creations.has(withoutNumber(path)))
          wrong.push(violation("ReadsReturnWrites", `${what()}, but no client has created it`, place))
        else if (life === undefined) {
          // Only a request without a reply can have created the node.
          const owners = [...(unsureOwners.get(path) ?? []), ...(unsureOwners.get(withoutNumber(path)) ?? [])]
          if (owners.length > 0 && owners.every(({ endedBy }) => endedBy !== undefined && endedBy <= zxid))
            wrong.push(
              violation(
                "EphemeralsEndWithSession",
                `${what()}, although all sessions that can have created it were closed before`,
                ...owners.map(({ closed }) => closed),
                place,
              ),
            )
        } else if (unsureCreations.has(path)) continue
        else if (!possible.has(path)) wrong.push(violation("ReadsInOrder", `${what()}, but did not exist`, life.first, place))
        else {
          const [why, end] = endBefore(life.owner, zxid) ?? []
          if (why !== undefined) wrong.push(violation("EphemeralsEndWithSession", `${what()}, ${why}`, life.first, end, place))
        }
      }
    }
  return wrong
}

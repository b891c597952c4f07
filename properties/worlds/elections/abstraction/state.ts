/**
 * Maps a simulated ensemble to a state of the specification, as plain data. Omits constants, and these parts of the code's state:
 *
 * - the time until a notification is repeated, because a timer of the specification can end at any time;
 * - `version` and `configuration` of notifications, for which tests compare the rules for old versions;
 * - `own` of a server, which equals `InitialVote`, because neither disk nor database change while the server looks for a leader;
 * - `acceptedEpoch`, which the specification computes from `epoch` and the disks at the start.
 *
 * So inputs that change only them add nothing to the state graph. Nor do messages that no server of the specification sends, such as a vote with zxid −1 from
 * a server that has not read its database yet.
 */
import { nobody } from "../../../../src/base/ensemble.ts"
import type * as Zxid from "../../../../src/base/zxid.ts"
import type { Notification, Vote } from "../../../../src/protocol/zookeeper/election/notification.ts"
import type { PlainData } from "../../../../packages/tla/src/index.ts"
import type { Part } from "../../../engine/formulas.ts"
import { cutPairs, ofEachServer, once, overPairs, overServers } from "../../../engine/plain.ts"
import type { Server, Stage, World } from "../world/world.ts"
import { ofNotification } from "./fingerprint.ts"

/** Limit of transaction counters in the specification: see Zxid in module Votes. */
export const counterLimit = 16

/** A zxid as a number of the specification. Long.MIN_VALUE, which only votes of observers have, is 0 there. */
export const zxidNumbers =
  (limit: number) =>
  ({ epoch, counter }: Zxid.Zxid): number => {
    if (epoch < 0) return 0
    if (counter >= limit) throw new RangeError(`the specification supports counters up to ${limit - 1}, not ${counter}`)
    return limit * epoch + counter
  }

export const zxidNumber = zxidNumbers(counterLimit)

export const voteFields = ({ leader, zxid, peerEpoch }: Vote, numberOf = zxidNumber) => ({
  leader: leader === nobody ? 0 : leader,
  zxid: numberOf(zxid),
  epoch: Math.max(peerEpoch, 0),
})

export const plainVote = (vote: Vote): PlainData => voteFields(vote)

export const plainNotification = once((note: Notification) => ({ state: note.state, ...voteFields(note), round: note.electionEpoch }))

/** The record `Unheard` of module Votes, which means that there is no notification. */
export const unheard: PlainData = Object.freeze({ state: "UNHEARD", leader: 0, zxid: 0, epoch: 0, round: 0 })

const plainNote = (note: Notification | undefined): PlainData => (note === undefined ? unheard : plainNotification(note))

const plainNotes = once((notes: readonly (Notification | undefined)[]) => notes.map(plainNote))

const table =
  (name: "received" | "outside") =>
  ({ peer }: Server, stage: Stage): PlainData =>
    overServers(stage, peer === undefined ? stage.disks.map(() => unheard) : plainNotes(peer.election[name]))

export const variables: Readonly<Record<string, (world: World) => PlainData>> = {
  ...ofEachServer<Server, Stage>({
    epoch: ({ disk }) => disk.currentEpoch,
    zxid: ({ disk }) => zxidNumber(disk.lastZxid),
    processed: ({ disk, peer }) => zxidNumber(peer?.processed ?? disk.lastZxid),
    state: ({ peer }) => peer?.election.state ?? "DOWN",
    clock: ({ peer }) => peer?.election.clock ?? 0,
    vote: ({ peer }) => (peer === undefined ? { leader: 0, zxid: 0, epoch: 0 } : plainVote(peer.election.vote)),
    received: table("received"),
    outside: table("outside"),
    waiting: ({ peer }) => peer?.election.waiting ?? false,
    synced: ({ peer }) => peer?.synced ?? 0,
    entitled: ({ entitled }) => entitled,
  }),
  wire: ({ stage, wires }) => overPairs(stage, (pair) => plainNotes(wires[pair] ?? [])),
  last: ({ stage, last }) => overPairs(stage, (pair) => plainNote(last[pair])),
  cut: cutPairs,
  faults: ({ faults }) => ({ ...faults }),
}

/** The variable `finals` of module ElectionHistory: the final votes of each server, as pairs of a leader and a round. */
export const finals = ({ stage, servers }: World): PlainData =>
  overServers(
    stage,
    servers.map((server) => ({ "#set": server.finals.map(({ leader, round }) => [leader, round]) })),
  )

export const abstraction = (world: World): Readonly<Record<string, PlainData>> => ({
  ...Object.fromEntries(Object.entries(variables).map(([name, read]) => [name, read(world)])),
  ...(world.stage.history ? { finals: finals(world) } : {}),
})

/** The variables that contain notifications for each pair of servers. */
const notesIn: Readonly<Record<string, (world: World, from: number, to: number) => readonly (Notification | undefined)[]>> = {
  wire: ({ stage, wires }, from, to) => wires[from * stage.count + to] ?? [],
  last: ({ stage, last }, from, to) => [last[from * stage.count + to]],
  received: ({ servers }, at, from) => [servers[at]?.peer?.election.received[from]],
  outside: ({ servers }, at, from) => [servers[at]?.peer?.election.outside[from]],
}

/** The notifications in a variable; undefined if it has none. The type invariants have the same condition for each of them. */
export const partsOf = (variable: string, world: World): readonly Part[] | undefined => {
  const { stage } = world
  const [blank, wrapped] = variable === "wire" ? [[], (note: PlainData) => [note]] : [unheard, (note: PlainData) => note]
  const read = notesIn[variable]
  if (read === undefined) return undefined
  const parts: Part[] = []
  for (let from = 0; from < stage.count; from++)
    for (let to = 0; to < stage.count; to++)
      for (const note of read(world, from, to)) {
        if (note === undefined) continue
        const pair = from * stage.count + to
        // A server never sends notifications to itself, so its own ones can be invalid.
        const key = from === to ? -ofNotification(note) : ofNotification(note)
        parts.push({ key, alone: () => overPairs(stage, (other) => (other === pair ? wrapped(plainNotification(note)) : blank)) })
      }
  return parts
}

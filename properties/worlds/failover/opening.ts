/** Builds the world with a clock in which a situation has just begun. */
import { assert } from "../../../src/base/assert.ts"
import { ensembleOf } from "../../../src/base/ensemble.ts"
import type { Txn } from "../../../src/protocol/zookeeper/zab/packet.ts"
import { anyRound } from "../machine/events.ts"
import { type Files, withoutEpochs } from "../machine/loss.ts"
import { diskWith, replacements, standalone } from "../machine/replacements.ts"
import { down } from "../machine/world.ts"
import { both } from "../timed/acts.ts"
import { restMs } from "../timed/course.ts"
import type { Event } from "../timed/events.ts"
import { workingLeader } from "../timed/predicates.ts"
import { after } from "../timed/step.ts"
import { beginning, type Constants, processAt, processPlace, serverAt, type World } from "../timed/world.ts"
import { unbounded } from "../zab/world/world.ts"
import { idsWith, type Server, type Situation, type State, votersOf } from "./situation.ts"

/** `plain` servers are ZooKeeper's peer without any extension. */
export type Servers = { readonly isPlain: boolean; readonly mutant?: string | undefined }

const ensembleId = 0x100

/** The settings of the sample `zoo.cfg`. */
const constantsOf = (situation: Situation, isPlain: boolean): Constants => {
  const count = (mark: Server["mark"]): number => idsWith(situation, (server) => server.mark === mark).length
  return {
    voters: situation.servers.length - count("observer"),
    observers: count("observer"),
    apache: idsWith(situation, ({ mark }) => isPlain || mark === "apache"),
    ...(count("removed") + count("added") > 0 && { spares: count("added") }),
    ...(situation.servers.some(({ state }) => state === "relisted") && { byRestarts: true }),
    isNew: situation.start === "first",
    isPlain,
    losses: "any",
    tickMs: 2000,
    notices: 255,
    history: [17],
    windowSize: 5,
    busyMs: 0,
    observerDelayMs: 200,
    maxEpoch: 2 ** 20,
    maxRound: anyRound,
    budget: unbounded,
    splitFlush: false,
    begun: false,
    delays: true,
    pauses: true,
  }
}

export const play = (first: World, events: readonly Event[]): World => events.reduce((world, event) => after(world, event).world, first)

const each = (_tag: "Start" | "Crash" | "Hang" | "Pause" | "Write", ids: readonly number[]): readonly Event[] =>
  ids.map((id) => ({ _tag, server: id - 1, other: 0 }))

const blocks = (cuts: Situation["cuts"]): Event => ({ _tag: "Block", links: cuts.flatMap(([one, other]) => both(one - 1, other - 1)) })

const faultyLinks = ({ cuts, isMuted }: Situation): Event =>
  isMuted === true ? { _tag: "Mute", links: cuts.map(([one, other]) => [one - 1, other - 1]) } : blocks(cuts)

/** Pauses a server. The end of a pause heals all faults, so the lasting ones begin again. */
export const pausing = (situation: Situation, id: number): readonly Event[] => [
  ...each("Pause", [id]),
  { _tag: "Run", ms: 1500, seed: 0 },
  { _tag: "Heal" },
  faultyLinks(situation),
  ...each(
    "Hang",
    idsWith(situation, ({ state }) => state === "hung"),
  ),
]

const instant: Event = { _tag: "Run", ms: 1, seed: 0 }

/** The worlds that several situations begin with. */
const shared = new Map<string, World>()

const sharedWorld = (key: unknown, create: () => World): World => {
  const text = JSON.stringify(key)
  if (!shared.has(text)) shared.set(text, create())
  return shared.get(text)!
}

const write = (epoch: number, counter: number, payload = 1): Txn => ({ zxid: { epoch, counter }, payload })

/** The disk of a server that is intact before a restart. `change` is the payload of the membership change. */
const diskOf = (state: State, change: number): Files["disk"] => {
  const current = [write(1, 1), write(2, 1)]
  switch (state) {
    case "behind":
      return { ...diskWith([write(1, 1)]), accepted: 2, current: 2 }
    case "ahead":
      return diskWith([...current, write(2, 2)])
    case "changed":
    case "applied":
      return diskWith([...current, write(2, 2, change)])
    case "outdated":
      return diskWith([write(1, 1), write(1, 2)])
    case "misled":
      return diskWith([write(1, 1), write(1, 2, change)])
    case "promised":
      return { ...diskWith(current), accepted: 4 }
    default:
      return diskWith(current)
  }
}

const withDisks = (first: World, situation: Situation): World => {
  const { stage } = first
  const { before, after: voters } = votersOf(situation)
  const members = stage.ensemble.members.filter(({ id, role }) => role === "observer" || voters.includes(id))
  const change = stage.configurations.payloadOf(1, ensembleOf(members), false)
  const hasId = stage.constants.apache.length === 0
  const filesOf = (state: State, id: number): Files => {
    if (state === "standalone") return replacements[standalone]!.of(serverAt(first, id - 1))
    if (state === "damaged") return { disk: diskWith([]), loss: { verdict: "certain" }, isLost: true }
    if (situation.start === "first") return { disk: diskWith([]), loss: withoutEpochs }
    if (state === "emptied") return { disk: diskWith([]), loss: withoutEpochs, isLost: true }
    const identity = { id: hasId ? ensembleId : 0, voters: state === "applied" ? voters : before }
    return { disk: diskOf(state, change), ...(!stage.constants.apache.includes(id) && { identity }) }
  }
  const parts = [...first.parts]
  for (const [at, { state }] of situation.servers.entries()) {
    const files = filesOf(state, at + 1)
    parts[stage.layout.server(at)] = down(files)
    if (state === "applied" && voters.includes(at + 1))
      parts[processPlace(stage, at)] = { ...processAt(first, at), inFiles: stage.configurations.lastIn(files.disk.log) }
    if (state === "relisted" && voters.includes(at + 1))
      parts[processPlace(stage, at)] = { ...processAt(first, at), inFiles: stage.configurations.inTxn(write(0, 0, change))! }
  }
  return { stage: stage.constants.byRestarts === true ? { ...stage, zab: { ...stage.zab, relisted: ensembleOf(members) } } : stage, parts }
}

/** An ensemble at rest with this leader. */
const serving = (first: World, situation: Situation, leader: number): World => {
  const servers = situation.servers.map((server, at): Server => ({ ...server, state: at + 1 === leader ? "ahead" : "current" }))
  const { before } = votersOf(situation)
  // The leader wins for certain if it is a part of the only quorum.
  const quorum = [leader, ...before.filter((id) => id !== leader)].slice(0, Math.floor(before.length / 2) + 1)
  const world = play(withDisks(first, { ...situation, servers }), [
    ...each("Start", quorum),
    { _tag: "Run", ms: 10_000, seed: 0, until: "available" },
    ...each(
      "Start",
      idsWith(situation, () => true),
    ),
    { _tag: "Run", ms: 10_000, seed: 0, until: "complete" },
    { _tag: "Run", ms: restMs, seed: 0 },
  ])
  assert(workingLeader(world) === leader - 1, "the server with the newest history leads")
  return world
}

const failing = (first: World, situation: Situation, key: unknown): World => {
  const having = (...states: readonly State[]): readonly number[] => idsWith(situation, ({ state }) => states.includes(state))
  const [leader = situation.servers.length] = idsWith(situation, ({ mark }) => mark === "leader")
  const behind = having("behind")
  // The link to the leader loses the last write, and the connection ends before TCP repeats it.
  const missed = behind.length === 0 ? [] : [blocks(behind.map((id) => [id, leader])), ...each("Write", [leader]), instant]
  return play(
    sharedWorld([key, leader], () => serving(first, situation, leader)),
    [
      ...missed,
      ...behind.map((id): Event => ({ _tag: "Reset", server: id - 1, other: leader - 1 })),
      { _tag: "Heal" },
      faultyLinks(situation),
      ...each("Crash", having("down", "restarted")),
      ...having("emptied").map((id): Event => ({ _tag: "LoseDisk", server: id - 1, other: 0 })),
      ...each("Start", having("restarted", "emptied")),
      ...each("Hang", having("hung")),
      // Only a write shows that a disk hangs.
      ...each("Write", having("hung").length > 0 ? [leader] : []),
    ],
  )
}

export const opening = (situation: Situation, { isPlain, mutant }: Servers): World => {
  const constants = constantsOf(situation, isPlain)
  const key = [constants, mutant]
  const first = sharedWorld(key, () => beginning(constants, mutant))
  if (situation.start === "failure") return failing(first, situation, key)
  return play(withDisks(first, situation), [
    faultyLinks(situation),
    ...each(
      "Start",
      idsWith(situation, ({ state }) => state !== "down"),
    ),
    ...each(
      "Hang",
      idsWith(situation, ({ state }) => state === "hung"),
    ),
  ])
}

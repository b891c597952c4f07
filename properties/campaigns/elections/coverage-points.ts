/** The events, actions and coverage points that every campaign must reach. If one never occurs, the campaign no longer tests it, and fails. */
import type { ServerState } from "../../../src/protocol/zookeeper/election/notification.ts"
import type { PeerState } from "../../../src/protocol/trace/peer-state.ts"
import type { Step } from "../../engine/walk/walk.ts"
import { replacedIn } from "../../worlds/elections/report/lines.ts"
import { actions as peerActions } from "../../worlds/elections/world/quorum-peer.ts"
import type { Event } from "../../worlds/elections/world/step.ts"
import { acceptable, has, leaderOf } from "../../worlds/elections/world/terms.ts"
import { connected, wireOf, type World } from "../../worlds/elections/world/world.ts"

type Seen = Step<World, Event>

export const tags = [
  ...(["Deliver", "TimerEnds", "LeaveLeader", "LeaveOffice", "Establish", "Join", "Start", "Crash", "Cut", "Heal", "Lose"] as const),
] satisfies readonly Event["_tag"][]

/** The actions of the specification. */
export const actions = [...peerActions.filter((action) => action !== "Ignore"), ...(["Crash", "Cut", "Heal", "Lose"] as const)]

type Condition = (seen: Seen) => boolean

const leadersIn = ({ servers }: World): number => servers.filter(({ peer }) => peer?.election.state === "LEADING").length

const establishedIn = ({ servers }: World): number =>
  servers.filter(({ peer }) => peer?.election.state === "LEADING" && peer.synced !== 0).length

const topEpoch = ({ servers }: World): number => servers.reduce((top, { disk }) => Math.max(top, disk.currentEpoch), 0)

const stateAt = ({ servers }: World, position: number): ServerState | undefined => servers[position]?.peer?.election.state

/** The server that takes this role in this step; undefined if there is none. */
const takes = ({ before, event, after }: Seen, role?: ServerState): (PeerState & { readonly position: number }) | undefined => {
  const position = event._tag === "Deliver" ? event.to : event._tag === "TimerEnds" ? event.server : -1
  const peer = after.servers[position]?.peer
  if (stateAt(before, position) !== "LOOKING" || peer === undefined || peer.election.state === "LOOKING") return undefined
  return role === undefined || role === peer.election.state ? { ...peer, position } : undefined
}

/** True if the receiver of a message takes this action, and its state before and after the step fulfils the condition. */
const receives =
  (action: string, changes: (before: PeerState["election"], after: PeerState["election"]) => boolean): Condition =>
  ({ before, event, after, ...seen }) => {
    if (seen.action !== action || event._tag !== "Deliver") return false
    const [was, is] = [before, after].map(({ servers }) => servers[event.to]?.peer?.election)
    return was !== undefined && is !== undefined && changes(was, is)
  }

const refusesFollower = ({ after }: Seen, taking: number): boolean =>
  after.servers.some((_, server) => {
    const leader = leaderOf(after, server)
    return (
      leader !== undefined &&
      (server === taking || leader === taking) &&
      stateAt(after, server) === "FOLLOWING" &&
      stateAt(after, leader) === "LEADING" &&
      connected(after, server, leader) &&
      !has(acceptable(after, leader), server)
    )
  })

/** Most ensembles have three voters. Among smaller ones than this, a short campaign often draws no observer. */
const serversWithObserver = 4

/** All coverage points: the smallest ensemble in which the coverage point is required, a description, and the condition for a step. */
export const points = {
  "leader with followers": [
    2,
    "a leader establishes an epoch with other servers",
    ({ event }) => event._tag === "Establish" && event.followers !== 0,
  ],
  "second election": [
    2,
    "a server becomes leader in the second round or a later one",
    (seen) => (takes(seen, "LEADING")?.election.clock ?? 0) > 1,
  ],
  "third epoch": [
    1,
    "the third epoch or a later one is established",
    ({ action, after }) => action === "Establish" && topEpoch(after) >= 3,
  ],
  "two leaders": [
    3,
    "two servers are in state LEADING at the same time",
    ({ before, after }) => leadersIn(before) < 2 && leadersIn(after) >= 2,
  ],
  "two established leaders": [
    3,
    "two leaders each have an established epoch, because the old leader has not noticed the new one yet",
    ({ before, after }) => establishedIn(before) < 2 && establishedIn(after) >= 2,
  ],
  "stale mandate": [
    3,
    "a server becomes leader after another server has established a later epoch",
    (seen) => topEpoch(seen.after) > (takes(seen, "LEADING")?.disk.currentEpoch ?? Number.POSITIVE_INFINITY),
  ],
  "establishes without some": [
    3,
    "a leader establishes an epoch without some of the followers that it accepts",
    ({ before, event }) => event._tag === "Establish" && event.followers !== acceptable(before, event.leader),
  ],
  "rejoins by hearing": [
    3,
    "a looking server joins a leader at once, because a quorum already follows this leader",
    (seen) => seen.action === "HearDecision" && takes(seen) !== undefined,
  ],
  "refused follower": [
    3,
    "a leader refuses a connected follower whose history is ahead",
    (seen) => {
      const taking = takes(seen)
      return taking !== undefined && refusesFollower(seen, taking.position)
    },
  ],
  "proposal given up": [
    2,
    "a server adopts a better vote in the same round",
    receives("HearProposal", (was, is) => was.clock === is.clock && was.vote !== is.vote),
  ],
  "round jump": [
    2,
    "a server skips a round, because another server is ahead",
    receives("HearProposal", (was, is) => is.clock > was.clock + 1),
  ],
  "round taken back": [
    3,
    "a server joins a leader that was elected in an earlier round",
    receives("HearDecision", (was, is) => is.clock < was.clock),
  ],
  "replaced message": [2, "a message replaces another one in the send queue", (seen) => replacedIn(seen) > 0],
  "queued messages": [
    2,
    "at least two undelivered messages are on the way between two servers",
    ({ before, event }) => event._tag === "Deliver" && wireOf(before, event.from, event.to).length > 1,
  ],
  "repeated message": [
    2,
    "a new connection repeats the last message",
    ({ before, event, after }) =>
      (event._tag === "Heal" || event._tag === "Start") &&
      before.wires.some(
        (wire, pair) => wire.length === 0 && (after.wires[pair]?.length ?? 0) > 0 && after.last[pair] === before.last[pair],
      ),
  ],
  "useful resend": [
    2,
    "a server repeats its vote, and for at least one receiver the previous copy is no longer on the way",
    ({ action, before, after }) => action === "Resend" && before.wires.some((wire, pair) => wire !== after.wires[pair]),
  ],
  "observer finds its place": [serversWithObserver, "an observer joins a leader", (seen) => takes(seen, "OBSERVING") !== undefined],
} as const satisfies Readonly<Record<string, readonly [servers: number, description: string, happened: Condition]>>

export const pointNames = Object.keys(points) as readonly (keyof typeof points)[]

/** The smallest ensemble in which an event or an action is required. */
const serversFor = (name: string): number => {
  if (["Start", "TimerEnds", "Finalize", "Establish", "Crash"].includes(name)) return 1
  if (name === "AnswerObserver") return serversWithObserver
  return name === "Discard" || name === "Reconsider" ? 3 : 2
}

/** Lists what never occurred, although ensembles of this size allow it. */
export const missingIn = (
  { events, actions: taken, points: seen }: Readonly<Record<"events" | "actions" | "points", Readonly<Record<string, number>>>>,
  { maxServers }: { readonly maxServers: number },
): readonly { readonly kind: string; readonly name: string }[] =>
  Object.entries({ event: events, action: taken, "coverage point": seen }).flatMap(([kind, counts]) =>
    Object.entries(counts).flatMap(([name, count]) => {
      const servers = kind === "coverage point" ? points[name as keyof typeof points][0] : serversFor(name)
      return count === 0 && maxServers >= servers ? [{ kind, name }] : []
    }),
  )

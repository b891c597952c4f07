/** The possible events of the default server: those of server state machines that the bound allows, and the further ones. */
import { acceptsWrites } from "../../../../src/protocol/zookeeper/peer/roles.ts"
import type { Place, Reader } from "../../../engine/explorer/cached.ts"
import {
  type Event,
  hasRounds,
  isFault,
  isUp,
  type Listing,
  listings as usualListings,
  positionsOf,
  type Tag,
  withinBound,
} from "../events.ts"
import type { Position } from "../world.ts"
import { portListings } from "./port.ts"
import { type Allowance, files, hasHeartbeats, type Rest, type Server, type Stage } from "./world.ts"

const spentOf = ({ spent = {} }: Rest): Allowance => spent
const isStandalone = (server: Server): boolean => server.isStandalone === true
const hasFound = (server: Server): boolean => server.hasFound === true

const situationOf = ({ peer, serving, startsAnew = false }: Server) => ({
  isUp: peer !== undefined,
  leads: serving === "leader",
  proposes: peer !== undefined && acceptsWrites(peer),
  startsAnew,
  awaitsLastPackets: peer?.rolePhase._tag === "HandingOver",
  clock: peer?.election.clock,
})

const serverAt = ({ layout }: Stage, at: Position): Place<Server> => layout.server(at)

const isVictim = ({ constants: { victims } }: Stage, at: Position): boolean => victims?.includes(at + 1) ?? true

/** As in module Bootstrap, the operator restarts the standalone server as a member only when the new servers have found it. */
const mayStart = (reader: Reader, stage: Stage, at: Position): boolean =>
  !reader.read(serverAt(stage, at), isStandalone) ||
  positionsOf(stage).every((other) => other === at || other + 1 === stage.constants.late || reader.read(serverAt(stage, other), hasFound))

const requests: ReadonlySet<Tag> = new Set(["Propose", "Confirm", "Reconfigure"])

const faultsIn = ({ faults: { crash, power, cut, leave }, spent }: Rest): number => crash + power + cut + leave + (spent?.Replace ?? 0)

const hasHadFaults = (reader: Reader, { constants: { maxFaults }, layout }: Stage): boolean =>
  maxFaults !== undefined && reader.read(layout.rest, faultsIn) >= maxFaults

const isAllowed = (reader: Reader, stage: Stage, event: Event): boolean => {
  const { _tag, server, other } = event
  if (_tag === "Start") return mayStart(reader, stage, server)
  if (_tag === "LoseDisk" || (_tag === "Heal" && stage.constants.staysCut === true)) return false
  if (!isFault(event)) return true
  if (hasHadFaults(reader, stage)) return false
  return requests.has(_tag) || isVictim(stage, server) || (_tag === "Cut" && isVictim(stage, other))
}

const furtherEvents = (reader: Reader, stage: Stage, server: Position): readonly Event[] => {
  const { allowance = {}, replacesAtStart, files: kinds = [], late } = stage.constants
  const own = reader.read(serverAt(stage, server), situationOf)
  const spent = reader.read(stage.layout.rest, spentOf)
  const events: Event[] = own.startsAnew ? [{ _tag: "StartAnew", server, other: 0 }] : []
  const add = (_tag: keyof Allowance, others: Iterable<number>): void => {
    if ((spent[_tag] ?? 0) < (allowance[_tag] ?? 0)) for (const other of others) events.push({ _tag, server, other })
  }
  if (own.awaitsLastPackets && hasRounds(stage, own.clock)) events.push({ _tag: "TimerEnds", server, other: 0 })
  if (own.leads) add("Confirm", [0])
  if (own.proposes) add("Reconfigure", stage.targets.keys())
  if (server + 1 === late) return events
  if (own.isUp) add("Command", stage.commands.keys())
  if (own.isUp) add("Beat", [0])
  if (replacesAtStart !== true || positionsOf(stage).every((at) => !reader.read(serverAt(stage, at), isUp)))
    add(
      "Replace",
      kinds.map((kind) => files[kind]),
    )
  return events
}

const hasTask = ({ todo }: Server): boolean => todo.length > 0

/** Each of these events changes the state, and only a limited number of them can follow each other. */
const promptTags: ReadonlySet<Tag> = new Set(["Deliver", "Connect", "LoseLearner", "Disk", "Flush"])

/** Merges the lists into one, in which the first event of a prompt server excludes all others but faults. */
const withPrompt = (stage: Stage, lists: readonly Listing[], prompt: readonly number[]): readonly Listing[] => [
  (reader) => {
    const events = lists.flatMap((list) => list(reader))
    const areAll = hasHadFaults(reader, stage)
    const first = events.find(({ _tag, server }) => promptTags.has(_tag) && (areAll || prompt.includes(server + 1)))
    return first === undefined ? events : [first, ...events.filter(isFault)]
  },
]

/** Functions that together list all possible events, except notifications. */
export const listings = (stage: Stage): readonly Listing[] => {
  const { fastDisks = [], prompt } = stage.constants
  const firstBusy = (reader: Reader): Position => (fastDisks.find((id) => reader.read(serverAt(stage, id - 1), hasTask)) ?? 0) - 1
  const further = positionsOf(stage).map((server) => (reader: Reader) => furtherEvents(reader, stage, server))
  const ofPort = hasHeartbeats(stage) ? portListings(stage, true) : []
  const lists = [...usualListings(stage), ...withinBound(stage, [...ofPort, ...further])].map((list) => (reader: Reader) => {
    const busy = firstBusy(reader)
    return list(reader).filter((event) =>
      busy < 0 ? isAllowed(reader, stage, event) : (event._tag === "Disk" || event._tag === "Flush") && event.server === busy,
    )
  })
  return prompt === undefined ? lists : withPrompt(stage, lists, prompt)
}

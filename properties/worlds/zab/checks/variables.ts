/** The variables that the formulas of module SyncProperties read in a run of the code: those of the models, and the facts that these lack. */
import type { PlainData } from "../../../../packages/tla/src/index.ts"
import type { Ensemble } from "../../../../src/base/ensemble.ts"
import type { Packet, Txn } from "../../../../src/protocol/zookeeper/zab/packet.ts"
import type { Variable, Variables } from "../../../engine/formula-judge.ts"
import { once, overServers } from "../../../engine/plain.ts"
import { quorumsOf, setOf, votersOf } from "../../elections/checks/specification.ts"
import { abstractionWith } from "../world/abstraction.ts"
import { hasForeignFiles, idLimit, proposerOf, type Server, type Stage, type World } from "../world/world.ts"

/** The constant CounterLimit. It has room for the longest epochs of a run, and a reader sees epoch and counter in a zxid. */
export const counterLimit = 10_000

/** Definitions that replace the trivial ones of the module. */
export const facts = {
  variables: ["lost", "forgotten", "foreign", "voters", "fillers", "ended", "repairing"],
  definitions: {
    "IsLost(s)": "lost[s]",
    "Forgotten(s)": "forgotten[s]",
    "IsForeign(s)": "foreign[s]",
    "VotersOf(l)": "voters[l]",
    "FillersOf(l)": "fillers[l]",
    "IsLeaving(s)": "ended[s]",
    "IsUnderRepair(s)": "repairing[s]",
    "QuorumsAfter(history)": String.raw`LET changes == SelectSeq(history, LAMBDA txn : "quorums" \in DOMAIN txn)
      IN IF changes = <<>> THEN Quorums \cup Run.relisted ELSE changes[Len(changes)].quorums`,
  },
}

/** A membership change carries its quorums. Its payload tells it from another change to the same quorums. */
const fieldsIn =
  (membersAfter: (history: readonly Txn[]) => Ensemble) =>
  (txn: Txn): object => ({
    by: proposerOf(txn),
    ...((txn.payload as number) >= idLimit && { payload: txn.payload, quorums: quorumsOf(membersAfter([txn])) }),
  })

const withFixedMembers = abstractionWith(counterLimit)

/** Empty lists are equal, although many of them are new objects. */
const listed = (list: { readonly length: number } | undefined): unknown => (list?.length === 0 ? undefined : list)

const serverSources: Readonly<Record<string, Variable<Server>["source"]>> = {
  snap: ({ disk }) => listed(disk.snap),
  log: ({ disk }) => listed(disk.log),
  tree: ({ tree }) => listed(tree),
  window: ({ peer }) => listed(peer?.window),
  pending: ({ peer }) => listed(peer?.pending),
  commitQueue: ({ peer }) => listed(peer?.commitQueue),
  todo: ({ todo }) => listed(todo),
  at: ({ peer }) => peer?.learners,
  told: ({ peer }) => peer?.learners,
}

const worldSources: Readonly<Record<string, Variable<World>["source"]>> = {
  cut: ({ cut }) => cut,
  faults: ({ faults }) => faults,
  initial: ({ initial }) => initial,
  committed: ({ committed }) => committed,
}

/** The variable `channel`. A step changes the packets of few senders, and the evaluator decodes the row of each other one only once. */
const channelIn = (stage: Stage, plainPacket: (packet: Packet) => PlainData): Variable<World> => {
  const { count } = stage
  let last: World["channels"] = []
  const cells: PlainData[] = []
  const rows: PlainData[] = []
  const value = ({ channels }: World): PlainData => {
    for (let from = 0; from < count; from++) {
      let isChanged = false
      for (let pair = from * count; pair < (from + 1) * count; pair++) {
        if (cells[pair] !== undefined && listed(channels[pair]) === listed(last[pair])) continue
        cells[pair] = channels[pair]!.map(plainPacket)
        isChanged = true
      }
      if (isChanged) rows[from] = Object.freeze(overServers(stage, cells.slice(from * count, (from + 1) * count)))
    }
    last = channels
    return overServers(stage, [...rows])
  }
  return { source: ({ channels }) => channels, value }
}

export const variablesOf = once((stage: Stage): Variables<World, Server> => {
  const { ensemble, membersAfter } = stage
  const { ofServer, variables, plainPacket } =
    membersAfter === undefined ? withFixedMembers : abstractionWith(counterLimit, fieldsIn(membersAfter))
  const membersOf = ({ peer }: Server): Ensemble => (membersAfter === undefined ? ensemble : (peer?.settings.ensemble ?? ensemble))
  return {
    serversOf: ({ servers }) => servers,
    ofServer: {
      ...Object.fromEntries(
        Object.entries(ofServer).map(([name, read]) => [
          name,
          { source: serverSources[name], value: (server: Server) => read(server, stage) },
        ]),
      ),
      lost: { value: ({ isLost }) => isLost === true },
      forgotten: { value: ({ forgotten }) => forgotten ?? 0 },
      foreign: { value: hasForeignFiles },
      fillers: {
        source: serverSources["at"],
        value: ({ peer }) => setOf(ensemble.members.flatMap(({ id }, at) => (peer?.learners[at]?.fills === true ? id : []))),
      },
      ended: { value: ({ isLeaving }) => isLeaving === true },
      repairing: { value: ({ isUnderRepair }) => isUnderRepair === true },
      voters: { source: membersOf, value: (server) => votersOf(membersOf(server)) },
    },
    overServers: (values) => overServers(stage, values),
    ofWorld: {
      ...Object.fromEntries(Object.entries(worldSources).map(([name, source]) => [name, { source, value: variables[name]! }])),
      channel: channelIn(stage, plainPacket),
    },
  }
})

import { it } from "vitest"
import { setOf } from "../../../properties/worlds/elections/checks/specification.ts"
import { shortageUnused } from "../../../properties/worlds/machine/default/judge.ts"
import { majority } from "../../../src/base/ensemble.ts"
import { uninitialized, zero } from "../../../src/base/zxid.ts"
import { formerBeside, heardVoters, mayForgetFormer } from "../../../src/protocol/extensions/identity/former-voters.ts"
import { noId, type Origin } from "../../../src/protocol/extensions/messages.ts"
import { fillersAmong, shortageOf } from "../../../src/protocol/extensions/repair/shortage.ts"
import { isPossiblyNew, underRepair } from "../../../src/protocol/extensions/repair/state.ts"
import { certainEpoch } from "../../../src/protocol/extensions/repair/votes.ts"
import { viewOf } from "../../../src/protocol/server/facts.ts"
import type { Input, State } from "../../../src/protocol/server/state.ts"
import { says } from "../../protocol/zookeeper/election/conversation.ts"
import { upTo } from "../playing.ts"
import { after, combinations, expectEqual, listsOf, started } from "./comparison.ts"

const shortage = { module: "Shortage", unused: shortageUnused }

/** The record `files[s]` of the module. */
type Files = Pick<Origin, "id" | "voters" | "former"> & {
  readonly state: Origin["files"]
  readonly history: number
  readonly isBackup: boolean
  readonly isCertain: boolean
  readonly isEmpty: boolean
}

const emptied: Files = { state: "lost", id: noId, voters: [], history: 0, isBackup: false, isCertain: false, isEmpty: false }
const intact: Files = { ...emptied, state: "intact", id: 7, history: 1 }
const lostKinds: readonly Files[] = [
  emptied,
  { ...emptied, isCertain: true },
  { ...emptied, history: 2, isBackup: true },
  { ...emptied, history: 2, isBackup: true, isCertain: true },
]
const otherKinds: readonly (Files | undefined)[] = [
  ...lostKinds,
  { ...emptied, history: 1, isBackup: true, isCertain: true },
  { ...emptied, state: "unproven", history: 2, isBackup: true },
  intact,
  { ...intact, id: 8, history: 3 },
  undefined,
]
/** New installations with an earlier and a later epoch than the backups. They are for three voters: a backup never fills their quorum. */
const installed = [1, 3].map((history): Files => ({ ...intact, history, isEmpty: true }))

/** It has recorded a voter that server 1 does not list. */
const grown: Files = { ...intact, voters: [1, 2, 3, 4] }

const recordsOf = ({ voters, former = [] }: Pick<Origin, "voters" | "former">) => ({ voters: setOf(voters), former: setOf(former) })

const argumentsOf = (all: readonly (Files | undefined)[]) => ({
  members: setOf(upTo(all.length)),
  view: { "#fn": all.flatMap((one, at) => (one === undefined ? [] : [[at + 1, { ...one, ...recordsOf(one) }]])) },
})

const historyOf = ({ history }: Files) =>
  history === 0 ? { peerEpoch: 0, zxid: zero } : { peerEpoch: 1, zxid: { epoch: 1, counter: history } }

const reportOf = (files: Files, from: number): readonly Input[] => {
  const { state, id, voters, history, isBackup, isCertain, isEmpty } = files
  const vote = state === "lost" ? { peerEpoch: isCertain ? certainEpoch : 0, zxid: uninitialized } : historyOf(files)
  return [
    { _tag: "PeerConnected", peer: from },
    {
      _tag: "Notified",
      notification: { _tag: "Received", from, notification: says("LOOKING", { ...vote, leader: from }, 1) },
      origin: { id, voters, files: state, isEmpty: isEmpty || history === 0, restored: isBackup ? historyOf(files) : undefined },
    },
  ]
}

/** Server 1 is under repair, and hears the others before each of its polls. */
const decisionsOf = (own: Files, others: readonly (Files | undefined)[]) => {
  const { peerEpoch, zxid } = historyOf(own)
  const identity = { id: noId, voters: [], newId: 9, mayBeRestored: own.isBackup }
  const loss = own.isCertain ? "certain" : "possible"
  const first = started(upTo(others.length + 1), { currentEpoch: peerEpoch, acceptedEpoch: peerEpoch, lastZxid: zxid, identity, loss })
  const reports = others.flatMap((one, at) => (one === undefined ? [] : reportOf(one, at + 2)))
  const poll: Input = { _tag: "TimePassed", timer: "repair" }
  const informed = after({ ...first, repair: underRepair(loss) }, reports)
  const { repair } = after(informed, [poll, ...reports, poll, ...reports, poll])
  return {
    fills: (shortageOf(viewOf(informed))?.fillers.length ?? 0) > 0,
    atLeast: isPossiblyNew(repair) ? repair.atLeast!.zxid.counter : -1,
  }
}

const situations = combinations({
  own: lostKinds,
  others: [...listsOf([...otherKinds, ...installed, grown], 2), ...listsOf(otherKinds, 3)],
}).map(({ own, others }) => ({ given: argumentsOf([own, ...others]), ...decisionsOf(own, others) }))

const lacksQuorum = '~IsMajority(InState(view, {"intact", "unproven"}), members)'

it("a server under repair gives up by MayGiveUp, and then votes for at least Newest", () =>
  expectEqual(
    shortage,
    "IF MayGiveUp(view, members) THEN Newest(view) ELSE 0 - 1",
    situations.map(({ given, atLeast }) => ({ ...given, answer: atLeast })),
  ))

it("it finds fillers by MayFill", () =>
  expectEqual(
    shortage,
    `${lacksQuorum} /\\ MayFill(view, members)`,
    situations.map(({ given, fills }) => ({ ...given, answer: fills })),
  ))

it("MayFill also decides if intact servers have recorded other voters", () => {
  const recorded = [[], [1, 2, 3], [2, 3, 4], upTo(4), upTo(5)].map((voters) => ({ ...intact, voters }))
  const kinds = [undefined, emptied, ...recorded, { ...intact, voters: upTo(4), former: [1, 2, 3] }]
  const cases = [2, 3, 4].flatMap((count) =>
    listsOf(kinds, count).flatMap((all) => {
      const records = new Map(all.flatMap((one, at) => (one?.state === "intact" ? [[at + 1, one] as const] : [])))
      const lost = upTo(count).filter((id) => all[id - 1] === emptied)
      if (2 * records.size > count) return []
      return { ...argumentsOf(all), answer: fillersAmong(majority(upTo(count)), records, lost).length > 0 }
    }),
  )
  return expectEqual(shortage, "MayFill(view, members)", cases)
})

const [three, four, five] = [upTo(3), upTo(4), upTo(5)]

/** Server 1 has the configuration `listed`, and has heard these reports of the servers from 2 on. */
const informedBy = (listed: readonly number[], records: Pick<Origin, "voters" | "former">, reports: readonly Report[]): State => {
  const identity = { ...records, id: 7, newId: 9, mayBeRestored: false }
  const reader = { inText: (text: string) => ({ ensemble: majority(JSON.parse(text)), text, version: 0n }) } as State["reader"]
  const inputs = reports.flatMap((one, at): readonly Input[] => {
    if (one === undefined) return []
    const vote = says("FOLLOWING", { leader: at + 2, peerEpoch: one.isAhead ? 2 : 1, zxid: zero }, 1)
    const notification = { _tag: "Received", from: at + 2, notification: { ...vote, configuration: JSON.stringify(one.listed) } } as const
    return [{ _tag: "Notified", notification, origin: { ...one, id: 7, files: one.state, isEmpty: false, restored: undefined } }]
  })
  return after({ ...started(listed, { currentEpoch: 1, acceptedEpoch: 1, identity }), reader }, inputs)
}

type Report =
  | (Pick<Origin, "voters" | "former"> & { readonly listed: readonly number[]; readonly state: Origin["files"]; readonly isAhead: boolean })
  | undefined

it("a server records former voters by FormerBeside", () => {
  const records = [{ voters: [] }, { voters: three }, { voters: four }, { voters: four, former: three }, { voters: five, former: four }]
  const cases = combinations({ own: records, listed: [three, four], leaders: records, ofLeader: [three, four] }).map(
    ({ own, listed, leaders, ofLeader }) => {
      const state = informedBy(listed, own, [{ ...leaders, listed: ofLeader, state: "intact", isAhead: false }])
      const former = formerBeside(state, state.identity!, { voters: ofLeader }) ?? []
      const lists = setOf([setOf(listed), setOf(ofLeader), ...Object.values(recordsOf(leaders))])
      return { own: recordsOf(own), members: setOf(ofLeader), lists, result: setOf(former), answer: former.length > 0 }
    },
  )
  return expectEqual(shortage, "IF result \\in FormerBeside(own, members, lists) THEN result # {} ELSE ~answer", cases)
})

it("it records the lines of another voter by HeardLists", () => {
  const lines = [three, four, [1, 2], [1, 3, 4]]
  const cases = combinations({ voters: [three, four], listed: listsOf(lines, 3) }).map(({ voters, listed: [own, ...others] }) => {
    const state = informedBy(
      own!,
      { voters },
      others.map((listed) => ({ voters, listed, state: "intact", isAhead: false })),
    )
    const heard = heardVoters(state, state.identity!) ?? []
    const listed = { "#fn": [own!, ...others].map((one, at) => [at + 1, setOf(one)]) }
    return { own: recordsOf({ voters }), listed, result: setOf(heard), answer: true }
  })
  const wrong = cases.map((one) => ({ ...one, result: setOf([9]), answer: false }))
  return expectEqual(shortage, "IF result = {} THEN HeardLists(own, listed) = {} ELSE result \\in HeardLists(own, listed)", [
    ...cases,
    ...wrong,
  ])
})

it("it forgets them by MayForget", () => {
  const reports = [undefined, ...combinations({ listed: [three, four], state: ["intact", "lost"], isAhead: [false, true], voters: [four] })]
  const cases = combinations({ listed: [three, four], former: [three, [2, 3, 5]], others: listsOf(reports, 2) }).map(
    ({ listed, former, others }) => {
      const own = { voters: four, former }
      const state = informedBy(listed, own, others)
      const heard = [{ listed, state: "intact", isAhead: false }, ...others].flatMap((one, at) =>
        one === undefined ? [] : [[at + 1, { listed: setOf(one.listed), state: one.state, isAhead: one.isAhead }]],
      )
      return { own: recordsOf(own), reports: { "#fn": heard }, answer: mayForgetFormer(viewOf(state), state.identity!) }
    },
  )
  return expectEqual(shortage, "MayForget(own, reports)", cases)
})

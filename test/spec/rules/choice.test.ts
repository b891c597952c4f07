/** Compares each function of choice.ts with its operator in module Choice. The inputs of a test vary the fields that its function reads. */
import { it } from "vitest"
import { situationData, termData } from "../../../properties/worlds/timed/contract.ts"
import { majority, nobody } from "../../../src/base/ensemble.ts"
import * as Choice from "../../../src/protocol/extensions/heartbeats/choice.ts"
import type { PeerStatus } from "../../../src/protocol/extensions/heartbeats/status.ts"
import { at } from "../../protocol/server/leading.ts"
import { combinations, expectEqual, listsOf } from "./comparison.ts"

const module = { module: "Choice" }

const availabilities = ["intact", "new", "repairing", "filling", "hung", "stopping"] as const

/** The histories before, at and after that of the server. The epoch counts before the zxid. */
const [older, same, newer] = [
  { peerEpoch: 1, zxid: at(1, 9) },
  { peerEpoch: 2, zxid: at(1, 5) },
  { peerEpoch: 2, zxid: at(1, 6) },
] as const

const usual: PeerStatus = {
  ...same,
  state: "LOOKING",
  epoch: 0,
  availability: "intact",
  suspectsLeader: false,
  isLeaderless: false,
  hasPreVoteQuorum: false,
  isAppointed: false,
  failedTerms: 0,
  isElectable: true,
  needsFillers: false,
  handicap: 0,
  hasFollowers: false,
  choice: nobody,
  promised: 0,
  hearsOldVoter: false,
}

/** The knowledge about another server. */
type Link = Partial<PeerStatus> | "unheard" | "absent"

const withoutStatus = ["unheard", "absent"] as const

/** The server's own id lies between those of the others. */
const self = 2
const others = [1, 3, 4] as const

type Own = Partial<Choice.Situation["own"]> & {
  readonly voters?: readonly number[]
  readonly lastEpoch?: number
  readonly stands?: Choice.Situation["stands"]
  readonly forbidden?: number
  /** The number of servers that may fill a quorum. */
  readonly fillFrom?: number
}

const ensembles = new Map<string, ReturnType<typeof majority>>()

const situationOf = (
  links: readonly Link[],
  { voters = [1, 2, 3], lastEpoch = 2, stands = "yes", forbidden, fillFrom = 3, ...own }: Own = {},
) => {
  if (!ensembles.has(voters.join())) ensembles.set(voters.join(), majority(voters))
  return {
    self,
    ensemble: ensembles.get(voters.join())!,
    own: { ...same, availability: "intact", failedTerms: 0, ...own },
    lastEpoch,
    stands,
    statuses: new Map(links.flatMap((link, index) => (typeof link === "string" ? [] : [[others[index]!, { ...usual, ...link }]]))),
    isAbsent: (id) => links[others.findIndex((other) => other === id)] === "absent",
    mayFollow: (id) => id !== forbidden,
    mayFill: (servers) => servers.length >= fillFrom,
  } satisfies Choice.Situation
}

const situationsOf = (links: readonly (readonly Link[])[], owns: readonly Own[]): readonly Choice.Situation[] =>
  links.flatMap((some) => owns.map((own) => situationOf(some, own)))

const withHistories = <T extends object>(statuses: readonly T[]) =>
  statuses.flatMap((status) => [older, same, newer].map((history) => Object.assign({}, status, history)))

/** The voters of a usual ensemble, of one without the server, and of one without server 3. */
const configurations = [
  [1, 2, 3],
  [1, 3],
  [1, 2],
] as const

const idOf = (id: number): number => (id === nobody ? 0 : id)

it("candidacy is Candidacy", () => {
  const links = [...withoutStatus, ...withHistories(combinations({ availability: availabilities, omitsReceiver: [false, true] }))]
  const few = [...withoutStatus, older, same, newer, { availability: "filling" } as const]
  const stands = ["yes", "leaving", "never"] as const
  const situations = [
    ...situationsOf(listsOf(links, 2), combinations({ stands: ["yes", "leaving"], fillFrom: [2, 3] })),
    ...situationsOf(listsOf(few, 3), combinations({ stands, voters: [...configurations, [1, 2, 3, 4]] })),
    ...situationsOf(
      few.map((link) => [link, "absent"]),
      combinations({ stands, availability: availabilities, failedTerms: [undefined, 1, 2, 3], forbidden: [1, self], fillFrom: [2] }),
    ),
  ]
  return expectEqual(
    module,
    "Candidacy(s)",
    situations.map((one) => ({ s: situationData(one), answer: Choice.candidacy(one) })),
  )
})

it("choice is Choice", () => {
  const ranks = withHistories(combinations({ state: ["LEADING"], epoch: [0, 2, 3], hasFollowers: [false, true], handicap: [0, 1, 2] }))
  const flags = [false, true]
  const kinds = withHistories(
    combinations({
      state: ["LOOKING", "LEADING", "FOLLOWING", "OBSERVING"],
      epoch: [0, 2],
      isElectable: flags,
      isLeaderless: flags,
      needsFillers: flags,
    }),
  )
  const situations = [
    ...situationsOf(listsOf([...withoutStatus, ...ranks], 2), [{}, { failedTerms: 2 }]),
    ...situationsOf(
      kinds.flatMap((kind) => [[kind, "unheard"] as const, ["absent", kind] as const]),
      [
        ...combinations({ availability: availabilities }),
        ...combinations({ forbidden: [1, self, 3] }),
        { voters: [1, 2] },
        { stands: "leaving" },
      ],
    ),
  ]
  return expectEqual(
    module,
    "Choice(s)",
    situations.map((one) => ({ s: situationData(one), answer: idOf(Choice.choice(one)) })),
  )
})

it("choice is Choice, and isHearsay is IsHearsay, beside followers of other leaders", async () => {
  const followers = combinations({ state: ["FOLLOWING"], epoch: [0, 2, 3, 4], choice: [self, 3, 4], isLeaderless: [false, true] })
  const third = [...withoutStatus, {}, ...combinations({ state: ["LEADING"], epoch: [3, 4], hasFollowers: [true], choice: [3] })]
  const links = combinations({ one: followers, other: third, last: [...withoutStatus, ...followers] })
  const situations = situationsOf(
    links.map(({ one, other, last }) => [one, other, last]),
    combinations({ voters: [[1, 2, 3, 4]], lastEpoch: [2, 3], forbidden: [1, 3] }),
  ).map((one) => ({ one, s: Object.freeze(situationData(one)) }))
  await expectEqual(
    module,
    "Choice(s)",
    situations.map(({ one, s }) => ({ s, answer: idOf(Choice.choice(one)) })),
  )
  await expectEqual(
    module,
    "IsHearsay(s, chosen)",
    situations.flatMap(({ one, s }) => [3, 4].map((chosen) => ({ s, chosen, answer: Choice.isHearsay(one, chosen) }))),
  )
})

it.each([
  ["isChosen", "IsChosen", Choice.isChosen, availabilities],
  ["isUnanimous", "IsUnanimous", Choice.isUnanimous, ["intact", "hung"]],
] as const)("%s is %s", (_, operator, rule, availability) => {
  const links = [...withoutStatus, ...combinations({ state: ["LOOKING", "FOLLOWING"], choice: [nobody, self, 3], availability })]
  const situations = situationsOf(listsOf(links, 2), [{ fillFrom: 2 }, ...combinations({ voters: configurations })])
  return expectEqual(
    module,
    `${operator}(s, chosen)`,
    situations.flatMap((one) => {
      const s = Object.freeze(situationData(one))
      return [nobody, self, 3].map((chosen) => ({ s, chosen: idOf(chosen), answer: rule(one, chosen) }))
    }),
  )
})

it("canEstablish is CanEstablish", () => {
  const first = combinations({
    state: ["LOOKING", "FOLLOWING"],
    choice: [nobody, self, 3],
    isLeaderless: [false, true],
    availability: ["intact", "new", "filling", "hung"],
    promised: [2, 3, 4],
    peerEpoch: [2, 3],
  })
  const second = [{ choice: self }, ...combinations({ state: ["LOOKING", "FOLLOWING"], isElectable: [false, true], peerEpoch: [1, 3] })]
  const links = combinations({ one: [...withoutStatus, ...first], other: [...withoutStatus, ...second] })
  const terms = combinations({ epoch: [0, 3], awaitsPromises: [false, true], rejoined: listsOf([undefined, false, true], 2) }).map(
    ({ epoch, awaitsPromises, rejoined }): Choice.Term => ({
      epoch,
      awaitsPromises,
      learners: new Map(rejoined.flatMap((has, index) => (has === undefined ? [] : [[others[index]!, has]]))),
    }),
  )
  return expectEqual(
    module,
    "CanEstablish(s, term)",
    links.flatMap(({ one, other }) => {
      const situation = situationOf([one, other], { fillFrom: 2 })
      const s = Object.freeze(situationData(situation))
      return terms.map((term) => ({ s, term: termData(term), answer: Choice.canEstablish(situation, term) }))
    }),
  )
})

it("follows is Follows", () => {
  const states = ["LOOKING", "LEADING", "FOLLOWING", "OBSERVING"] as const
  const links = [...withoutStatus, ...combinations({ state: states, isLeaderless: [false, true], epoch: [0, 2] })]
  return expectEqual(
    module,
    "Follows(s, chosen)",
    situationsOf(listsOf(links, 2), [{}]).flatMap((one) =>
      [nobody, 1, self, 3].map((chosen) => ({ s: situationData(one), chosen: idOf(chosen), answer: Choice.follows(one, chosen) })),
    ),
  )
})

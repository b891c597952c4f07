import { it } from "vitest"
import { setOf } from "../../../properties/worlds/elections/checks/specification.ts"
import { isQuorumOf, majority } from "../../../src/base/ensemble.ts"
import { createPeer } from "../../../src/protocol/zookeeper/peer/peer.ts"
import { rules } from "../../../src/protocol/zookeeper/peer/rules.ts"
import {
  effectiveConfiguration,
  type Members,
  membersAtStart,
  membersStep,
  type VersionedConfiguration,
} from "../../../src/protocol/zookeeper/reconfiguration/membership.ts"
import { at } from "../../protocol/server/leading.ts"
import { readerOf, roleSettings } from "../../protocol/server/role-settings.ts"
import { says, settingsOf } from "../../protocol/zookeeper/election/conversation.ts"
import { combinations, expectEqual, listsOf } from "./comparison.ts"

const borrowing = {
  module: "Borrowing",
  unused: "Server Initial VoterSets MaxEpoch MaxChanges disk epoch changes running loan leader chosen isQuiet".split(" "),
}

const configurationOf = (epoch: number, counter: number, voters: readonly number[]): VersionedConfiguration => ({
  version: (BigInt(epoch) << 32n) | BigInt(counter),
  text: `${epoch}.${counter}`,
  ensemble: majority(voters),
})

const inFiles = configurationOf(0, 0, [1, 2, 3])
const ofJoiner = { ...configurationOf(0, 0, [2, 4]), text: "joiner" }
const all = [inFiles, configurationOf(1, 1, [1, 2]), configurationOf(1, 2, [1, 2, 3]), configurationOf(2, 1, [2, 4])]

/** The configurations that other servers can offer. */
const offers = [...all, ofJoiner, configurationOf(1, 3, [1, 2])]

const versionOf = (version: bigint): number => Number(16n * (version >> 32n) + BigInt.asUintN(32, version))

const specified = (one: VersionedConfiguration | undefined) => ({
  version: versionOf(one?.version ?? 0n),
  voters: setOf(one?.ensemble.members.map(({ id }) => id) ?? []),
})

const loanOf = ({ borrowed, postponed, isPausing, tried }: Members) => ({
  borrowed: specified(borrowed),
  postponed: specified(postponed),
  isPausing,
  tried: specified(tried),
})

const viewOf = (members: Members, epoch: number) => ({
  self: 1,
  epoch,
  last: specified(members.last),
  loan: loanOf(members),
  isUnlisted: members.isUnlisted && members.last === inFiles,
})

/** Server 1 with each configuration in its log: at rest, during an attempt, and during a pause. */
const known = combinations({
  last: all,
  loan: [
    ...[undefined, ...offers].flatMap((kept) => [{ borrowed: kept }, { isPausing: true, postponed: kept }]),
    ...combinations({ borrowed: [inFiles, ofJoiner], postponed: [inFiles, ofJoiner] }),
  ],
  tried: [undefined, all[2], ofJoiner],
}).map(({ last, loan, tried }): Members => ({ ...membersAtStart({ id: 1, role: "participant" }, inFiles, last), tried, ...loan }))

const peer = createPeer(rules)

/** Only the configuration 1.2 has new addresses. */
const haveSameAddresses = (one: string, other: string): boolean => (one === "1.2") === (other === "1.2")
const reader = { ...readerOf(offers), haveSameAddresses }

const started = (members: Members, epoch: number) => {
  const { ensemble, text: configuration } = effectiveConfiguration(members)
  const election = { ...settingsOf(1, ensemble), configuration }
  const zab = { ensemble, configuration, self: 1, windowSize: 5, lastCounter: 0xffff_ffff, lastEpoch: 0x7fff_ffff }
  const files = { currentEpoch: epoch, acceptedEpoch: epoch, lastZxid: at(1, 0), base: at(0, 0), window: [] }
  return peer.start({ election, zab, role: roleSettings, members, reader }, files).state
}

it("a server borrows the configuration in a notification of server 3 by AfterNotification", () =>
  expectEqual(
    borrowing,
    "AfterNotification(view, sent)",
    combinations({
      members: known,
      epoch: [1, 2],
      offered: offers,
      vote: [
        ["FOLLOWING", 2, 1],
        ["FOLLOWING", 1, 1],
        ["LOOKING", 2, 3],
        ...([1, 2, 3] as const).map((peerEpoch) => ["LOOKING", 3, peerEpoch] as const),
      ],
    }).map(({ members, epoch, offered, vote: [role, leader, peerEpoch] }) => {
      const notification = { ...says(role, { leader, peerEpoch, zxid: at(1, 0) }, 1), configuration: offered.text }
      const { state } = peer.step(started(members, epoch), { _tag: "Notified", notification: { _tag: "Received", from: 3, notification } })
      return {
        view: viewOf(members, epoch),
        sent: {
          from: 3,
          isLooking: role === "LOOKING",
          follows: role === "LOOKING" ? 0 : leader,
          configuration: specified(offered),
          hasOtherAddresses: !haveSameAddresses(offered.text, members.last.text),
          epoch: leader === 3 ? peerEpoch : 0,
        },
        answer: loanOf(state.members!),
      }
    }),
  ))

it.each([
  ["TimerEnded", "AfterTimer"],
  ["LeaderFound", "AfterDecision"],
] as const)("%s changes the borrowed configuration by %s", (_tag, operator) =>
  expectEqual(
    borrowing,
    `${operator}(before)`,
    known.map((members) => ({ before: loanOf(members), answer: loanOf(membersStep(members, { _tag })) })),
  ),
)

it("a server proposes itself by Stands, and counts a quorum by Suffices", () =>
  expectEqual(
    borrowing,
    "<<Stands(view), Suffices(view, agreeing), Voters(view) \\ {1}>>",
    combinations({ usual: known, isUnlisted: [false, true], agrees: listsOf([false, true], 4) }).map(({ usual, isUnlisted, agrees }) => {
      const members = { ...usual, isUnlisted }
      const { own, settings } = started(members, 1).election
      return {
        view: viewOf(members, 1),
        agreeing: setOf([1, 2, 3, 4].filter((id) => agrees[id - 1])),
        answer: [
          own.leader === 1,
          isQuorumOf(settings.ensemble, (id) => agrees[id - 1]!),
          setOf(settings.ensemble.members.flatMap(({ id }) => (id === 1 ? [] : [id]))),
        ],
      }
    }),
  ))

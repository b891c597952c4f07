/** Tests the configuration that a server uses if its files, its log and other servers contain different ones. */
import { describe, expect, it } from "vitest"
import { type Ensemble, isVoter, majority, weightOf, withRoles } from "../../../src/base/ensemble.ts"
import { reconfigurationError } from "../../../src/protocol/zookeeper/reconfiguration/plan.ts"
import { successorAmong } from "../../../src/protocol/zookeeper/zab/leader.ts"
import { initial, type LearnerState, type State as ZabState } from "../../../src/protocol/zookeeper/zab/state.ts"
import {
  committedConfiguration,
  effectiveConfiguration,
  type Members,
  membersAtStart,
  type MembersInput,
  membersStep,
  phaseOf,
  type VersionedConfiguration,
} from "../../../src/protocol/zookeeper/reconfiguration/membership.ts"

const version = (number: bigint, participants: readonly number[], observers: readonly number[] = []): VersionedConfiguration => ({
  version: number,
  text: `version=${number}`,
  ensemble: majority(participants, observers),
})
const inFiles = version(0n, [1, 2, 3])
const four = version(5n, [1, 2, 3, 4])
const five = version(9n, [1, 2, 3, 4, 5])

const own = { id: 1, role: "participant" } as const
const start = (inLog?: VersionedConfiguration): Members => membersAtStart(own, inFiles, inLog)
const after = (members: Members, ...inputs: readonly MembersInput[]): Members => inputs.reduce(membersStep, members)
const append = (configuration?: VersionedConfiguration): MembersInput => ({ _tag: "DiskTaskGiven", task: "Append", configuration })
const give = (task: "Truncate" | "InstallSnapshot"): MembersInput => ({ _tag: "DiskTaskGiven", task, configuration: undefined })
const received = (
  configuration: VersionedConfiguration,
  state: "LOOKING" | "LEADING" | "FOLLOWING" = "FOLLOWING",
  from = 2,
  ownEpoch = 0,
  candidateEpoch?: number,
): MembersInput => ({ _tag: "NotificationReceived", from, state, configuration, ownEpoch, candidateEpoch })
const replaced = (configuration?: VersionedConfiguration): MembersInput => ({ _tag: "LogReplaced", configuration })

it("a server does not borrow the addresses of a change that its own, later epoch lacks", () => {
  const moved = version(0x1_0000_0005n, [1, 2, 3])
  const borrowedIn = (ownEpoch: number) =>
    after(start(), { ...received(moved, "LOOKING", 3, ownEpoch), hasOtherAddresses: true } as MembersInput).borrowed
  expect([borrowedIn(1), borrowedIn(2)]).toEqual([moved, undefined])
})

it("a server that has dropped its members borrows the addresses that a leader of its own epoch has kept", () => {
  const moved = version(0x1_0000_0005n, [1, 2, 3])
  const borrowedFrom = (leaderEpoch: number) =>
    after(start(), { ...received(moved, "LEADING", 3, 2, leaderEpoch), hasOtherAddresses: true } as MembersInput).borrowed
  expect([borrowedFrom(1), borrowedFrom(2)]).toEqual([undefined, moved])
})

describe("effectiveConfiguration", () => {
  it("returns the last appended configuration, even before it is durable, or that of the files if it is newer", () => {
    expect(effectiveConfiguration(start())).toBe(inFiles)
    expect(effectiveConfiguration(start(four))).toBe(four)
    expect(effectiveConfiguration(membersAtStart(own, five, four))).toBe(five)
    expect(effectiveConfiguration(after(start(), append(), append(four), append()))).toBe(four)
  })

  it("prefers a reconfiguration to an initial configuration, even if that has a later version", () => {
    const numbered = version(0x7_0000_0000n, [1, 2, 3])
    expect(effectiveConfiguration(membersAtStart(own, numbered, four))).toBe(four)
    // A snapshot can contain the initial configuration of another ensemble, or the one before zoo.cfg was edited.
    expect(effectiveConfiguration(membersAtStart(own, inFiles, numbered))).toBe(inFiles)
  })

  it("returns the log's configuration once a leader has taken back the higher version of the files", () => {
    const undone: MembersInput = { _tag: "VersionGiven", configuration: { ...five, version: 0n } }
    expect(effectiveConfiguration(after(membersAtStart(own, five, four), undone))).toBe(four)
    expect(effectiveConfiguration(after(membersAtStart(own, five, undefined), undone, give("InstallSnapshot"), replaced(four)))).toBe(four)
  })

  it("returns the previous configuration if the last one is truncated", () => {
    expect(effectiveConfiguration(after(start(four), append(five), give("Truncate"), replaced(four)))).toBe(four)
    expect(effectiveConfiguration(after(start(), append(five), give("Truncate"), replaced()))).toBe(inFiles)
  })

  it("returns a configuration that was appended after a truncation or a snapshot, even if that completes later", () => {
    for (const task of ["Truncate", "InstallSnapshot"] as const)
      expect(effectiveConfiguration(after(start(), give(task), append(five), replaced(four)))).toBe(five)
  })
})

describe("a server that looks for a leader", () => {
  it("borrows the configuration of a server that has a leader, without a vote", () => {
    const guest = effectiveConfiguration(after(start(), received(five)))
    expect(guest.ensemble.members.map(({ id }) => id)).toEqual([1, 2, 3, 4, 5])
    expect(weightOf(guest.ensemble, own.id)).toBe(0)
    // Its own notifications still contain the configuration of its log.
    expect(guest.text).toBe(inFiles.text)
  })

  it("also borrows an older configuration, because the one in its log may not be committed", () => {
    expect(effectiveConfiguration(after(start(five), received(four))).ensemble.members).toHaveLength(4)
  })

  it("borrows the configuration of a server without a leader only if it is newer", () => {
    expect(effectiveConfiguration(after(start(four), received(five, "LOOKING"))).ensemble.members).toHaveLength(5)
    expect(effectiveConfiguration(after(start(five), received(four, "LOOKING")))).toBe(five)
  })

  it("borrows a newer configuration of an earlier epoch, because its own epoch may never have been established", () => {
    expect(after(start(four), received(five, "LOOKING", 2, 1)).borrowed).toBe(five)
  })

  it("borrows the older configuration of a candidate that it has removed, if that candidate has a later epoch", () => {
    const removed = start(version(9n, [1, 3, 4]))
    expect(after(removed, received(four, "LOOKING", 2, 0, 1)).borrowed).toBe(four)
    expect(after(removed, received(four, "LOOKING", 2, 1, 1)).borrowed).toBeUndefined()
    expect(after(removed, received(four, "LOOKING", 3, 0, 1)).borrowed).toBeUndefined()
  })

  it("ignores a configuration with the same members and other addresses", () => {
    expect(effectiveConfiguration(after(start(), received({ ...inFiles, text: "elsewhere" })))).toBe(inFiles)
  })

  it("does not alternate between two configurations", () => {
    const between = after(start(), received(four), received(five), received(four), received(five))
    expect(between).toEqual(after(start(), received(five), received(five)))
  })

  it("returns to the configuration of its log when it has found a leader or the attempt times out", () => {
    for (const _tag of ["LeaderFound", "TimerEnded"] as const)
      expect(effectiveConfiguration(after(start(), received(five), { _tag }))).toBe(inFiles)
  })

  const ended = { _tag: "TimerEnded" } as const

  it("pauses for a random time after each failed attempt, and then borrows a configuration that it received meanwhile", () => {
    const first = after(start(), received(five), ended)
    const [attempt, pause] = [
      { afterMs: 1000, randomMs: 0 },
      { afterMs: 1000, randomMs: 2000 },
    ]
    expect([start(), after(start(), received(five)), first, after(first, received(four))].map(phaseOf)).toEqual([
      undefined,
      attempt,
      undefined,
      pause,
    ])
    expect(effectiveConfiguration(after(first, received(four)))).toBe(inFiles)
    const second = after(first, received(four), ended)
    expect([second.borrowed, phaseOf(second), phaseOf(after(second, ended))]).toEqual([four, pause, undefined])
    expect(after(first, ended, received(four)).borrowed).toBeUndefined()
    expect(after(second, { _tag: "LeaderServes" })).toEqual(start())
  })

  it("keeps an attempt if an older configuration arrives, although that one is next", () => {
    const second = after(start(), received(five), ended, received(five), ended)
    expect(after(second, received(four)).borrowed).toBe(five)
  })

  it("repeats an attempt as long as it gets answers", () => {
    const second = after(start(), received(five), received(five), ended, ended)
    expect([second.borrowed, after(second, ended, ended).borrowed]).toEqual([five, undefined])
  })

  it("takes the configurations in turn", () => {
    const next = (members: Members): Members => after(members, ended, received(four), received(five), ended)
    const first = after(start(), received(four), received(five))
    expect([first, next(first), next(next(first))].map(({ borrowed }) => borrowed)).toEqual([five, four, five])
  })

  it("also takes turns with the initial configurations of several new servers, whenever their offers arrive", () => {
    const [one, two, three] = [version(0n, [2, 4]), version(0n, [2, 5]), version(0n, [2, 3, 6])]
    const offers = [one, two, three].map((offered) => received(offered))
    const duringAttempt = (members: Members): Members => after(members, ...offers, ended, ended)
    const duringPause = (members: Members): Members => after(members, received(members.borrowed!), ended, ...offers, ended)
    const first = after(start(), received(one))
    for (const next of [duringAttempt, duringPause])
      expect([next(first), next(next(first)), next(next(next(first)))].map(({ borrowed }) => borrowed)).toEqual([three, two, one])
  })
})

describe("a new server, which only its own files list as a participant", () => {
  const numbered = version(0x1_0000_0000n, [1, 2, 3])
  const files = version(0n, [1, 2, 3, 4])
  const joining = membersAtStart({ id: 4, role: "participant" }, files, undefined)
  const mayLead = (members: Members): boolean => effectiveConfiguration(members).ensemble.guest === undefined

  it("cannot lead after it has received the configuration of another participant or of its leader", () => {
    const heard = after(joining, received(numbered, "LOOKING"))
    const announced = after(joining, { _tag: "LeaderAnnounced", configuration: numbered })
    expect([joining, heard, announced].map(mayLead)).toEqual([true, false, false])
    expect(effectiveConfiguration(heard).ensemble.members.map(({ id }) => id)).toEqual([1, 2, 3, 4])
  })

  it("can lead after a leader has announced the same members, or after a reconfiguration has added it", () => {
    const heard = after(joining, received(numbered, "LOOKING"))
    expect(mayLead(after(heard, { _tag: "LeaderAnnounced", configuration: files }))).toBe(true)
    expect(mayLead(after(heard, append(four)))).toBe(true)
  })

  it("ignores another new server, and reconfigurations that are perhaps not committed", () => {
    expect(mayLead(after(joining, received(version(0n, [1, 2, 3, 5]), "LOOKING", 5)))).toBe(true)
    expect(mayLead(after(joining, received(version(2n, [1, 2, 3]), "LOOKING"), { _tag: "TimerEnded" }))).toBe(true)
  })
})

describe("a server that is not a member", () => {
  const without = version(5n, [2, 3, 4])
  const committed: MembersInput = { _tag: "Applied", configuration: version(5n, [2, 3, 4], [1]), isCommitted: true }

  it("stays a participant without weight, because it may be the only server that has logged its removal", () => {
    const { ensemble } = effectiveConfiguration(start(without))
    expect([ensemble.members.length, isVoter(ensemble, own.id), weightOf(ensemble, own.id), ensemble.guest]).toEqual([
      4,
      true,
      0,
      undefined,
    ])
  })

  it("becomes an observer when that is committed", () => {
    const observing = version(5n, [2, 3, 4], [1])
    expect(isVoter(effectiveConfiguration(start(observing)).ensemble, own.id)).toBe(true)
    expect(effectiveConfiguration(after(start(observing), committed))).toBe(observing)
    expect(isVoter(effectiveConfiguration(after(start(without), committed)).ensemble, own.id)).toBe(false)
  })
})

describe("reconfigurationError", () => {
  /** A leader with these learners, all of them synchronized. */
  const leading = (ensemble: Ensemble, following: readonly number[]): Pick<ZabState, "settings" | "learners"> => {
    const settings = { ensemble, self: 1, configuration: "", windowSize: 1, lastCounter: 1, lastEpoch: 1 }
    const zero = { epoch: 0, counter: 0 }
    const state = initial(settings, { acceptedEpoch: 0, currentEpoch: 0, lastZxid: zero, base: zero, window: [] })
    return {
      ...state,
      learners: ensemble.members.map(({ id }) => (following.includes(id) ? { progress: "SERVING", told: zero } : undefined)),
    }
  }
  const before = majority([1, 2, 3])
  it.each([
    ["rejects a configuration with too few participants", "too few", majority([1]), [2, 3]],
    ["rejects a configuration whose quorums need not overlap with the current ones", "disjoint quorums", majority([1, 2, 4]), [2, 3]],
    ["rejects a configuration without a quorum of followers", "no quorum", majority([1, 2, 3, 4]), [2]],
    ["accepts a configuration with overlapping quorums and a quorum of followers", undefined, majority([1, 2, 3, 4]), [2, 3]],
    ["counts a follower that is joining", undefined, majority([1, 2, 3, 5]), [2, 5]],
    ["does not count an observer, which receives transactions after the commit", "no quorum", majority([1, 2, 3, 4]), [2, 4]],
  ] as const)("%s", (_, reason, next, following) => {
    const zab = leading(withRoles(majority([1, 2, 3], [4]), new Map([[5, "participant"]])), following)
    expect(reconfigurationError(zab, { before, after: next, participantsMin: 2 })).toBe(reason)
  })
})

describe("successorAmong", () => {
  const serving = (id: number, counter: number) => ({ id, progress: "SERVING", told: { epoch: 1, counter } }) as const
  const leading = (...learners: readonly (LearnerState & { readonly id: number })[]) => ({
    settings: { ensemble: four.ensemble },
    learners: four.ensemble.members.map(({ id }) => learners.find((learner) => learner.id === id)),
  })

  it("returns the participant that has acknowledged the most", () => {
    const zab = leading(serving(2, 7), serving(3, 9), serving(4, 8))
    expect(successorAmong(majority([2, 3, 4]), zab)).toBe(3)
    expect(successorAmong(majority([2, 4], [3]), zab)).toBe(4)
  })

  it("ignores servers that are synchronizing or disconnected", () => {
    expect(successorAmong(majority([2, 3, 4]), leading({ ...serving(3, 9), progress: "SYNCING" }, serving(4, 8)))).toBe(4)
    expect(successorAmong(majority([2, 3]), leading())).toBeUndefined()
  })
})

it("the committed configuration is that of a snapshot, or of the rest of a truncated log", () => {
  expect(committedConfiguration(after(start(four), give("InstallSnapshot"), replaced(five)))).toBe(five)
  expect(committedConfiguration(after(start(four), give("Truncate"), replaced()))).toBe(inFiles)
})

/** The combinations of a failover: the followers' roles and logs, the fate of the last requests, and the failure. Followers are interchangeable. */
import type { Declared } from "../../../src/protocol/subject.ts"

export type Follower = {
  /** `promoted` and `demoted` are the subject of a pending membership change. */
  readonly role: "voter" | "learner" | "promoted" | "demoted"
  /** A `lagging` follower misses the last requests. An `outdated` one does too, and has begun an election of its own. */
  readonly log: "current" | "lagging" | "outdated"
  /** True if it crashes with the leader, is on its side of the partition, or has the bad link to it. */
  readonly isAffected: boolean
}

export type Combination = {
  readonly followers: readonly Follower[]
  /** True if the pending membership change removes the leader. */
  readonly removesLeader: boolean
  /** The leader has only sent the last requests, has committed them, or has also told its followers of the commit. */
  readonly requests: "sent" | "committed" | "announced"
  /** After a `partition`, the deposed leader first hears of its successor. After an `unnoticed partition`, it first gets reads. */
  readonly failure: "crash" | "partition" | "unnoticed partition" | "bad link"
}

const roles = ["voter", "learner", "promoted", "demoted"] as const
const logs = ["current", "lagging", "outdated"] as const
const failures = ["crash", "partition", "unnoticed partition", "bad link"] as const

export const votesBefore = ({ role }: Follower): boolean => role === "voter" || role === "demoted"
export const votesAfter = ({ role }: Follower): boolean => role === "voter" || role === "promoted"

/** A learner begins no election. */
const followerKinds = roles
  .flatMap((role) => logs.flatMap((log) => [false, true].map((isAffected): Follower => ({ role, log, isAffected }))))
  .filter((one) => one.log !== "outdated" || votesBefore(one))

const countOf = (followers: readonly Follower[], holds: (one: Follower) => boolean): number => followers.filter(holds).length

const changesIn = ({ followers, removesLeader }: Combination): number =>
  Number(removesLeader) + countOf(followers, (one) => votesBefore(one) !== votesAfter(one))

/** The lists of followers, without those that differ only in their order. At most two are not current, and at most two are no plain voters. */
const listsOf = (length: number, kinds: readonly Follower[]): readonly (readonly Follower[])[] =>
  length === 0
    ? [[]]
    : kinds
        .flatMap((first, at) => listsOf(length - 1, kinds.slice(at)).map((rest) => [first, ...rest]))
        .filter((list) => countOf(list, ({ log }) => log !== "current") <= 2 && countOf(list, ({ role }) => role !== "voter") <= 2)

/** For the voters before and after the change: true if these followers are a majority, with or without the leader. */
const majorities = ({ followers, removesLeader }: Combination, hasLeader: boolean, holds: (one: Follower) => boolean): readonly boolean[] =>
  [votesBefore, votesAfter].map((votes) => {
    const [voters, leader] = [followers.filter(votes), Number(votes === votesBefore || !removesLeader)]
    return 2 * (countOf(voters, holds) + (hasLeader ? leader : 0)) > voters.length + leader
  })

/** True if the situation can arise, and leaves a quorum that can take over. */
const isPossible = (one: Combination): boolean => {
  const { followers, removesLeader, requests, failure } = one
  if (changesIn(one) > 1 || countOf(followers, votesBefore) < 1 || countOf(followers, votesAfter) < (removesLeader ? 2 : 1)) return false
  if (requests !== "sent" && majorities(one, true, ({ log }) => log === "current").includes(false)) return false
  if (failure === "bad link" && countOf(followers, ({ isAffected }) => isAffected) !== 1) return false
  return majorities(one, false, ({ isAffected }) => failure === "bad link" || !isAffected).includes(true)
}

/** Bounds the number of combinations, so that minutes suffice for all of them. */
const isSmall = (one: Combination): boolean => {
  const { followers, requests, failure } = one
  const [changes, behind] = [changesIn(one), countOf(followers, ({ log }) => log !== "current")]
  const learners = countOf(followers, ({ role }) => role === "learner")
  if (failure === "bad link" && changes + learners > 0) return false
  if (followers.length === 2) return true
  // Larger ensembles add learners and sides. Three servers already have the other details.
  if (failure === "partition" || requests === "committed") return false
  return behind + changes + Math.sign(learners) <= 2 && behind <= 1
}

const lists = new Map<string, readonly Combination[]>()

/** The combinations for this number of servers, with these capabilities. Fewer than three servers have no failover. */
export const combinationsOf = (servers: number, { supportsMembershipChanges, stopsRemovedServers }: Declared): readonly Combination[] => {
  const [changes, keepsLearners] = [supportsMembershipChanges === true, supportsMembershipChanges === true && stopsRemovedServers !== true]
  const key = [servers, changes, keepsLearners].join()
  if (!lists.has(key)) {
    const kinds = followerKinds.filter((one) => one.role === "voter" || (votesBefore(one) ? changes : keepsLearners))
    const all = listsOf(servers - 1, kinds).flatMap((followers) =>
      (changes ? [false, true] : [false]).flatMap((removesLeader) =>
        (["sent", "committed", "announced"] as const).flatMap((requests) =>
          failures.map((failure): Combination => ({ followers, removesLeader, requests, failure })),
        ),
      ),
    )
    lists.set(key, servers < 3 ? [] : all.filter((one) => isPossible(one) && isSmall(one)))
  }
  return lists.get(key)!
}

export const combinationText = ({ followers, removesLeader, requests, failure }: Combination): string => {
  const names = followers.map(({ role, log, isAffected }) => `${isAffected ? "affected " : ""}${log} ${role}`)
  return `${failure}${removesLeader ? " of a leaving leader" : ""}, requests ${requests}: ${names.join(", ")}`
}

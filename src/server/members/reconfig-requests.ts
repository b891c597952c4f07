/** Lets a leader convert `reconfig` requests to configurations. (Apache: PrepRequestProcessor, case reconfig.) */
import { isVoter, quorumsMeet } from "../../base/ensemble.ts"
import type { Zxid } from "../../base/zxid.ts"
import { peerOf } from "../../protocol/extensions/peers.ts"
import type { State } from "../../protocol/server/state.ts"
import { nextMembers, observersAmong, turnOf } from "../../protocol/zookeeper/reconfiguration/plan.ts"
import type { State as ZabState } from "../../protocol/zookeeper/zab/state.ts"
import type { ReconfigRequest, Reconfigure } from "../../request/prepare/draft.ts"
import { errorCode } from "../../request/error-code.ts"
import { configurationText, lengthProblem, type Membership } from "../config/membership.ts"
import { membersAfter, membersBetween } from "../config/reconfiguring.ts"
import type { Log } from "../log/log.ts"
import { idsText, membershipAfter, membershipIn } from "./members.ts"

const versionOf = ({ epoch, counter }: Zxid): bigint => (BigInt(epoch) << 32n) | BigInt(counter)

/** The remedy if a leader has no quorum of the requested members. */
const quorumRemedy = (leader: ZabState, { ensemble }: Membership): string => {
  const observers = observersAmong(leader, ensemble)
  if (observers.length === 0) return "start more of these servers first"
  return `observers cannot acknowledge this change: remove server ${observers.join(", ")}, and then repeat the request`
}

/** The voters without `reconfigEnabled` whose own lists could elect a leader beside these members. A removed one counts only while it runs. */
const bypassing = (
  { identity, peers }: Pick<State, "identity" | "peers">,
  before: Membership,
  { ensemble }: Membership,
): readonly string[] =>
  Object.entries(identity?.origins ?? {}).flatMap(([id, origin]) => {
    if (!before.ensemble.positions.has(Number(id)) && peerOf(peers, Number(id)).connection !== "open") return []
    const own = origin?.keepsMembers === true ? membershipIn(identity?.configurations[Number(id)] ?? "")?.ensemble : undefined
    return own !== undefined && isVoter(own, Number(id)) && !quorumsMeet(own, ensemble) ? id : []
  })

type ReconfigureOptions = {
  readonly standaloneEnabled: boolean
  /** True if this server has a client port with TLS, and none without. */
  readonly isTlsOnly: boolean
  readonly state: () => Pick<State, "zab" | "identity" | "peers">
  /** The members in the last configuration of the log. */
  readonly members: () => Membership
  readonly log: Log
}

/** Creates the function that computes the next configuration for a request. */
export const reconfigureOf = ({ standaloneEnabled, isTlsOnly, state, members, log }: ReconfigureOptions): Reconfigure => {
  /**
   * An unfinished request that needs several successive configurations (see src/protocol/zookeeper/reconfiguration/plan.ts).
   * `from` contains the members before the request. `version` is the version of the last configuration that was proposed.
   */
  let unfinished: { readonly request: ReconfigRequest; readonly from: Membership; readonly version: bigint } | undefined

  return (request, zxid, isPermitted) => {
    const { zab: leader } = state()
    const before = members()
    const turn = turnOf(request, leader, before.version, unfinished, (txn) => membershipAfter(txn) !== undefined)
    const continues = turn === "next"
    const refuse = (code: number, why: string): number => {
      const what = continues ? `a reconfiguration ended halfway, with the members ${idsText(before)}` : "refused a reconfiguration"
      if (isPermitted) log("WARN", `${what}: ${why}`)
      if (continues) unfinished = undefined
      return code
    }
    if (turn === "blocked") return refuse(errorCode.reconfigInProgress, "the previous one is not committed yet")
    if (!continues && request.curConfigId !== -1n && request.curConfigId !== before.version) {
      const [current, expected] = [before.version, request.curConfigId].map((version) => version.toString(16))
      return refuse(
        errorCode.badVersion,
        `the request is for version ${expected} of the configuration, but the current version is ${current}`,
      )
    }
    const from = continues ? (unfinished?.from ?? before) : before
    const after = membersAfter(from, request, versionOf(zxid), isTlsOnly)
    if ("wrong" in after) return refuse(errorCode.badArguments, after.wrong)
    const keeping = bypassing(state(), before, after).join(", ")
    if (keeping !== "")
      return refuse(
        errorCode.reconfigDisabled,
        `the old members could elect a second leader; set reconfigEnabled=true on server ${keeping}`,
      )
    const participantsMin = standaloneEnabled ? 2 : 1
    const next = nextMembers(leader, { before: before.ensemble, after: after.ensemble, participantsMin })
    switch (next) {
      case "too few":
        return refuse(errorCode.badArguments, `the ensemble needs at least ${participantsMin} participants`)
      case "disjoint quorums":
        return refuse(errorCode.badArguments, "the weights change too much for one request; use smaller weights with the same ratios")
      case "no quorum":
        return refuse(errorCode.newConfigNoQuorum, `no quorum of ${idsText(after)} follows this leader; ${quorumRemedy(leader, after)}`)
      default: {
        const isLast = next === after.ensemble
        const proposed = isLast ? after : membersBetween(before, after, next)
        const tooLong = lengthProblem(proposed)
        if (tooLong !== undefined) return refuse(errorCode.badArguments, tooLong)
        unfinished = isLast ? undefined : { request, from, version: after.version }
        const text = Buffer.from(configurationText(proposed))
        return isLast ? text : { step: text }
      }
    }
  }
}

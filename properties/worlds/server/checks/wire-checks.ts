/** Reads the packets between leaders and learners, and checks them with the rules of `zoocheck audit wire`. */
import { wireChecker } from "../../../../src/audit/wire/checker.ts"
import type { ObservedConnection } from "../../../../src/audit/wire/observed-connection.ts"
import { type WireRule, wireRules } from "../../../../src/audit/wire/violation.ts"
import { majority } from "../../../../src/base/ensemble.ts"
import type { WirePacket } from "../../../../src/wire/quorum-packet-contents.ts"
import { countOmitted } from "../../../engine/exemptions.ts"
import { type Endpoint, idOf } from "../system/network.ts"
import type { Violation } from "./properties.ts"
import { violation } from "../../../engine/violation.ts"
import { namedIn } from "../../../rounds/named.ts"

export type WireChecksOptions = {
  /** The number of participants at the beginning, which have the ids from 1 on. */
  readonly participants: number
  /** True if disks lose flushed data. Servers then cannot keep what they have acknowledged. */
  readonly skipsFlushes: boolean
  /** True if learners acknowledge proposals before NEWLEADER, as Apache's do. */
  readonly acknowledgesEarly: boolean
  readonly firstCounter: number | undefined
  readonly isUnderRepair: (id: number) => boolean
  readonly isVoter: (id: number) => boolean
}

const allRules = Object.keys(wireRules) as readonly WireRule[]
const diskRules: readonly WireRule[] = ["logged-kept", "committed-kept", "epoch-decreases", "proposal-known"]
const lossRules: readonly WireRule[] = ["logged-kept", "epoch-decreases", "epoch-history"]

/** Creates the checks of one run. */
export const wireChecks = ({ participants, skipsFlushes, acknowledgesEarly, firstCounter, isUnderRepair, isVoter }: WireChecksOptions) => {
  const wrong: Violation[] = []
  const accepted = allRules.filter((rule) => (skipsFlushes && diskRules.includes(rule)) || (acknowledgesEarly && rule === "ack-early"))
  const accepts = new Set(accepted)
  const newChecker = () =>
    wireChecker({
      ensemble: majority(Array.from({ length: participants }, (_, index) => index + 1)),
      isObserved: () => true,
      accepts,
      firstCounter,
      onViolation: ({ from, to, packet, what, rule }) => {
        const id = Number(from.split(" ").at(-1))
        if (!isVoter(id) && isUnderRepair(id) && lossRules.includes(rule)) return countOmitted("WireOfEmptiedObserver")
        const message = `a packet breaks the rule ${rule}: ${from} sends ${packet} to ${to}: ${what}`
        wrong.push(violation("PacketsAreLegal", message, { ...namedIn(message), packet: packet.split(" ")[0]! }))
      },
    })
  let checker = newChecker()
  let knowsQuorums = true
  /** The connections by the endpoint of their caller. */
  const connections = new WeakMap<Endpoint, ObservedConnection>()
  const connectionOf = (endpoint: Endpoint, port: "quorum" | "election"): ObservedConnection | undefined => {
    const caller = endpoint.isCaller ? endpoint : endpoint.peer
    if (caller === undefined) return undefined
    const connection = connections.get(caller) ?? checker[port](idOf(caller.remote.address))
    connections.set(caller, connection)
    return connection
  }
  return {
    /** Must be called for all bytes on connections to election ports, because a server announces the loss of its files there. */
    notified: (endpoint: Endpoint, bytes: Uint8Array): void => void connectionOf(endpoint, "election")?.read(endpoint.isCaller, bytes, 0),
    /** Must be called for all bytes that servers send on connections to quorum ports, in both directions. Calls `each` for each packet, with the position in the stream at its end. */
    sent: (endpoint: Endpoint, bytes: Uint8Array, each: (packet: WirePacket, end: number) => void): void => {
      connectionOf(endpoint, "quorum")?.read(endpoint.isCaller, bytes, 0, (message, end) => {
        if (message._tag === "Packet") each(message.packet, end)
        if (!knowsQuorums) countOmitted("WireQuorumsAfterChange")
        return true
      })
    },
    /** The rules for quorums know only fixed members. From the first change on, quorum-traffic.ts and core-steps.ts judge the quorums. */
    membersChange: (): void => {
      checker.setEnsemble(undefined)
      knowsQuorums = false
    },
    /** Forgets the facts about the servers. None of them may be running. */
    beginAgain: (): void => {
      checker = newChecker()
      knowsQuorums = true
    },
    /** Must be called when an operator gives up committed transactions. */
    acceptLostCommits: (): void => void accepts.add("committed-kept"),
    /** The violations, one line each. */
    wrong,
  }
}

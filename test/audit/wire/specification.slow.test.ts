/**
 * The rules accept every packet of the specified protocol, and find faulty protocols. The packets come from simulated runs of `src/protocol/zookeeper/zab`, whose
 * state graph is that of the module Synchronization (the tests `graph-equality`).
 */
import { readFileSync } from "node:fs"
import { describe, expect, it } from "vitest"
import type { ZabMutantName } from "../../../properties/worlds/zab/mutants/zab.ts"
import type { Step } from "../../../properties/worlds/zab/report/lines.ts"
import type { World } from "../../../properties/worlds/zab/world/world.ts"
import { type QuorumConnection, quorumConnection } from "../../../src/audit/wire/quorum-connection.ts"
import { termsOf } from "../../../src/audit/wire/terms.ts"
import { transactionsSeen } from "../../../src/audit/wire/transactions.ts"
import { type WireRule, wireRules } from "../../../src/audit/wire/violation.ts"
import type { WirePacket } from "../../../src/wire/quorum-packet-contents.ts"
import type { Packet } from "../../../src/protocol/zookeeper/zab/packet.ts"
import { firstSeed, zabRun } from "../../properties/worlds/zab/runs.ts"

/** The packet on the wire. In the simulation, the payload of a transaction is the id of its proposer. */
const wirePacket = (packet: Packet): WirePacket =>
  "txn" in packet ? { ...packet, txn: { ...packet.txn, payload: new Uint8Array([packet.txn.payload as number]) } } : (packet as WirePacket)

/** Creates a function that checks the packets of each step, and returns the first violation. */
const packetChecks = () => {
  let check: ((step: Step) => string | undefined) | undefined
  const start = ({ stage: { ensemble, count } }: World) => {
    const terms = termsOf({ ensemble, isObserved: () => true })
    const transactions = transactionsSeen()
    const connections = new Map<number, QuorumConnection>()
    const idOf = (position: number): number => ensemble.members[position]?.id ?? -1
    /** The connection between these servers, with the side of the first one. */
    const between = (from: number, to: number): readonly [QuorumConnection | undefined, "learner" | "leader"] => {
      const asLearner = connections.get(from * count + to)
      return asLearner === undefined ? [connections.get(to * count + from), "leader"] : [asLearner, "learner"]
    }
    return ({ before, event, after }: Step): string | undefined => {
      if (event._tag === "Follow") {
        connections.delete(event.leader * count + event.server)
        connections.set(event.server * count + event.leader, quorumConnection(idOf(event.leader), terms, transactions))
      }
      if (event._tag === "Deliver") {
        const [connection, side] = between(event.from, event.to)
        const [packet] = before.channels[event.from * count + event.to] ?? []
        if (packet !== undefined) connection?.delivered(side, wirePacket(packet))
      }
      for (let from = 0; from < count; from += 1)
        for (let to = 0; to < count; to += 1) {
          const at = from * count + to
          const now = after.channels[at] ?? []
          const isNew = event._tag === "Follow" && event.server === from && event.leader === to
          for (const packet of now.slice(isNew ? 0 : (before.channels[at]?.length ?? 0))) {
            const [connection, side] = between(from, to)
            const found = connection?.sent(side, wirePacket(packet))
            if (found !== undefined) return `${found.rule}: server ${idOf(from)} sends ${packet._tag} to server ${idOf(to)}: ${found.what}`
          }
        }
      return undefined
    }
  }
  return (step: Step): string | undefined => {
    check ??= start(step.before)
    return check(step)
  }
}

/** The first violation of the rules for packets in a run. */
const violationIn = async (seed: number, mutant?: ZabMutantName): Promise<string | undefined> => {
  const check = packetChecks()
  let violated: string | undefined
  await zabRun(seed, { mutant, only: "packets" }, (step) => void (violated ??= check(step)))
  return violated
}

/** Faulty protocols with a rule that is the first broken one in some run. The other mutants are not visible in packets alone. */
const found: readonly (readonly [mutant: ZabMutantName, rule: WireRule])[] = [
  ["EpochFromLog", "epoch-decreases"],
  ["LeaderEpochLate", "epoch-decreases"],
  ["EpochAtUptodate", "epoch-decreases"],
  ["CountObservers", "epoch-quorum"],
  ["RejoinersCount", "one-leader"],
  ["NeverRefuses", "committed-kept"],
  ["FollowsEarlierEpoch", "epoch-accepted"],
  ["OnlyNewestProposal", "proposal-gap"],
  ["CommitByHeads", "commit-quorum"],
  ["ProposeToAckedOnly", "commit-order"],
  ["SnapSkipsQueue", "proposal-gap"],
  ["HeaderAdvances", "logged-kept"],
  ["SoftRestartKeepsTree", "logged-kept"],
  ["EpochBeforeHistory", "epoch-history"],
  ["AckBeforeLog", "committed-kept"],
  ["AckBeforeFlush", "logged-kept"],
  ["AckBeforeApply", "epoch-history"],
  ["ClearAllOnNewLeader", "proposal-gap"],
  ["LoggerAcksInSync", "ack-early"],
  ["LoggerOutlivesRole", "packet-legal"],
  ["WindowSkipsSync", "proposal-gap"],
  ["PackedIncrement", "proposal-gap"],
]

describe("the rules for packets", () => {
  it("follow from properties of the specification, and are described in the documentation", () => {
    const properties = readFileSync(new URL("../../../spec/zab/SyncProperties.tla", import.meta.url), "utf8")
    const page = readFileSync(new URL("../../../docs/audit-wire.md", import.meta.url), "utf8")
    for (const [rule, { guarantee, property }] of Object.entries(wireRules)) {
      expect(properties).toMatch(new RegExp(`^${property} ==`, "m"))
      expect(page).toContain(`| \`${rule}\` | ${guarantee} | \`${property}\` |`)
    }
  })

  it("accept the specified protocol under faults", async () => {
    for (let seed = 1; seed <= 100; seed += 1) expect(await violationIn(seed), `seed ${seed}`).toBeUndefined()
  })

  it.each(found)("find the fault %s by the rule %s", async (mutant, rule) => {
    expect(await firstSeed(async (seed) => (await violationIn(seed, mutant))?.startsWith(`${rule}: `) === true, 1000)).toBeDefined()
  })
})

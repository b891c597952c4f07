/**
 * A leader that sends any packet in any phase. The learner closes the connection with a reason, continues to run, and can restart with its
 * files.
 */
import fc from "fast-check"
import { describe, expect, it } from "vitest"
import type { Zxid } from "../../src/base/zxid.ts"
import type { WirePacket } from "../../src/wire/quorum-packet-contents.ts"
import { createOf, openIn } from "./disk/folder.ts"
import { type RawEnd, rawLeader, type RawLeader } from "./quorum-port/connections-harness.ts"
import { signature } from "../../src/server/replication/incoming.ts"
import { isLooking, serves, zabServer, type ZabServer } from "./zab-harness.ts"

const zxid = (epoch: number, counter: number): Zxid => ({ epoch, counter })
const proposal = (at: Zxid, path = `/${at.epoch}-${at.counter}`): WirePacket => ({
  _tag: "PROPOSAL",
  txn: createOf(at, path) as { readonly zxid: Zxid; readonly payload: Uint8Array },
})

type Said = WirePacket | Uint8Array

/** The simulated leader with its epoch, and the end of the learner's history. */
type Round = {
  readonly epoch: number
  readonly last: Zxid
  readonly leader: RawEnd
  readonly server: ZabServer
  readonly ended: () => Promise<void>
}

const protocolVersion = 0x1_0000
const info = ({ epoch }: Round): WirePacket => ({ _tag: "LEADERINFO", epoch, protocolVersion })

/** A snapshot of the learner's own tree. */
const snapshot = ({ last, server }: Round): readonly Said[] => [{ _tag: "SNAP", zxid: last }, ...server.database.snapshot(signature)]

/** The packets of a correct leader up to a phase. */
const phases: Readonly<Record<string, (round: Round) => readonly Said[]>> = {
  "at the beginning": () => [],
  "after LEADERINFO": (round) => [info(round)],
  "after DIFF": (round) => [info(round), { _tag: "DIFF", zxid: round.last }],
  "with a proposal in the DIFF": (round) => [info(round), { _tag: "DIFF", zxid: round.last }, proposal(zxid(round.epoch, 1))],
  "after SNAP": (round) => [info(round), ...snapshot(round)],
  "after NEWLEADER": (round) => [info(round), { _tag: "DIFF", zxid: round.last }, { _tag: "NEWLEADER", epoch: round.epoch, config: "" }],
  "in BROADCAST": (round) => [
    info(round),
    { _tag: "DIFF", zxid: round.last },
    { _tag: "NEWLEADER", epoch: round.epoch, config: "" },
    { _tag: "UPTODATE" },
  ],
  "in BROADCAST with a proposal": (round) => [
    info(round),
    { _tag: "DIFF", zxid: round.last },
    { _tag: "NEWLEADER", epoch: round.epoch, config: "" },
    { _tag: "UPTODATE" },
    proposal(zxid(round.epoch, 1)),
  ],
}

/** Plays a correct leader up to a phase. Waits for the learner where the protocol requires it. */
const play = async (round: Round, script: readonly Said[]): Promise<void> => {
  const { leader, server } = round
  for (const packet of script) {
    if (!("_tag" in packet)) {
      leader.send(packet)
      continue
    }
    if (packet._tag === "UPTODATE") await server.until(({ zab }) => zab.currentEpoch === round.epoch)
    leader.send(packet)
    if (packet._tag === "LEADERINFO") await server.until(({ zab }) => zab.acceptedEpoch === round.epoch)
    if (packet._tag === "UPTODATE") await server.until(serves)
  }
}

const txn = createOf(zxid(1, 1), "/x") as { readonly zxid: Zxid; readonly payload: Uint8Array }

/** The packets that the leader sends in each phase, by name. */
const packetsByName: Readonly<Record<string, (round: Round) => readonly Said[]>> = {
  LEADERINFO: (round) => [info(round)],
  "LEADERINFO of an old epoch": () => [{ _tag: "LEADERINFO", epoch: 0, protocolVersion }],
  DIFF: ({ last }) => [{ _tag: "DIFF", zxid: last }],
  "TRUNC to the end": ({ last }) => [{ _tag: "TRUNC", zxid: last }],
  "TRUNC to an unknown zxid": ({ epoch }) => [{ _tag: "TRUNC", zxid: zxid(epoch, 99) }],
  SNAP: snapshot,
  "SNAP with an incomplete tree": ({ last, server }) => [
    { _tag: "SNAP", zxid: last },
    ...[...server.database.snapshot()].map((piece) => piece.subarray(0, piece.length - 5)),
    signature,
  ],
  "SNAP of a later epoch": ({ epoch }) => [{ _tag: "SNAP", zxid: zxid(epoch + 1, 1) }],
  "SNAP of a negative epoch": () => [{ _tag: "SNAP", zxid: zxid(-2, 1) }],
  "the next PROPOSAL": ({ epoch }) => [proposal(zxid(epoch, 1))],
  "PROPOSAL with a gap": ({ epoch }) => [proposal(zxid(epoch, 7))],
  "PROPOSAL of a later epoch": ({ epoch }) => [proposal(zxid(epoch + 1, 1))],
  "PROPOSAL with an invalid transaction": ({ epoch }) => {
    const { payload } = createOf(zxid(epoch, 1), "/x")
    return [{ _tag: "PROPOSAL", txn: { zxid: zxid(epoch, 1), payload: (payload as Uint8Array).subarray(0, 40) } }]
  },
  "COMMIT of the next": ({ epoch }) => [{ _tag: "COMMIT", zxid: zxid(epoch, 1) }],
  "COMMIT without a proposal": ({ epoch }) => [{ _tag: "COMMIT", zxid: zxid(epoch, 9) }],
  "COMMITANDACTIVATE without a proposal": ({ epoch }) => [{ _tag: "COMMITANDACTIVATE", zxid: zxid(epoch, 9), designatedLeader: 2 }],
  INFORM: ({ epoch }) => [{ _tag: "INFORM", txn: createOf(zxid(epoch, 1), "/y") as typeof txn }],
  INFORMANDACTIVATE: ({ epoch }) => [{ _tag: "INFORMANDACTIVATE", txn: createOf(zxid(epoch, 1), "/y") as typeof txn, designatedLeader: 2 }],
  NEWLEADER: ({ epoch }) => [{ _tag: "NEWLEADER", epoch, config: "" }],
  "NEWLEADER of another epoch": ({ epoch }) => [{ _tag: "NEWLEADER", epoch: epoch + 1, config: "" }],
  UPTODATE: () => [{ _tag: "UPTODATE" }],
  PING: ({ last }) => [{ _tag: "PING", zxid: last }],
  SYNC: ({ last }) => [{ _tag: "SYNC", zxid: last }],
  REVALIDATE: ({ last }) => [{ _tag: "REVALIDATE", zxid: last, body: { sessionId: 1n, valid: true } }],
  "an ACK": ({ last }) => [{ _tag: "ACK", zxid: last }],
  FOLLOWERINFO: () => [{ _tag: "FOLLOWERINFO", acceptedEpoch: 1, serverId: 3, protocolVersion, configVersion: zxid(0, 0) }],
  "an unknown packet": () => [Uint8Array.of(0, 0, 0, 99, 1, 2, 3, 4)],
  "half a packet": () => [Uint8Array.of(0, 0, 0, 2, 0, 0)],
}

const anywhere = ["PING", "SYNC", "REVALIDATE"]
/** The allowed packets in each phase. `half a packet` is not a violation: the connection just ends within a packet. */
const allowed: Readonly<Record<string, readonly string[]>> = {
  "at the beginning": ["LEADERINFO", ...anywhere],
  "after LEADERINFO": ["DIFF", "TRUNC to the end", "SNAP", ...anywhere],
  "after DIFF": ["the next PROPOSAL", "NEWLEADER", ...anywhere],
  "after SNAP": ["the next PROPOSAL", "NEWLEADER", "PING"],
  "with a proposal in the DIFF": ["COMMIT of the next", "NEWLEADER", ...anywhere],
  // UPTODATE is allowed only after currentEpoch is written.
  "after NEWLEADER": ["the next PROPOSAL", "UPTODATE", ...anywhere],
  "in BROADCAST": ["the next PROPOSAL", ...anywhere],
  "in BROADCAST with a proposal": ["COMMIT of the next", ...anywhere],
}

/** The number of connections that each simulated leader has used. A learner that refuses a TRUNC connects again by itself. */
const used = new WeakMap<RawLeader, number>()

/** Lets the server follow the simulated leader in a new epoch. */
const begin = async (server: ZabServer, leader: RawLeader): Promise<Round> => {
  const calls = used.get(leader) ?? 0
  used.set(leader, calls + 1)
  // The leader may have named server 2 as its successor. That server does not run, so this one soon looks for a leader again.
  while (server.state().zab.leader !== 3) {
    await server.until(isLooking)
    server.elect(3)
  }
  await leader.calls.until((entries) => entries.length > calls)
  await server.until(({ zab }) => zab.role === "FOLLOWING")
  const { acceptedEpoch, processed } = server.state().zab
  const end = leader.calls.entries[calls] ?? expect.fail("there is no connection")
  const { clock } = server.state().election
  const ended = (): Promise<void> => server.until(({ election }) => election.clock > clock)
  return { epoch: acceptedEpoch + 1, last: processed, leader: end, server, ended }
}

const total = (server: ZabServer): number => Object.values(server.ended()).reduce((sum, count) => sum + count, 0)

describe("a learner whose leader violates the protocol", () => {
  for (const [phase, script] of Object.entries(phases))
    it(`closes the connection after packets that are not allowed ${phase}, and follows the next leader`, async () => {
      const leader = await rawLeader()
      const server = await zabServer([1, leader.port])
      const harmless: string[] = []
      for (const [name, packets] of Object.entries(packetsByName)) {
        const round = await begin(server, leader)
        const before = total(server)
        await play(round, script(round))
        if (phase === "after NEWLEADER") await server.until(({ zab }) => zab.currentEpoch === round.epoch)
        round.leader.send(...packets(round))
        round.leader.socket.end()
        await round.ended()
        expect([name, total(server) - before]).toEqual([name, 1])
        const why = server.lost.at(-1)
        if (why === "the other side closed the connection") harmless.push(name)
      }
      expect(harmless).toEqual(Object.keys(packetsByName).filter((name) => allowed[phase]?.includes(name)))
      // Afterwards, it follows a correct leader, and can restart with its files.
      const round = await begin(server, leader)
      await play(round, phases["in BROADCAST with a proposal"]?.(round) ?? [])
      round.leader.send({ _tag: "COMMIT", zxid: zxid(round.epoch, 1) })
      await server.until(({ zab }) => zab.processed.epoch === round.epoch && zab.lastLogged.epoch === round.epoch)
      await server.close()
      const again = await openIn(server.dataDir)
      expect(again.recovered).toMatchObject({ acceptedEpoch: round.epoch, currentEpoch: round.epoch, lastZxid: zxid(round.epoch, 1) })
      expect(again.digest()).toBe(server.database.digest())
      expect(again.notes).toEqual([])
    })

  it("continues to run after any sequence of packets, and can restart with its files", async () => {
    const word = fc.oneof(
      { weight: 3, arbitrary: fc.constant("the next packet of the protocol") },
      { weight: 1, arbitrary: fc.constantFrom(...Object.keys(packetsByName)) },
    )
    const regular = phases["in BROADCAST with a proposal"] ?? (() => [])
    await fc.assert(
      fc.asyncProperty(fc.array(fc.array(word, { maxLength: 10 }), { minLength: 1, maxLength: 4 }), async (rounds) => {
        const leader = await rawLeader()
        const server = await zabServer([1, leader.port])
        for (const words of rounds) {
          const round = await begin(server, leader)
          const script = [...regular(round)]
          for (const one of words) {
            const next = one === "the next packet of the protocol" ? script.splice(0, 1) : (packetsByName[one]?.(round) ?? [])
            round.leader.send(...next)
            // Gives the server time to write its epochs in most cases.
            await new Promise<void>((resolve) => void setImmediate(resolve))
          }
          round.leader.socket.end()
          await round.ended()
        }
        const { acceptedEpoch, currentEpoch, lastLogged } = server.state().zab
        await server.close()
        const again = await openIn(server.dataDir)
        expect(again.recovered).toMatchObject({ acceptedEpoch, currentEpoch, lastZxid: lastLogged })
        expect(again.digest()).toBe(server.database.digest())
      }),
      { numRuns: 25, endOnFailure: true },
    )
  })
})

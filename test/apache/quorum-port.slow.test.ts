/** zoocheck's quorum port exchanges packets with Apache's servers. */
import { readFileSync } from "node:fs"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Scope from "effect/Scope"
import { describe, expect, it } from "vitest"
import { format, type Zxid } from "../../src/base/zxid.ts"
import { configurationText } from "../../src/server/config/membership.ts"
import { parseZooCfg } from "../../src/server/config/zoo-cfg.ts"
import { open as openElectionPort } from "../../src/server/election-port/election-port.ts"
import { nodeLayer } from "../../src/server/system/services.ts"
import type { ServerFiles } from "../../src/testing/ensemble-files.ts"
import type { WirePacket } from "../../src/wire/quorum-packet-contents.ts"
import { cut } from "../wire/arbitrary-messages.ts"
import { quorumMessages } from "../wire/quorum-golden.ts"
import { type OpenConnections, openConnections } from "../server/quorum-port/connections-harness.ts"
import { until, untilAgreed } from "./agreement.ts"
import { testServers } from "./ensemble-files.ts"
import { fourLetters } from "./four-letter-words.ts"
import { self, type Talk, talkOf } from "./quorum-talk.ts"
import { startApache } from "./server-process.ts"
import { apacheFor, kept, newFolder } from "./servers.ts"

/** Joins a leader with an empty history, up to UPTODATE. Returns the epoch. */
const join = async (
  port: OpenConnections,
  leader: number,
  as: "FOLLOWERINFO" | "OBSERVERINFO",
  acceptedEpoch: number,
): Promise<{ readonly talk: Talk; readonly epoch: number }> => {
  port.follow(leader)
  const talk = talkOf(port, leader)
  talk.send({ _tag: as, acceptedEpoch, serverId: self, protocolVersion: 0x1_0000, configVersion: { epoch: 0, counter: 0 } })
  const { epoch, protocolVersion } = await talk.next("LEADERINFO")
  expect(protocolVersion).toBe(0x1_0000)
  talk.send({ _tag: "ACKEPOCH", epoch: epoch > acceptedEpoch ? acceptedEpoch : -1, lastZxid: { epoch: 0, counter: 0 } })
  const snapshots = port.all("SnapshotEnd").length
  const { _tag } = await talk.next("DIFF", "SNAP")
  if (_tag === "SNAP") expect((await port.event("SnapshotEnd", snapshots + 1)).length).toBeGreaterThan(400)
  const ready = await talk.next("NEWLEADER")
  expect(ready.epoch).toBe(epoch)
  expect(ready.config).toMatch(/^server\.1=[^]*\nversion=0$/)
  const acknowledged: WirePacket = { _tag: "ACK", zxid: { epoch, counter: 0 } }
  talk.send(acknowledged)
  await talk.next("UPTODATE")
  talk.send(acknowledged)
  port.with(leader)?.synchronized()
  return { talk, epoch }
}

/** The request to create a session for a client of this server. */
const createSession = (number: bigint): WirePacket => ({
  _tag: "REQUEST",
  body: { sessionId: (BigInt(self) << 56n) + number, cxid: 0, opcode: -10, request: Uint8Array.of(0, 0, 0x75, 0x30), authinfo: null },
})

describe("Apache's leader", () => {
  it("accepts zoocheck's packets as those of a follower and of an observer", async (context) => {
    const apache = apacheFor(context)
    const places = await testServers(newFolder(), [1, 2, self])
    const theirs = [...places.values()].filter(({ id }) => id !== self)
    const servers = theirs.map((place) => kept(place, startApache(apache, place)))
    const leader = await untilAgreed("a leader", servers)
    const quorumPorts = [...places.values()].map(({ quorumPort }) => quorumPort)
    // Apache's leader opens its quorum port some time after the election.
    const port = await openConnections(self, quorumPorts, { connectAttempts: 600 })

    const { talk, epoch } = await join(port, leader, "FOLLOWERINFO", 0)
    talk.send(createSession(1n))
    const { txn } = await talk.next("PROPOSAL")
    expect(format(txn.zxid)).toBe(format({ epoch, counter: 1 } satisfies Zxid))
    // The session and its timeout are in the transaction: TxnHeader, CreateSessionTxn, and a digest.
    expect(Buffer.from(txn.payload.subarray(0, 8)).toString("hex")).toBe("0300000000000001")
    expect(Buffer.from(txn.payload.subarray(28, 36)).toString("hex")).toBe("fffffff600007530")
    talk.send({ _tag: "ACK", zxid: txn.zxid })
    expect(await talk.next("COMMIT")).toEqual({ _tag: "COMMIT", zxid: txn.zxid })
    talk.send({
      _tag: "REVALIDATE",
      zxid: { epoch: -1, counter: 0xffff_ffff },
      body: { sessionId: (BigInt(self) << 56n) + 1n, timeoutMs: 30_000 },
    })
    expect(await talk.next("REVALIDATE")).toMatchObject({ body: { sessionId: (BigInt(self) << 56n) + 1n, valid: true } })

    // As an observer, this server is not part of the quorum. A proposal during the synchronization of the other follower may never be
    // committed, because Apache's leader can miss its early ACK.
    await until("both servers serve", servers, (answers) =>
      [...answers.values()].every((answer) => typeof answer !== "string" && answer.peerEpoch === epoch),
    )
    // Until the leader has applied the transaction, it would send it again before NEWLEADER.
    const metrics = () => fourLetters(places.get(leader)?.clientPort ?? 0, "mntr")
    await expect.poll(metrics, { timeout: 90_000 }).toMatch(/^zk_cnt_write_final_proc_time_ms\t1$/m)
    const observing = await join(port, leader, "OBSERVERINFO", epoch)
    expect(observing.epoch).toBe(epoch)
    observing.talk.send(createSession(2n))
    const informed = await observing.talk.next("INFORM")
    expect(informed.txn.zxid).toEqual({ epoch, counter: 2 })
    expect(port.all("Disconnected")).toEqual([])
  })
})

/** The text of the ensemble, from the file that Apache's server reads. */
const textFor = ({ config: file }: ServerFiles): string => {
  const { config, problems } = parseZooCfg(file, readFileSync(file, "latin1"))
  expect(problems).toEqual([])
  return configurationText(config ?? expect.fail("no settings"))
}

/** Votes for itself in every round until the scope closes. Against servers without history, it wins with the highest id. */
const winElection = async (scope: Scope.Scope, places: readonly ServerFiles[], configuration: string): Promise<void> => {
  const zero: Zxid = { epoch: 0, counter: 0 }
  const port = await Effect.runPromise(
    Scope.provide(
      openElectionPort({
        self,
        members: places.map(({ id, electionPort }) => ({ id, host: "127.0.0.1", electionPort })),
        onNotification: (from, { state, electionEpoch }) => {
          if (state !== "LOOKING") return
          port.send(from, { state, leader: self, zxid: zero, electionEpoch, peerEpoch: 0, version: 2, configuration })
        },
      }).pipe(Effect.provide(nodeLayer)),
      scope,
    ),
  )
}

/** The transaction that creates a session: TxnHeader and CreateSessionTxn. */
const sessionTxn = (zxid: Zxid, sessionId: bigint): Uint8Array => {
  const payload = new Uint8Array(36)
  const view = new DataView(payload.buffer)
  view.setBigInt64(0, sessionId)
  view.setInt32(12, zxid.epoch)
  view.setUint32(16, zxid.counter)
  view.setInt32(28, -10)
  view.setInt32(32, 30_000)
  return payload
}

describe("Apache's follower", () => {
  it("accepts zoocheck's packets as those of a leader, including a snapshot", async (context) => {
    const apache = apacheFor(context)
    const places = [...(await testServers(newFolder(), [1, 2, self])).values()]
    const follower = places[0] ?? expect.fail("no place")
    const config = textFor(follower)
    const scope = Scope.makeUnsafe()
    try {
      await winElection(scope, places, config)
      const port = await openConnections(
        self,
        places.map(({ quorumPort }) => quorumPort),
      )
      port.lead()
      kept(follower, startApache(apache, follower))
      await port.event("Connected")

      const talk = talkOf(port, follower.id, 0)
      const info = await talk.next("FOLLOWERINFO")
      expect(info).toMatchObject({ acceptedEpoch: 0, serverId: follower.id, protocolVersion: 0x1_0000 })
      talk.send({ _tag: "LEADERINFO", epoch: 2, protocolVersion: 0x1_0000 })
      expect(await talk.next("ACKEPOCH")).toEqual({ _tag: "ACKEPOCH", epoch: 0, lastZxid: { epoch: 0, counter: 0 } })

      // A recorded snapshot of an empty ensemble from Apache's leader.
      const recorded = quorumMessages.find(({ isSnapshot }) => isSnapshot) ?? expect.fail("no snapshot")
      talk.send({ _tag: "SNAP", zxid: { epoch: 1, counter: 0 } })
      port.with(follower.id)?.sendSnapshot(cut(recorded.bytes, [1, 2, 300]))
      talk.send({ _tag: "NEWLEADER", epoch: 2, config })
      const established: WirePacket = { _tag: "ACK", zxid: { epoch: 2, counter: 0 } }
      expect(await talk.next("ACK")).toEqual(established)
      talk.send({ _tag: "UPTODATE" })
      expect(await talk.next("ACK")).toEqual(established)

      const zxid: Zxid = { epoch: 2, counter: 1 }
      const sessionId = (BigInt(self) << 56n) + 5n
      talk.send({ _tag: "PROPOSAL", txn: { zxid, payload: sessionTxn(zxid, sessionId) } })
      expect(await talk.next("ACK")).toEqual({ _tag: "ACK", zxid })
      talk.send({ _tag: "COMMIT", zxid })
      expect(port.all("Disconnected")).toEqual([])
      // The session appears among the touched ones once the follower has applied the transaction.
      for (let touched = false; !touched;) {
        talk.send({ _tag: "PING", zxid })
        const answer = await talk.next("PING")
        expect(answer.zxid).toEqual(zxid)
        touched = "body" in answer && answer.body.some((one) => one.sessionId === sessionId && one.timeoutMs === 30_000)
      }
    } finally {
      await Effect.runPromise(Scope.close(scope, Exit.void))
    }
  })
})

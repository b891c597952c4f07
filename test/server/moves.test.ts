/** Servers find each other although their logs end with a change of addresses that has not taken effect. */
import { expect, it } from "vitest"
import { freePorts } from "../../properties/campaigns/processes/real/ports.ts"
import type { ServerId } from "../../src/base/ensemble.ts"
import type { Zxid } from "../../src/base/zxid.ts"
import { membersAtStart, membersStep } from "../../src/protocol/zookeeper/reconfiguration/membership.ts"
import { configurationText } from "../../src/server/config/membership.ts"
import { configurationOf, membershipIn } from "../../src/server/members/members.ts"
import { calledLines } from "../../src/server/members/moves.ts"
import { encodeTxn } from "../../src/store/tree/txn-codec.ts"
import { ensemble, txnOf, writePast } from "./running.ts"

/** The transaction 1.2 moves servers to other ports. Each history has the current epoch, and the number of transactions of epoch 1. */
const afterMove = async (
  moving: readonly ServerId[],
  histories: readonly (readonly [epoch: number, length: number])[],
  more: readonly string[] = [],
  hasClientPorts = false,
) => {
  const servers = await ensemble({ participants: [1, 2, 3], hasClientPorts, lines: ["reconfigEnabled=true", ...more] })
  const ports = [...(await freePorts(2 * moving.length))]
  const { settings } = servers.configs.get(1) ?? expect.fail("server 1 has a configuration")
  const lines = settings.servers.map((line) => {
    const client = servers.configs.get(line.id)?.settings.service.clientPort.plain
    if (client) return { ...line, client: { host: "0.0.0.0", port: client.port } }
    return moving.includes(line.id) ? { ...line, quorumPort: ports.pop()!, electionPort: ports.pop()! } : line
  })
  const data = Buffer.from(configurationText({ ...settings, servers: lines, version: 0x1_0000_0002n }))
  const payloadOf = (zxid: Zxid): Uint8Array =>
    zxid.counter === 2
      ? encodeTxn({
          header: { clientId: 0n, cxid: 0, zxid, time: 0n },
          txn: { _tag: "reconfig", path: "/zookeeper/config", data, version: -1 },
          digest: null,
          rest: new Uint8Array(),
        })
      : txnOf(zxid)
  for (const [at, [epoch, length]] of histories.entries()) {
    const zxids = Array.from({ length }, (_, before) => ({ epoch: 1, counter: before + 1 }))
    await writePast(servers.configs.get(at + 1)!.settings.dataDir, { currentEpoch: epoch, acceptedEpoch: epoch, zxids, payloadOf })
  }
  return servers
}

it.each([
  {
    name: "it has logged its own move",
    moving: [2],
    histories: [
      [1, 2],
      [1, 3],
    ],
  },
  {
    name: "both have logged that both move",
    moving: [1, 2],
    histories: [
      [1, 2],
      [1, 3],
    ],
  },
  {
    name: "only its follower has logged its move, which is lost",
    moving: [2],
    histories: [
      [1, 2],
      [2, 1],
    ],
  },
] as const)("server 2 leads at its old addresses if $name", async ({ moving, histories }) => {
  const servers = await afterMove(moving, histories)
  await Promise.all([servers.start(1), servers.start(2)])
  const follower = () => servers.running.get(1)?.state().zab
  await servers.until(() => follower()?.phase === "BROADCAST")
  expect(follower()).toMatchObject({ role: "FOLLOWING", leader: 2 })
})

it("a server whose log has a lost move of the leader finds it, although the leader calls nobody", async () => {
  const servers = await afterMove(
    [3],
    [
      [1, 2],
      [2, 1],
      [2, 1],
    ],
    ["keepConnections=false"],
  )
  await Promise.all([servers.start(2), servers.start(3)])
  await servers.untilFollowing(3)
  const late = await servers.start(1)
  await servers.until(() => late.state().zab.phase === "BROADCAST")
  expect(late.state().zab).toMatchObject({ role: "FOLLOWING", leader: 3 })
})

it("a server keeps its clientPortAddress if a reconfiguration lists its client port without a host", async () => {
  const history = [1, 2] as const
  const servers = await afterMove([], [history, history], [], true)
  await Promise.all([servers.start(1), servers.start(2)])
  // These servers have no zoo.cfg, so an attempt to replace its lines would fail.
  const outcome = () => servers.lines(1).find((line) => /so it keeps its own|cannot write the new members/.test(line))
  await servers.until(() => outcome() !== undefined)
  expect(outcome()).toContain("send reconfig -add with 127.0.0.1 before the client port")
})

it("a server does not listen in advance at an address that another member has had", () => {
  const configuration = (one: string, two: string, version: string) =>
    configurationOf(membershipIn(`server.1=${one}\nserver.2=${two}\nversion=${version}`) ?? expect.fail("valid lines"))
  const known = membersAtStart({ id: 1, role: "participant" }, configuration("a:1:2", "a:3:4", "0"), undefined)
  const portsAfter = (one: string) =>
    calledLines(membersStep(known, { _tag: "DiskTaskGiven", task: "Append", configuration: configuration(one, "a:5:6", "100000002") })).map(
      ({ electionPort }) => electionPort,
    )
  expect(portsAfter("a:7:8")).toContain(8)
  expect(portsAfter("a:3:4")).toEqual([])
})

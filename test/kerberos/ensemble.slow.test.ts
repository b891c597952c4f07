/** Servers log in to each other with Kerberos. */
import { once } from "node:events"
import { connect as connectSocket } from "node:net"
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest"
import { connect } from "../../src/client/index.ts"
import { initiatorOf } from "../../src/platform/kerberos/kerberos.ts"
import { nodeNetwork } from "../../src/platform/network.ts"
import { logIn } from "../../src/server/peer-security/login.ts"
import { nodeSystem } from "../../src/server/system/system.ts"
import { encodeHandshake } from "../../src/wire/handshake.ts"
import { ensembleOf } from "../apache/ensemble.ts"
import {
  type Kdc,
  linesOf,
  otherRealm,
  realm,
  securedEnsemble,
  skipsKerberos,
  startKdc,
} from "../../properties/campaigns/processes/tools/kdc.ts"
import { loginOf, untilLogged } from "./servers.ts"
import { needs } from "../needs.ts"

describe("an ensemble with Kerberos", needs("kerberos", !skipsKerberos()), () => {
  let kdc: Kdc
  let options: { readonly more: readonly string[]; readonly properties: readonly string[] }
  beforeAll(async () => {
    kdc = await startKdc()
    kdc.add("alice")
    const { settings, properties } = securedEnsemble(kdc)
    options = { more: linesOf(settings), properties: linesOf(properties) }
  })
  afterAll(() => kdc?.stop())

  it("has leaders and followers of both implementations, and needs no KDC while its tickets last", async (context) => {
    const ensemble = await ensembleOf(context, { 1: "zoocheck", 2: "Apache", 3: "zoocheck" }, { ...options, first: [1, 2] })
    const write = async (id: number, path: string): Promise<void> => {
      await using client = await connect(`localhost:${ensemble.place(id).clientPort}`, { sasl: loginOf(kdc, "alice") })
      await client.create(path, "")
    }
    expect(await ensemble.untilServing("zoocheck follows Apache")).toBe(2)
    await write(1, "/a")
    ensemble.start(3)
    await ensemble.untilSame("all have the node")

    const resume = kdc.silence()
    onTestFinished(resume)
    await ensemble.kill(2)
    expect(await ensemble.untilServing("zoocheck leads without a KDC")).toBe(3)
    await write(1, "/b")
    resume()
    ensemble.start(2)
    expect(await ensemble.untilServing("Apache follows zoocheck")).toBe(3)
    await write(2, "/c")
  })

  it("admits only the principals of its servers, on both ports", async (context) => {
    const ensemble = await ensembleOf(context, { 1: "zoocheck", 2: "zoocheck" }, { ...options, first: [1] })
    const server = ensemble.process(1)
    await untilLogged(server, "clients are served")
    const { electionPort, quorumPort } = ensemble.place(1)
    const failureAt = async (port: number, principal: string): Promise<string | null> => {
      const socket = connectSocket(port, "127.0.0.1")
      onTestFinished(() => void socket.destroy())
      await once(socket, "connect")
      if (port === electionPort) socket.write(encodeHandshake({ layout: "V1", sid: 2, addresses: [{ host: "127.0.0.1", port: 1 }] }))
      const begin = initiatorOf(
        { principal, keytab: kdc.keytabOf(principal) },
        { pattern: "zkquorum/_HOST", realm, canonicalizes: false },
        kdc.config,
        nodeNetwork,
      )
      return new Promise((resolve) => logIn(socket, begin("127.0.0.1"), 120_000, resolve, nodeSystem))
    }
    const other = `is not the principal of a server; give its section QuorumLearner a principal like zkquorum/HOST@${realm} or learner/HOST@${realm}`
    const strangers = {
      [`learner/elsewhere@${realm}`]: "is in no server.N line, which have 127.0.0.1",
      [`hbase/127.0.0.1@${realm}`]: other,
      [`learner/127.0.0.1@${otherRealm}`]: other,
      [`learner@${realm}`]: other,
    }
    for (const [principal, why] of Object.entries(strangers)) {
      kdc.add(principal)
      for (const port of [electionPort, quorumPort]) expect(await failureAt(port, principal)).toContain("refuses the Kerberos ticket")
      await untilLogged(server, `${principal} ${why}`)
    }
    expect(await failureAt(electionPort, "learner/127.0.0.1")).toBeNull()
  })
})

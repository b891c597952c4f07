// `zoocheck audit answers` compares a server with a new one of zoocheck.
import { connect as connectSocket } from "node:net"
import { afterAll, beforeAll, expect, it } from "vitest"
import { runAnswers } from "../../src/cli/audit/answers.ts"
import { connect } from "../../src/client/connect.ts"
import { errorCode } from "../../src/request/error-code.ts"
import { opCode } from "../../src/request/request.ts"
import { standalone, type TestEnsemble } from "../../src/testing/index.ts"
import { closeProxies, lacking, listen } from "./live/lacking-proxy.ts"

let server: TestEnsemble
beforeAll(async () => {
  server = await standalone({ config: { extendedTypesEnabled: true } })
})
afterAll(async () => {
  closeProxies()
  await server.stop()
})

const compare = async (target: string) => {
  let text = ""
  const code = await runAnswers(
    { target, json: true },
    async (some) => void (text += some),
    (some) => void (text += some),
  )
  return { code, text }
}

it("finds no difference between two servers of zoocheck, and leaves no nodes", async () => {
  const { code, text } = await compare(server.connectString)
  const { rows } = JSON.parse(text) as { readonly rows: readonly { readonly verdict: string }[] }
  expect(rows.filter(({ verdict }) => verdict !== "supported")).toEqual([])
  expect([code, rows.length]).toEqual([0, expect.any(Number)])
  await using client = await connect(server.connectString)
  expect((await client.getChildren("/")).children).toEqual(["zookeeper"])
})

it("names a missing request", async () => {
  const { code, text } = await compare(await lacking(server.connectString, [opCode.getEphemerals], errorCode.unimplemented))
  const { rows } = JSON.parse(text) as { readonly rows: readonly { readonly name: string; readonly verdict: string }[] }
  expect(rows.flatMap(({ name, verdict }) => (verdict === "missing" ? [name] : []))).toEqual(["getEphemerals"])
  expect(code).toBe(1)
})

/** A proxy for a server that replies to pings with the zxid -1, like zetcd. */
const withoutPingZxid = (target: string): Promise<string> =>
  listen((socket) => {
    const [host = "", port] = target.split(":")
    const onward = connectSocket({ host, port: Number(port) }).on("error", () => undefined)
    socket.pipe(onward)
    onward.on("close", () => socket.destroy())
    let pending = Buffer.alloc(0)
    onward.on("data", (piece) => {
      pending = Buffer.concat([pending, piece])
      while (pending.length >= 4 && pending.length >= 4 + pending.readInt32BE(0)) {
        const frame = pending.subarray(0, 4 + pending.readInt32BE(0))
        pending = pending.subarray(frame.length)
        if (frame.length === 20 && frame.readInt32BE(4) === -2) frame.fill(0xff, 8, 16)
        socket.write(frame)
      }
    })
  })

it("reports unusual replies to pings once, so that they hide no other difference", async () => {
  const { text } = await compare(await withoutPingZxid(server.connectString))
  const { rows } = JSON.parse(text) as { readonly rows: readonly { readonly name: string; readonly verdict: string }[] }
  expect(rows.flatMap(({ name, verdict }) => (verdict === "supported" ? [] : [name]))).toEqual(["ping"])
})

it("refuses an invalid address", async () => {
  expect(await compare("nowhere")).toEqual({ code: 2, text: expect.stringContaining("name one server") })
})

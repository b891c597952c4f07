/** Recorded streams with local sessions, read-only servers, SASL and reconfiguration get the recorded replies. */
import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { errorCode } from "../../src/request/error-code.ts"
import { challengeOf, verifyResponse } from "../../src/platform/digest-md5.ts"
import { passwordOf } from "../../src/service/registry/password.ts"
import { emptyTree, setConfiguration, type Tree } from "../../src/store/tree/tree.ts"
import { type Alone, alone, settings, type Talk } from "./alone.ts"

type Frame = { readonly dir: "C>S" | "S>C"; readonly len: number; readonly hex: string }
type Exchange = { readonly said: string; readonly answers: readonly string[] }

/** The recorded requests of a client, each with the replies before the next request. */
const recorded = (name: string): readonly Exchange[] => {
  const file = new URL(`../golden/client-streams/${name}.json`, import.meta.url)
  const frames = JSON.parse(readFileSync(file, "utf8")) as readonly Frame[]
  return frames.flatMap(({ dir, hex }, index) => {
    if (dir === "S>C") return []
    const rest = frames.slice(index + 1)
    const next = rest.findIndex((frame) => frame.dir === "C>S")
    return [{ said: hex, answers: rest.slice(0, next === -1 ? rest.length : next).map((frame) => frame.hex) }]
  })
}

const bytesOf = (hex: string): Uint8Array => Uint8Array.from(Buffer.from(hex, "hex"))
const hexOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString("hex")

/** The tree of an ensemble that has established its first epoch. */
const treeOfEpoch = (epoch: number): Tree => {
  const tree = emptyTree()
  tree.zxidHigh = epoch
  return tree
}

const connectRequestBytes = 49
const sessionAt = 24

/**
 * Sends up to `most` recorded requests, and returns the replies. Session ids and passwords are replaced by those of the recording, and times are removed.
 */
const replayed = (server: Alone, exchanges: readonly Exchange[]): readonly Exchange[] => {
  let talk: Talk = server.connect()
  const ours = new Map<string, string>()
  const translated = (hex: string, to: "ours" | "recorded"): string =>
    [...ours].reduce((text, [theirs, own]) => (to === "ours" ? text.replaceAll(theirs, own) : text.replaceAll(own, theirs)), hex)
  return exchanges.map(({ said, answers }) => {
    const connects = said.length === 2 * connectRequestBytes && said.startsWith("0000002d00000000")
    if (connects) talk = server.connect()
    talk.say(bytesOf(translated(said, "ours")))
    const heard = talk.heard().map(hexOf)
    const [begun, own] = [answers[0], heard[0]].map((hex) => hex?.slice(sessionAt, sessionAt + 16))
    if (connects && begun !== undefined && own !== undefined) {
      ours.set(begun, own)
      ours.set(hexOf(passwordOf(BigInt(`0x${begun}`))), hexOf(passwordOf(BigInt(`0x${own}`))))
    }
    return { said, answers: heard.map((hex) => translated(hex, "recorded")) }
  })
}

const withoutTimes = (exchanges: readonly Exchange[]): readonly Exchange[] =>
  exchanges.map(({ said, answers }) => ({ said, answers: answers.map((hex) => hex.replaceAll(/000001a2053[0-9a-f]{5}/g, "time")) }))

const wallClockMs = 0x1a205300000
/** Times that cannot occur in session ids of server 1. */
const serverId = 2

it("a local session is upgraded to create ephemeral nodes, and a server without a quorum accepts only read-only clients", () => {
  const exchanges = recorded("readonly-and-local-session")
  const server = alone({ settings: { serverId, localSessions: true, localSessionsUpgrade: true }, tree: treeOfEpoch(1), wallClockMs })
  const lost = exchanges.findIndex(({ said }, index) => index > 0 && said.length === 2 * connectRequestBytes)
  expect(withoutTimes(replayed(server, exchanges.slice(0, lost)))).toEqual(withoutTimes(exchanges.slice(0, lost)))
  server.service.stop()
  server.service.serve("read-only", 1)
  expect(withoutTimes(replayed(server, exchanges.slice(lost)))).toEqual(withoutTimes(exchanges.slice(lost)))
})

it("Apache's client authenticates by SASL", () => {
  const exchanges = recorded("sasl-digest-md5")
  const nonce = /nonce="([^"]*)"/.exec(Buffer.from(exchanges[1]?.answers[0] ?? "", "hex").toString("latin1"))?.[1] ?? ""
  const exchange = {
    answer: (token: Uint8Array) => {
      if (token.length === 0) return { token: challengeOf(nonce), identities: [] }
      const judged = verifyResponse(token, nonce, new Map([["bob", "bobsecret"]]))
      return judged === undefined ? "refused" : { token: judged.proof, identities: [{ scheme: "sasl", id: judged.user }] }
    },
  }
  const server = alone({
    settings: { serverId, prepare: { ...settings.prepare, schemes: ["ip", "sasl"] } },
    authentication: { authenticate: () => undefined, sasl: () => exchange },
    wallClockMs,
  })
  expect(withoutTimes(replayed(server, exchanges))).toEqual(withoutTimes(exchanges))
})

it("the configuration can be read, and a disabled reconfiguration is refused", () => {
  const exchanges = recorded("reconfig-client")
  const asks = exchanges.findIndex(({ said }) => said.slice(16, 24) === "00000010")
  const data = Buffer.from(exchanges[2]?.answers[0] ?? "", "hex")
  const text = data.subarray(24, 24 + data.readInt32BE(20))
  const tree = treeOfEpoch(1)
  setConfiguration(tree, text, { epoch: 1, counter: 0 }, BigInt(wallClockMs))
  const server = alone({
    tree,
    wallClockMs,
    authentication: { authenticate: () => [{ scheme: "super", id: "" }], sasl: undefined },
  })
  expect(withoutTimes(replayed(server, exchanges.slice(0, asks)))).toEqual(withoutTimes(exchanges.slice(0, asks)))
  const [refused] = replayed(server, [exchanges[0] as Exchange, exchanges[asks] as Exchange]).slice(1)
  expect(Buffer.from(refused?.answers[0] ?? "", "hex").readInt32BE(16)).toBe(errorCode.reconfigDisabled)
})

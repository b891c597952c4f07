/** Logins whose answers come later, as with Kerberos. */
import { expect, it } from "vitest"
import { errorCode } from "../../src/request/error-code.ts"
import type { SaslAnswer } from "../../src/service/dependencies.ts"
import { openAcl } from "../../src/store/tree/acl.ts"
import { alone, type AloneOptions } from "./alone.ts"
import { answered, asking, begun, connecting } from "./talking.ts"

const token = asking(7, { _tag: "sasl", token: Uint8Array.of(1) })
const bob: SaslAnswer = { token: null, identities: [{ scheme: "sasl", id: "bob" }] }

const open = (options: AloneOptions = {}) => {
  const waiting: ((answer: SaslAnswer) => void)[] = []
  const sasl = () => ({ answer: () => (done: (answer: SaslAnswer) => void) => void waiting.push(done) })
  const server = alone({ ...options, authentication: { authenticate: () => undefined, sasl } })
  const client = server.connect()
  client.say(connecting())
  server.flush()
  begun(client)
  return { server, client, answer: (answer: SaslAnswer) => waiting.shift()?.(answer) }
}

it("a connection is not read until its token is checked, even if the server's backlog ends meanwhile", () => {
  const { server, client, answer } = open({ holds: true, admission: { outstandingMax: 0 } })
  client.say(asking(1, { _tag: "create", path: "/a", data: null, acl: openAcl, flags: 0, ttl: -1n }))
  client.say(token)
  server.flush()
  expect(answered(client)).toMatchObject([{ xid: 1 }])
  expect(client.isPaused()).toBe(true)
  answer(bob)
  expect(answered(client)).toMatchObject([{ xid: 7, err: errorCode.ok }])
  expect(client.isPaused()).toBe(false)
})

it("a refusal has an error code, and an interruption only closes the connection", () => {
  for (const [later, replies, reason] of [
    ["wrong", [{ err: errorCode.authFailed }], "auth_failed"],
    [{ interrupted: "busy" }, [], "login_interrupted"],
  ] as const) {
    const { client, answer } = open()
    client.say(token)
    answer(later)
    expect(answered(client)).toMatchObject(replies)
    expect(client.closed()).toBe(reason)
  }
})

it("an answer after the end of the connection has no effect", () => {
  const { client, answer } = open()
  client.say(token)
  client.leave()
  answer(bob)
  expect(client.heard()).toEqual([])
})

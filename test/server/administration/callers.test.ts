/** The AdminServer gives its callers no more than the client port would. */
import { describe, expect, it } from "vitest"
import { callersOf } from "../../../src/server/administration/callers.ts"
import type { HttpRequest } from "../../../src/server/administration/http-port.ts"
import { digestOf } from "../../../src/server/client-port/authentication.ts"
import { type Acl, openAcl, readOnlyAcl } from "../../../src/store/tree/acl.ts"
import { applyBytes } from "../../../src/store/tree/apply.ts"
import { encodeTxn } from "../../../src/store/tree/txn-codec.ts"
import { standIn } from "./stand-in.ts"

const user = (name: string, perms = 31): Acl => ({ perms, scheme: "digest", id: digestOf(`${name}:secret`, "sha1") })
const superDigest = `DigestAuthenticationProvider.superDigest=${user("super").id}`

type Setting = {
  readonly root?: readonly Acl[]
  readonly node?: readonly Acl[]
  readonly lines?: readonly string[]
  readonly isSecure?: true
}

const callersWith = ({ root = openAcl, node = openAcl, lines = [], isSecure }: Setting) => {
  const status = standIn({ lines: [superDigest, "4lw.commands.whitelist=wchp", ...lines] })
  for (const [index, [path, acl]] of Object.entries({ "/": root, "/q": node }).entries()) {
    const header = { clientId: 0n, cxid: 0, zxid: { epoch: 1, counter: index + 1 }, time: 0n }
    applyBytes(
      status.replica().tree,
      encodeTxn({ header, txn: { _tag: "setACL", path, acl, version: 1 }, digest: null, rest: new Uint8Array() }),
    )
  }
  const { settings } = status.config
  const { clientPort } = settings.service
  const service = { ...settings.service, clientPort: isSecure ? { ...clientPort, plain: null, secure: clientPort.plain } : clientPort }
  return callersOf({ ...status, config: { ...status.config, settings: { ...settings, service } } as typeof status.config })
}

const from = (name: string, address = "192.0.2.1"): HttpRequest => ({
  method: "GET",
  authorization: `digest ${name}:secret`,
  address,
  certificate: undefined,
  body: [],
})

const needsLogin = ["enforce.auth.enabled=true", "enforce.auth.schemes=x509"]

describe("backups", () => {
  const both = ["snapshot", "restore"] as const
  it.each<[string, Setting, string, readonly string[]]>([
    ["anybody, in an open tree", {}, "bob", both],
    ["a stranger, if one node is protected", { node: [user("app")] }, "bob", []],
    ["the owner of all protected nodes", { node: [user("app")] }, "app", both],
    ["the superuser", { root: [user("ops")], node: [user("app")], lines: needsLogin, isSecure: true }, "super", both],
    ["a user whom the root names", { root: [user("ops"), ...readOnlyAcl], node: [user("app")] }, "ops", both],
    ["a named user without the required login", { root: [user("ops")], lines: needsLogin }, "ops", []],
    ["a named user without the required certificate", { root: [user("ops")], isSecure: true }, "ops", []],
    ["a user whom an open root names", { root: [user("ops"), ...openAcl], node: [user("app")] }, "ops", []],
    ["a user whom an open root names as a reader", { root: [user("ops", 1), ...openAcl], node: [user("app")] }, "ops", []],
    ["a stranger, if a node has the same list as the members", { node: readOnlyAcl }, "bob", ["snapshot"]],
    ["a reader, from whom the client port hides a password hash", { node: [user("app"), ...readOnlyAcl] }, "bob", []],
    ["a stranger, if clients must log in", { lines: needsLogin }, "bob", []],
    ["a user with the required login", { lines: ["enforce.auth.enabled=true", "enforce.auth.schemes=digest"] }, "bob", both],
    ["a stranger, if clients need a certificate", { isSecure: true }, "bob", []],
    ["anybody, if ACLs are skipped", { node: [user("app")], lines: ["skipACL=yes"] }, "bob", both],
    ["a stranger, if ACLs are skipped and clients must log in", { lines: ["skipACL=yes", ...needsLogin] }, "bob", []],
  ])("for %s", (_, setting, name, allowed) => {
    const { backupRefusal } = callersWith(setting)
    // Other users of the machine are strangers too.
    expect(both.filter((command) => backupRefusal(command, from(name, "127.0.0.1")) === undefined)).toEqual(allowed)
  })
})

it.each<[string, string, HttpRequest, boolean]>([
  ["a remote stranger", "dump", from("bob"), false],
  ["a stranger behind the proxy of a service mesh", "dump", from("bob", "127.0.0.6"), false],
  ["a remote stranger, with the word in the whitelist", "wchp", from("bob"), true],
  ["a local caller", "dump", from("bob", "127.0.0.1"), true],
  ["a local caller with IPv6", "dump", from("bob", "0:0:0:0:0:0:0:1"), true],
  ["the superuser", "dump", from("super"), true],
  ["a user whom the root names", "dump", from("ops"), true],
])("a guarded command for %s", (_, word, request, isAllowed) => {
  expect(callersWith({ root: [user("ops"), ...readOnlyAcl] }).wordRefusal(word, request) === undefined).toBe(isAllowed)
})

it("a client port on a loopback address admits no remote caller but an operator", () => {
  const { backupRefusal } = callersWith({ lines: ["clientPortAddress=127.0.0.1"] })
  const refusals = [from("bob"), from("bob", "127.0.0.1"), from("super")].map((request) => backupRefusal("snapshot", request))
  expect(refusals).toEqual([expect.stringContaining("clients must be on the server's machine"), undefined, undefined])
})

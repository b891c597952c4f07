/** Keys, certificates and revocation lists that change while the server runs. */
import { execFileSync } from "node:child_process"
import { X509Certificate } from "node:crypto"
import { closeSync, openSync, readFileSync, renameSync, writeFileSync } from "node:fs"
import { readFile } from "node:fs/promises"
import { join } from "node:path"
import { connect, type ConnectionOptions } from "node:tls"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Scope from "effect/Scope"
import { afterEach, expect, it } from "vitest"
import { nodeSystem } from "../../../src/server/system/system.ts"
import { openRenewals } from "../../../src/server/tls/renewal.ts"
import { revocationCheckOf } from "../../../src/server/tls/revocation.ts"
import { readTls } from "../../../src/server/tls/security.ts"
import { defaultServiceSettings } from "../../../src/server/config/service-settings.ts"
import { nodeLayer } from "../../../src/server/system/services.ts"
import { journal } from "../election-port/journal.ts"
import { newAuthority } from "./authority.ts"
import { type Caller, callerOver, framed, openPort } from "./harness.ts"

const scopes: Scope.Closeable[] = []
afterEach(async () => {
  for (const scope of scopes.splice(0)) await Effect.runPromise(Scope.close(scope, Exit.void))
})

it("a revoked certificate and a new key of the server count for new connections, and open connections continue", async (context) => {
  const authority = newAuthority(context, "ec")
  const file = (path: string) => ({ path, format: "PEM", password: "" }) as const
  const [server, alice, eve] = ["server", "alice", "eve"].map((name) => authority.issue(name)) as [string, string, string]
  const trusted = authority.trust()
  const settings = { ...defaultServiceSettings(2000).tls, keys: file(server), trusted: file(trusted), checksLists: true, renews: true }
  const scope = Scope.makeUnsafe()
  scopes.push(scope)
  const log = journal<string>()
  const renewals = await Effect.runPromise(
    Scope.provide(openRenewals(settings, "ssl.", (level, text) => log.add(`${level} ${text}`), 10).pipe(Effect.provide(nodeLayer)), scope),
  )
  const tls = await Effect.runPromise(readTls(settings).pipe(Effect.provide(nodeLayer)))
  const port = await openPort({
    answer: (line, frame) => line.send(framed(frame)),
    settings: { plain: null, secure: { host: "127.0.0.1", port: 0 } },
    security: { tls, renewals, checkRevocation: revocationCheckOf(settings, tls, renewals, nodeSystem), settings, identify: () => [] },
  })
  const options = (pem: string): ConnectionOptions => {
    const own = readFileSync(pem, "utf8")
    return { ...port.secure, ca: readFileSync(trusted, "utf8"), cert: own, key: own, servername: "localhost" }
  }
  const call = (pem: string): Caller => callerOver(connect(options(pem)))
  const ask = async (caller: Caller): Promise<unknown> => {
    caller.send(framed(Uint8Array.of(7)))
    return caller.frame()
  }
  const [ofAlice, ofEve] = [call(alice), call(eve)]
  expect([await ask(ofAlice), await ask(ofEve)]).toEqual([Uint8Array.of(7), Uint8Array.of(7)])

  authority.revoke("eve")
  authority.trust()
  await log.until((lines) => lines.some((line) => line.startsWith("INFO new connections use")))
  await call(eve).rest()
  await port.refusals.until((all) => all.length === 1)
  expect(port.refusals.entries).toEqual([{ reason: "certificate", why: "the certificate is revoked" }])

  writeFileSync(server, readFileSync(authority.issue("renewed"), "utf8"))
  await log.until((lines) => lines.length === 2)
  const socket = connect(options(alice))
  const renewed = callerOver(socket)
  const answers = [await ask(ofAlice), await ask(ofEve), await ask(renewed)]
  expect(answers).toEqual([Uint8Array.of(7), Uint8Array.of(7), Uint8Array.of(7)])
  expect(socket.getPeerX509Certificate()?.subject).toBe("CN=renewed")

  const ofLaterPort: string[] = []
  renewals?.(({ cert }) => ofLaterPort.push(new X509Certificate(String(cert)).subject))
  expect(ofLaterPort).toEqual(["CN=renewed"])

  writeFileSync(server, "no key")
  await log.until((lines) => lines.length === 3)
  expect(log.entries[2]).toMatch(/^WARN the former keys and certificates remain in use: ssl.keyStore.location: /)
  expect(await ask(call(alice))).toEqual(Uint8Array.of(7))
})

it("a file that hangs stops neither the main thread nor other reads, and the log names it", async (context) => {
  const authority = newAuthority(context, "ec")
  const file = (path: string) => ({ path, format: "PEM", password: "" }) as const
  const scope = Scope.makeUnsafe()
  scopes.push(scope)
  const lines = journal<string>()
  const log = (level: string, text: string): void => lines.add(`${level} ${text}`)
  // More files than Node.js has threads. A named pipe hangs until somebody writes to it.
  const paths = ["a", "b", "c", "d", "e"].map((name) => authority.issue(name))
  const content = readFileSync(paths[0] ?? "")
  for (const path of paths) {
    const settings = { ...defaultServiceSettings(2000).tls, keys: file(path), renews: true }
    await Effect.runPromise(Scope.provide(openRenewals(settings, "ssl.", log, 100).pipe(Effect.provide(nodeLayer)), scope))
  }
  for (const path of paths) {
    execFileSync("mkfifo", [`${path}.pipe`])
    renameSync(`${path}.pipe`, path)
  }
  await lines.until((all) => all.length === paths.length)
  expect(lines.entries.toSorted()).toEqual(
    paths.map((path) => `WARN the former keys and certificates remain in use while a volume hangs: ${path}`),
  )
  expect(await readFile(join(authority.folder, "serial"), "utf8")).toBe("1005\n")

  for (const path of paths) {
    // Ends the read that waits, if it is that of this file.
    const pipe = openSync(path, "r+")
    writeFileSync(`${path}.new`, content)
    renameSync(`${path}.new`, path)
    closeSync(pipe)
  }
  await lines.until((all) => all.filter((line) => line.startsWith("INFO new connections use")).length === paths.length)
})

it("an issuing authority without its root is also trusted after a renewal", async (context) => {
  const authority = newAuthority(context, "ec")
  const issuing = authority.issue("issuing", ["basicConstraints=critical,CA:TRUE"])
  const own = readFileSync(authority.issueFor("alice", "DNS:localhost", "-cert", issuing, "-keyfile", issuing))
  const file = (path: string) => ({ path, format: "PEM", password: "" }) as const
  const settings = { ...defaultServiceSettings(2000).tls, keys: file(authority.issue("server")), trusted: file(issuing) }
  const tls = await Effect.runPromise(readTls(settings).pipe(Effect.provide(nodeLayer)))
  const port = await openPort({
    answer: (line, frame) => line.send(framed(frame)),
    settings: { plain: null, secure: { host: "127.0.0.1", port: 0 } },
    security: { tls: { ...tls, ca: [] }, renewals: (listener) => listener(tls), settings, identify: () => [] },
  })
  const caller = callerOver(connect({ ...port.secure, cert: own, key: own, rejectUnauthorized: false }))
  caller.send(framed(Uint8Array.of(7)))
  expect(await caller.frame()).toEqual(Uint8Array.of(7))
})

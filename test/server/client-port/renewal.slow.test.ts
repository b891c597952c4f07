/** Keys, certificates and revocation lists that change while the server runs. */
import { execFileSync } from "node:child_process"
import { X509Certificate } from "node:crypto"
import { closeSync, openSync, readFileSync, renameSync, writeFileSync } from "node:fs"
import { readFile } from "node:fs/promises"
import { join } from "node:path"
import { connect, type ConnectionOptions } from "node:tls"
import * as Effect from "effect/Effect"
import { expect, it } from "@effect/vitest"
import { nodeSystem } from "../../../src/server/system/system.ts"
import { openRenewals } from "../../../src/server/tls/renewal.ts"
import { revocationCheckOf } from "../../../src/server/tls/revocation.ts"
import { readTls } from "../../../src/server/tls/security.ts"
import { defaultServiceSettings } from "../../../src/server/config/service-settings.ts"
import { nodeLayer } from "../../../src/server/system/services.ts"
import { journal } from "../election-port/journal.ts"
import { newAuthority } from "./authority.ts"
import { type Caller, callerOver, framed, openPort } from "./harness.ts"

it.live("a revoked certificate and a new key of the server count for new connections, and open connections continue", (context) =>
  Effect.gen(function* () {
    const authority = newAuthority(context, "ec")
    const file = (path: string) => ({ path, format: "PEM", password: "" }) as const
    const [server, alice, eve] = ["server", "alice", "eve"].map((name) => authority.issue(name)) as [string, string, string]
    const trusted = authority.trust()
    const settings = { ...defaultServiceSettings(2000).tls, keys: file(server), trusted: file(trusted), checksLists: true, renews: true }
    const log = journal<string>()
    const renewals = yield* openRenewals(settings, "ssl.", (level, text) => log.add(`${level} ${text}`), 10).pipe(Effect.provide(nodeLayer))
    const tls = yield* readTls(settings).pipe(Effect.provide(nodeLayer))
    const port = yield* Effect.promise(() =>
      openPort({
        answer: (line, frame) => line.send(framed(frame)),
        settings: { plain: null, secure: { host: "127.0.0.1", port: 0 } },
        security: { tls, renewals, checkRevocation: revocationCheckOf(settings, tls, renewals, nodeSystem), settings, identify: () => [] },
      }),
    )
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
    expect([yield* Effect.promise(() => ask(ofAlice)), yield* Effect.promise(() => ask(ofEve))]).toEqual([
      Uint8Array.of(7),
      Uint8Array.of(7),
    ])

    authority.revoke("eve")
    authority.trust()
    yield* Effect.promise(() => log.until((lines) => lines.some((line) => line.startsWith("INFO new connections use"))))
    yield* Effect.promise(() => call(eve).rest())
    yield* Effect.promise(() => port.refusals.until((all) => all.length === 1))
    expect(port.refusals.entries).toEqual([{ reason: "certificate", why: "the certificate is revoked" }])

    writeFileSync(server, readFileSync(authority.issue("renewed"), "utf8"))
    yield* Effect.promise(() => log.until((lines) => lines.length === 2))
    const socket = connect(options(alice))
    const renewed = callerOver(socket)
    const answers = [
      yield* Effect.promise(() => ask(ofAlice)),
      yield* Effect.promise(() => ask(ofEve)),
      yield* Effect.promise(() => ask(renewed)),
    ]
    expect(answers).toEqual([Uint8Array.of(7), Uint8Array.of(7), Uint8Array.of(7)])
    expect(socket.getPeerX509Certificate()?.subject).toBe("CN=renewed")

    const ofLaterPort: string[] = []
    renewals?.(({ cert }) => ofLaterPort.push(new X509Certificate(String(cert)).subject))
    expect(ofLaterPort).toEqual(["CN=renewed"])

    writeFileSync(server, "no key")
    yield* Effect.promise(() => log.until((lines) => lines.length === 3))
    expect(log.entries[2]).toMatch(/^WARN the former keys and certificates remain in use: ssl.keyStore.location: /)
    expect(yield* Effect.promise(() => ask(call(alice)))).toEqual(Uint8Array.of(7))
  }),
)

it.live("a file that hangs stops neither the main thread nor other reads, and the log names it", (context) =>
  Effect.gen(function* () {
    const authority = newAuthority(context, "ec")
    const file = (path: string) => ({ path, format: "PEM", password: "" }) as const
    const lines = journal<string>()
    const log = (level: string, text: string): void => lines.add(`${level} ${text}`)
    // More files than Node.js has threads. A named pipe hangs until somebody writes to it.
    const paths = ["a", "b", "c", "d", "e"].map((name) => authority.issue(name))
    const content = readFileSync(paths[0] ?? "")
    for (const path of paths) {
      const settings = { ...defaultServiceSettings(2000).tls, keys: file(path), renews: true }
      yield* openRenewals(settings, "ssl.", log, 100).pipe(Effect.provide(nodeLayer))
    }
    for (const path of paths) {
      execFileSync("mkfifo", [`${path}.pipe`])
      renameSync(`${path}.pipe`, path)
    }
    yield* Effect.promise(() => lines.until((all) => all.length === paths.length))
    expect(lines.entries.toSorted()).toEqual(
      paths.map((path) => `WARN the former keys and certificates remain in use while a volume hangs: ${path}`),
    )
    expect(yield* Effect.promise(() => readFile(join(authority.folder, "serial"), "utf8"))).toBe("1005\n")

    for (const path of paths) {
      // Ends the read that waits, if it is that of this file.
      const pipe = openSync(path, "r+")
      writeFileSync(`${path}.new`, content)
      renameSync(`${path}.new`, path)
      closeSync(pipe)
    }
    yield* Effect.promise(() =>
      lines.until((all) => all.filter((line) => line.startsWith("INFO new connections use")).length === paths.length),
    )
  }),
)

it.live("an issuing authority without its root is also trusted after a renewal", (context) =>
  Effect.gen(function* () {
    const authority = newAuthority(context, "ec")
    const issuing = authority.issue("issuing", ["basicConstraints=critical,CA:TRUE"])
    const own = readFileSync(authority.issueFor("alice", "DNS:localhost", "-cert", issuing, "-keyfile", issuing))
    const file = (path: string) => ({ path, format: "PEM", password: "" }) as const
    const settings = { ...defaultServiceSettings(2000).tls, keys: file(authority.issue("server")), trusted: file(issuing) }
    const tls = yield* readTls(settings).pipe(Effect.provide(nodeLayer))
    const port = yield* Effect.promise(() =>
      openPort({
        answer: (line, frame) => line.send(framed(frame)),
        settings: { plain: null, secure: { host: "127.0.0.1", port: 0 } },
        security: { tls: { ...tls, ca: [] }, renewals: (listener) => listener(tls), settings, identify: () => [] },
      }),
    )
    const caller = callerOver(connect({ ...port.secure, cert: own, key: own, rejectUnauthorized: false }))
    caller.send(framed(Uint8Array.of(7)))
    expect(yield* Effect.promise(() => caller.frame())).toEqual(Uint8Array.of(7))
  }),
)

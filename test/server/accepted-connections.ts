/** The tables of accepted connections in docs/security.md, and connections that compare them with a running server. */
import { readFileSync } from "node:fs"
import { connect as connectPlainly, type Socket } from "node:net"
import { connect as connectSecurely } from "node:tls"
import { setTimeout as pause } from "node:timers/promises"
import { fileURLToPath } from "node:url"
import { expect, type TestContext } from "vitest"
import { parseSrvr } from "../../src/server/administration/srvr.ts"
import type { Launched } from "../../src/testing/launch.ts"
import { encodePacket } from "../../src/wire/quorum-packet-contents.ts"
import { fourLetters } from "../apache/four-letter-words.ts"
import { introduction } from "../apache/probe.ts"
import { newAuthority } from "./client-port/authority.ts"

const page = readFileSync(fileURLToPath(new URL("../../docs/security.md", import.meta.url)), "utf8")

const ports = ["clientPort", "secureClientPort", "quorum port", "election port", "admin.serverPort"] as const
type Port = (typeof ports)[number]

/** The certificates in the columns of the second table. */
const certificates = ["missing", "trusted", "other host", "other authority"] as const
type Certificate = (typeof certificates)[number]

type Row = { readonly ports: readonly Port[]; readonly keys: readonly string[]; readonly accepted: ReadonlyMap<string, boolean> }

/** Reads the table after a comment with this name. */
const tableOf = (name: string): readonly Row[] => {
  const [, text = ""] = new RegExp(`<!-- ${name} -->\n\n(.*?)\n\n<!-- end -->`, "s").exec(page) ?? []
  const [head = [], , ...rows] = text.split("\n").map((line) =>
    line
      .split("|")
      .slice(1, -1)
      .map((cell) => cell.trim()),
  )
  const code = (cell: string): readonly string[] => [...cell.matchAll(/`([^`]+)`/g)].map(([, found = ""]) => found)
  const isPort = (found: string): found is Port => ports.some((port) => port === found)
  return rows.map(([named = "", keys = "", ...cells]) => {
    expect(code(named).every(isPort) && cells.every((cell) => cell === "yes" || cell === "no"), `${named} | ${keys}`).toBe(true)
    return {
      ports: code(named).filter(isPort),
      keys: code(keys),
      accepted: new Map(cells.map((cell, at) => [head[at + 2] ?? "", cell === "yes"])),
    }
  })
}

/** A combination of keys, and the connections that a port must accept with it. */
export type Combination = { readonly port: Port; readonly keys: readonly string[]; readonly expected: Readonly<Record<string, boolean>> }

/** The combinations of the rows of both tables. */
const combinations = (): readonly Combination[] => {
  const [connections, forCertificates] = [tableOf("accepted"), tableOf("certificates")]
  return ports.flatMap((port) =>
    connections
      .filter((row) => row.ports.includes(port))
      .flatMap((row) =>
        forCertificates
          .filter((one) => one.ports.includes(port))
          // A server does not start if the AdminServer needs certificates, but accepts HTTP.
          .filter((one) => !one.keys.includes("admin.needClientAuth=true") || row.keys.includes("admin.forceHttps=true"))
          .map((one) => ({
            port,
            keys: [...row.keys, ...one.keys].toSorted(),
            expected: Object.fromEntries([
              ["without TLS", row.accepted.get("without TLS") === true],
              ...certificates.map((name) => [name, row.accepted.get("with TLS") === true && one.accepted.get(name) === true] as const),
            ]),
          })),
      ),
  )
}

/** The ports that have keys in common. */
const areas: readonly (readonly Port[])[] = [["clientPort", "secureClientPort"], ["quorum port", "election port"], ["admin.serverPort"]]

/**
 * The combinations that each server checks. The keys of different areas are independent of each other, so one server can check a combination
 * of each area.
 */
export const combinationsByServer = (): readonly (readonly Combination[])[] => {
  const all = combinations()
  expect(new Set(all.map(({ port }) => port)).size).toBe(ports.length)
  const byArea = areas.map((area) => {
    const found = all.filter(({ port }) => area.includes(port))
    const keys = new Set(found.map((one) => one.keys.join()))
    return [...keys].map((same) => found.filter((one) => one.keys.join() === same))
  })
  return Array.from({ length: Math.max(...byArea.map(({ length }) => length)) }, (_, at) => byArea.flatMap((area) => area[at] ?? []))
}

/** The numbers of the ports of a server on 127.0.0.1. */
export type PortNumbers = Readonly<Record<Port, number>>

/** Each caller of the quorum port has its own id, because a leader keeps only one connection for each id. */
let nextObserverId = 9

/** A question to each port, and the beginning of the answer. No question is shorter than the beginning of a TLS handshake. */
const questions: Readonly<Record<Port, { readonly question: () => readonly (string | Uint8Array)[]; readonly answer: RegExp }>> = {
  clientPort: { question: () => ["srvr\n\n\n\n"], answer: /^Zookeeper version/ },
  secureClientPort: { question: () => ["srvr\n\n\n\n"], answer: /^Zookeeper version/ },
  "admin.serverPort": { question: () => ["GET /commands/ruok HTTP/1.1\r\nHost: localhost\r\n\r\n"], answer: /^HTTP\/1\.1 200/ },
  // The answer is a notification.
  "election port": { question: introduction, answer: /^\0\0\0[^]\0\0\0/ },
  // The answer is LEADERINFO.
  "quorum port": {
    question: () => [
      encodePacket({
        _tag: "OBSERVERINFO",
        acceptedEpoch: 0,
        serverId: nextObserverId++,
        protocolVersion: 0x1_0000,
        configVersion: { epoch: 0, counter: 0 },
      }),
    ],
    answer: /^\0\0\0[^\0]/,
  },
}

/** True if the port answers, and false if it closes the connection without the expected answer. */
export const isAnswered = (port: Port, socket: Socket): Promise<boolean> =>
  new Promise((resolve) => {
    const { question, answer } = questions[port]
    let received = ""
    socket.setEncoding("latin1").on("data", (piece: string) => {
      received += piece
      if (answer.test(received)) socket.destroy()
    })
    socket.on("error", () => undefined)
    socket.on("close", () => resolve(answer.test(received)))
    for (const bytes of question()) socket.write(bytes)
  })

/** Waits until a server serves clients. Returns its answer to `srvr`. Fails if `ended` returns the reason why the server has ended. */
export const untilServing = async (clientPort: number, ended: () => string | null = () => null): Promise<string> => {
  for (;;) {
    const answer = (await fourLetters(clientPort, "srvr")) ?? ""
    if (parseSrvr(answer) !== undefined) return answer
    expect(ended()).toBeNull()
    await pause(50)
  }
}

/** The reason for `untilServing`: the output of a process that has ended. */
export const endOf =
  ({ outcome, output }: Launched) =>
  (): string | null =>
    outcome() === null ? null : output()

export type Callers = {
  /** Settings with the server's keys and trusted certificates. */
  readonly lines: readonly string[]
  /** Connects to a port in each way. The result has the form of `expected` in a combination. */
  readonly connections: (port: Port, numbers: PortNumbers) => Promise<Readonly<Record<string, boolean>>>
}

/** Creates the certificates of a server and its callers. */
export const newCallers = (context: TestContext): Callers => {
  const authority = newAuthority(context)
  const pem: Readonly<Record<Exclude<Certificate, "missing">, string>> = {
    trusted: authority.issue("caller"),
    "other host": authority.issueFor("elsewhere", "DNS:elsewhere.example"),
    "other authority": newAuthority(context).issue("foreign"),
  }
  const own = authority.issue("server")
  const keysOf = (name: Certificate) => (name === "missing" ? {} : { cert: readFileSync(pem[name]), key: readFileSync(pem[name]) })
  return {
    lines: [
      "sslQuorum=false",
      ...["ssl.", "ssl.quorum."].flatMap((prefix) => [
        `${prefix}keyStore.location=${own}`,
        `${prefix}trustStore.location=${authority.trust()}`,
      ]),
    ],
    connections: async (name, numbers) => {
      const place = { host: "127.0.0.1", port: numbers[name] }
      const sockets: readonly (readonly [string, () => Socket])[] = [
        ["without TLS", () => connectPlainly(place)],
        ...certificates.map((one) => [one, () => connectSecurely({ ...place, rejectUnauthorized: false, ...keysOf(one) })] as const),
      ]
      return Object.fromEntries(await Promise.all(sockets.map(async ([caller, open]) => [caller, await isAnswered(name, open())] as const)))
    },
  }
}

/** Reads the state and the load of one server: with four-letter words, also from Apache's servers, or from its AdminServer. */
import { text } from "node:stream/consumers"
import { setTimeout as sleep } from "node:timers/promises"
import * as Zxid from "../../base/zxid.ts"
import { type LoadReport, measurementMs } from "../../server/administration/load-report.ts"
import { parseSrvr } from "../../server/administration/srvr.ts"
import { type Load, mergedPaths, mergedSessions, type PathUsage, type SessionUsage } from "../../service/statistics/load.ts"
import { type AdminRequest, askAdminServer } from "../zk-server/admin.ts"

/** The time limit for an answer, in ms. A server under load is slow. */
export const answerMs = measurementMs + 5000

/** The state of a server that serves clients. `received` counts its requests. */
export type Status = {
  readonly role: string
  readonly zxid: Zxid.Zxid
  readonly clients: number
  readonly outstanding: number
  readonly received: number
  readonly diskStalls: boolean
  /** The server's text about a wrong digest, with the remedy. */
  readonly wrongDigest: string | undefined
  /** The same about memory that runs short. */
  readonly memory?: string | undefined
}

/** The measures that the lines of a load have. Apache's servers tell no times, and no bytes of sessions. */
export type Measured = Load & { readonly ms: number; readonly isComplete: boolean }

export type Measurement = {
  readonly load: Measured | undefined
  readonly freeBytes: number | undefined
  readonly usedBytes: number | undefined
  /** The reason why the load is incomplete, and the remedy. */
  readonly note: string | undefined
}

export type Source = {
  /** Returns the reason if the server serves no clients. Rejects if it cannot be reached. */
  readonly status: () => Promise<Status | string>
  /** Takes about `measurementMs`. Must follow a `status`. */
  readonly measure: (status: Status) => Promise<Measurement>
}

const nothing: Measurement = { load: undefined, freeBytes: undefined, usedBytes: undefined, note: undefined }

const objectIn = (answer: string): Readonly<Record<string, unknown>> | undefined => {
  try {
    const value: unknown = JSON.parse(answer)
    return typeof value === "object" && value !== null ? (value as Record<string, unknown>) : undefined
  } catch {
    return undefined
  }
}

const isUsage = (line: unknown): boolean =>
  typeof line === "object" &&
  line !== null &&
  typeof Reflect.get(line, "path") === "string" &&
  ["requests", "bytes", "ms"].every((name) => typeof Reflect.get(line, name) === "number")

/** Parses the answer to `load`; undefined for any other text. */
const reportIn = (answer: string): Measurement | undefined => {
  const found = objectIn(answer)
  const hasLines = [found?.["sessions"], found?.["paths"]].every((lines) => Array.isArray(lines) && lines.every(isUsage))
  if (!hasLines || !(Number(found?.["duration_ms"]) > 0)) return undefined
  const { duration_ms: ms, free_bytes: free, sessions, paths } = found as LoadReport
  return { ...nothing, load: { sessions, paths, ms, isComplete: true }, freeBytes: free ?? undefined }
}

const numberAfter = (name: string, answer: string): number | undefined => {
  const [, digits] = new RegExp(`^${name}:?[ \\t](\\d+)`, "m").exec(answer) ?? []
  return digits === undefined ? undefined : Number(digits)
}

/** The requests of each session between two answers to `cons`. */
const sessionsBetween = (before: string, after: string): readonly SessionUsage[] => {
  const linesIn = (answer: string) => Array.from(answer.matchAll(/^ [^/\s]*\/(.+):(\d+)\[\d+\]\(.*?recved=(\d+),.*?sid=(0x[\da-f]+)/gm))
  const earlier = new Map(linesIn(before).map(([, address, port, count]) => [`${address} ${port}`, Number(count)]))
  return linesIn(after).flatMap(([, address = "", port, count, session = ""]) => {
    const requests = Number(count) - (earlier.get(`${address} ${port}`) ?? 0)
    return requests > 0 ? { session, address, identity: "", count: 1, path: "", requests, bytes: 0, ms: 0 } : []
  })
}

/** The accesses below each child of the root between two answers to `mntr`. Every server counts all writes, so only one may add them. */
const pathsBetween = (before: string, after: string, hasWrites: boolean): readonly PathUsage[] => {
  const linesIn = (answer: string) => Array.from(answer.matchAll(/^(zk_(cnt|sum)_(.+)_(read|write)_per_namespace)\t(\d+)$/gm))
  const earlier = new Map(linesIn(before).map(([, name, , , , value]) => [name, Number(value)]))
  return linesIn(after).flatMap(([, name, measure, child, kind, value]) => {
    const more = Number(value) - (earlier.get(name) ?? 0)
    if (more <= 0 || (kind === "write" && !hasWrites)) return []
    return { path: `/${child}/*`, requests: measure === "cnt" ? more : 0, bytes: measure === "sum" ? more : 0, ms: 0 }
  })
}

/** Creates the source for a client port. `ask` returns the answer to a word. */
export const wordSource = (ask: (word: string) => Promise<string>, pause: (ms: number) => Promise<unknown> = sleep): Source => {
  let isZoocheck = false
  /** The words that the server has refused since it last began to serve. Each refusal can be a line in its log. */
  const refused = new Set<string>()
  const askAllowed = async (word: string): Promise<string> => {
    const answer = refused.has(word) ? "" : await ask(word)
    if (answer !== "" && !answer.startsWith(`${word} is not executed`)) return answer
    refused.add(word)
    return ""
  }

  const compare = async ({ role }: Status): Promise<Measurement> => {
    const askBoth = () => Promise.all([askAllowed("cons"), askAllowed("mntr")])
    const [consBefore, mntrBefore] = await askBoth()
    const beganMs = performance.now()
    await pause(measurementMs)
    const [cons, mntr] = await askBoth()
    const ms = Math.max(measurementMs, performance.now() - beganMs)
    const sessions = mergedSessions(consBefore === "" ? [] : sessionsBetween(consBefore, cons))
    const paths = mergedPaths(mntrBefore === "" ? [] : pathsBetween(mntrBefore, mntr, role === "leader" || role === "standalone"))
    const free = ["data", "log"].flatMap((folder) => numberAfter(`zk_${folder}_dir_free_bytes`, mntr) ?? [])
    const dirs = free.length > 0 ? "" : await askAllowed("dirs")
    const used = [...new Set(["data", "log"].flatMap((folder) => numberAfter(`${folder}dir_size`, dirs) ?? []))]
    const missing = (isZoocheck ? ["load"] : ["cons", "mntr", "dirs"]).filter((word) => refused.has(word))
    const otherwise = isZoocheck ? ", or name the AdminServer, such as http://HOST:8080" : ""
    return {
      load: { sessions, paths, ms, isComplete: false },
      freeBytes: free.length === 0 ? undefined : Math.min(...free),
      usedBytes: used.length === 0 ? undefined : used.reduce((sum, bytes) => sum + bytes),
      note: missing.length === 0 ? undefined : `for more, add ${missing.join(", ")} to 4lw.commands.whitelist${otherwise}`,
    }
  }

  return {
    status: async () => {
      const answer = await ask("srvr").catch((error: unknown) => {
        refused.clear()
        throw error
      })
      const status = parseSrvr(answer)
      if (status === undefined) {
        refused.clear()
        if (answer.includes("not currently serving"))
          return /^(?:Disk \w+|Waiting|Repair|Wrong digest): .*/m.exec(answer)?.[0] ?? "it has no leader"
        throw new Error("no answer to srvr; name a port for clients, with --ca if it needs TLS")
      }
      isZoocheck = /^Zookeeper version: .*zoocheck/.test(answer)
      return {
        role: status.mode,
        zxid: status.zxid ?? Zxid.zero,
        // One connection is that of this question.
        clients: Math.max(0, (status.connections || 0) - 1),
        outstanding: numberAfter("Outstanding", answer) ?? 0,
        received: numberAfter("Received", answer) ?? 0,
        diskStalls: /^Disk (?:stalls|hangs)/m.test(answer),
        memory: /^Memory: (.*)/m.exec(answer)?.[1],
        wrongDigest: /^Wrong digest: (.*)/m.exec(answer)?.[1],
      }
    },
    measure: async (status) => (isZoocheck ? reportIn(await askAllowed("load")) : undefined) ?? compare(status),
  }
}

/** Creates the source for an AdminServer. */
export const adminSource = (server: Pick<AdminRequest, "url" | "ca" | "cert" | "auth">): Source => {
  const ask = async (command: string): Promise<string> =>
    text(await askAdminServer({ ...server, command, file: undefined }, "GET", AbortSignal.timeout(answerMs)))
  return {
    status: async () => {
      const answer = await ask("server_stats")
      const found = objectIn(answer)
      if (found === undefined) throw new Error("this is not an AdminServer, or its commands have another path")
      const stats = found["server_stats"] as Readonly<Record<string, unknown>> | null | undefined
      if (stats === undefined || stats === null) return "it has no leader"
      // `JSON.parse` would round a high zxid.
      const zxid = BigInt(/"last_processed_zxid" ?: ?(\d+)/.exec(answer)?.[1] ?? 0)
      return {
        role: String(stats["server_state"]),
        zxid: Zxid.parse(`0x${zxid.toString(16)}`) ?? Zxid.zero,
        clients: Number(stats["num_alive_client_connections"]),
        outstanding: Number(stats["outstanding_requests"]),
        received: Number(stats["packets_received"]),
        diskStalls: String(objectIn(await ask("ruok"))?.["error"]).startsWith("the disk hangs"),
        memory: typeof found["memory_warning"] === "string" ? found["memory_warning"] : undefined,
        wrongDigest: typeof found["wrong_digest"] === "string" ? found["wrong_digest"] : undefined,
      }
    },
    measure: async () => {
      const answer = await ask("load")
      const error = String(objectIn(answer)?.["error"])
      if (error.startsWith("Not authorized")) return { ...nothing, note: `${error}, in ZOOCHECK_ADMIN_AUTH` }
      return reportIn(answer) ?? { ...nothing, note: "this AdminServer has no command load; name the port for clients instead" }
    },
  }
}

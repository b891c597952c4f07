/** The commands `snapshot` and `restore` of the AdminServer. (Apache: Commands.SnapshotCommand, RestoreCommand.) */
import { format, type Zxid } from "../../base/zxid.ts"
import type { HttpSettings } from "../config/service-settings.ts"
import { type Backups, BackupRefused } from "./backups.ts"
import type { BackupCommand, Callers } from "./callers.ts"
import { closing, type HttpAnswer, type HttpRequest } from "./http-port.ts"
import { jsonPieces, longObject } from "./json.ts"

export type BackupCommandsOptions = {
  readonly backups: Backups
  readonly settings: HttpSettings["backups"]
  readonly callers: Callers
  readonly isServing: () => boolean
  readonly isReadOnly: () => boolean
  readonly elapsedMs: () => number
  readonly note: (text: string) => void
}

export type BackupCommands = {
  /** Returns undefined if the command has another name. */
  readonly run: (name: string, parameters: URLSearchParams, request: HttpRequest) => HttpAnswer | Promise<HttpAnswer> | undefined
  /** Checks a request before its body is received. */
  readonly refusal: (name: string, request: HttpRequest) => HttpAnswer | undefined
}

const names = new Map<string, BackupCommand>([
  ["snapshot", "snapshot"],
  ["snap", "snapshot"],
  ["restore", "restore"],
  ["rest", "restore"],
])

/** ZooKeeper reads the key as milliseconds for `restore`, and as microseconds for `snapshot`. */
const snapshotDivisor = 1000

const answer = (command: string, status: number, error: string | null, fields: Readonly<Record<string, bigint>> = {}): HttpAnswer => ({
  status,
  body: [...jsonPieces(longObject(Object.entries({ ...fields, command, error })))].join(""),
  headers: { "Content-Type": "application/json", ...(status === 200 ? {} : closing) },
})

const zxidNumber = ({ epoch, counter }: Zxid): bigint => (BigInt(epoch) << 32n) | BigInt(counter)

/** Creates the commands. */
export const backupCommandsOf = ({
  backups,
  settings,
  callers,
  isServing,
  isReadOnly,
  elapsedMs,
  note,
}: BackupCommandsOptions): BackupCommands => {
  const lastMs = { snapshot: Number.NEGATIVE_INFINITY, restore: Number.NEGATIVE_INFINITY }

  const refusal = (command: BackupCommand, request: HttpRequest): HttpAnswer | undefined => {
    if (!isServing()) return answer(command, 200, "This ZooKeeper instance is not currently serving requests")
    if (request.authorization === undefined) return answer(command, 401, "Auth info is missing for the command")
    if (!callers.isAuthenticated(request)) return answer(command, 401, "Not authenticated")
    const forbidden = callers.backupRefusal(command, request)
    if (forbidden !== undefined) return answer(command, 403, forbidden)
    if (!settings[command]) return answer(command, 503, `admin.${command}.enabled is false`)
    const intervalMs = settings.intervalMs / (command === "snapshot" ? snapshotDivisor : 1)
    if (elapsedMs() - lastMs[command] >= intervalMs) return undefined
    return answer(command, 429, `the last ${command} was less than ${intervalMs} ms ago (admin.rateLimiterIntervalInMS)`)
  }

  const snapshot = (parameters: URLSearchParams): HttpAnswer => {
    if (parameters.get("streaming")?.toLowerCase() === "false") {
      // The snapshots of a server must contain only committed transactions.
      if (isReadOnly()) return answer("snapshot", 503, "a read-only server writes no snapshot; repeat the command when it has a quorum")
      const headers = { last_zxid: format(backups.write()) }
      lastMs.snapshot = elapsedMs()
      return { ...answer("snapshot", 200, null), headers }
    }
    const { zxid, file } = backups.read()
    lastMs.snapshot = elapsedMs()
    return { status: 200, body: "", bytes: file, headers: { "Content-Type": "application/octet-stream", last_zxid: format(zxid) } }
  }

  const restore = async (request: HttpRequest): Promise<HttpAnswer> => {
    try {
      const zxid = await backups.restore(request.body, callers.isOperator(request))
      lastMs.restore = elapsedMs()
      return answer("restore", 200, null, { last_zxid: zxidNumber(zxid) })
    } catch (error) {
      if (error instanceof BackupRefused) return answer("restore", 500, error.message)
      throw error
    }
  }

  return {
    refusal: (name, request) => {
      const command = names.get(name)
      return command === "restore" ? refusal(command, request) : answer(name, 405, "this command needs no data; send a GET request")
    },
    run: (name, parameters, request) => {
      const command = names.get(name)
      if (command === undefined) return undefined
      const refused = refusal(command, request)
      if (refused !== undefined) return refused
      if (command === "restore" && request.method !== "POST") return answer(command, 405, "send the snapshot in a POST request")
      note(`${command} requested from ${request.address}`)
      return command === "snapshot" ? snapshot(parameters) : restore(request)
    },
  }
}

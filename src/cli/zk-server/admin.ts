/** The command `zoocheck admin`: runs a command of a server's AdminServer, for example to read or restore a backup. */
import { createReadStream, createWriteStream, existsSync, readdirSync, readFileSync, statSync } from "node:fs"
import { rename, rm } from "node:fs/promises"
import { type IncomingMessage, request as requestPlain } from "node:http"
import { request as requestSecure } from "node:https"
import { basename, dirname, join } from "node:path"
import { pipeline } from "node:stream/promises"
import { text } from "node:stream/consumers"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { zero } from "../../base/zxid.ts"
import { privateMode } from "../../platform/files.ts"
import { readInParts } from "../../server/disk/file-reading.ts"
import { nodeSystem } from "../../server/system/system.ts"
import { logsIn, snapshotsIn } from "../../store/storage/directory.ts"
import { reachOf } from "../../store/storage/snapshot-file.ts"
import type { CommandContext } from "./control.ts"

const failedCode = 1
const refusedCode = 2

export type AdminRequest = {
  /** The address of the AdminServer, such as `http://127.0.0.1:8080`, with the path of its commands if that is not `/commands`. */
  readonly url: string
  readonly command: string
  /** The file that `snapshot` writes and `restore` reads. */
  readonly file: string | undefined
  /** The header Authorization, such as `digest super:PASSWORD`. */
  readonly auth: string | undefined
  /** PEM files with the trusted certificates, and with the client's key and certificate. */
  readonly ca: string | undefined
  readonly cert: string | undefined
}

/** Sends the request. The body of a POST request is read from `file`. */
export const askAdminServer = (
  { url, command, file, auth, ca, cert }: AdminRequest,
  method: "GET" | "POST",
  signal?: AbortSignal,
): Promise<IncomingMessage> =>
  new Promise((resolve, reject) => {
    const base = new URL(url)
    const path = base.pathname === "/" ? "/commands" : base.pathname.replace(/\/$/, "")
    const own = cert === undefined ? {} : { key: readFileSync(cert), cert: readFileSync(cert) }
    const sent = method === "GET" || file === undefined ? {} : { "Content-Length": statSync(file).size, Expect: "100-continue" }
    const options = {
      method,
      signal,
      headers: { ...(auth === undefined ? {} : { Authorization: auth }), ...sent },
      ...(ca === undefined ? {} : { ca: readFileSync(ca) }),
      ...own,
    }
    const request = (base.protocol === "https:" ? requestSecure : requestPlain)(new URL(`${path}/${command}`, base), options, resolve)
    request.on("error", reject)
    if (method === "GET" || file === undefined) return void request.end()
    // The server can refuse the request before it gets the file.
    request.once("continue", () => void pipeline(createReadStream(file), request).catch(reject))
    request.flushHeaders()
  })

/** Returns the reason why a file is not a complete snapshot. */
const problemIn = async (path: string): Promise<string | undefined> => {
  const folder = dirname(path)
  const reach = await readInParts({ data: folder, log: folder }, reachOf({ name: basename(path), zxid: zero, compression: "none" }), {
    system: nodeSystem,
  })
  return reach === undefined ? "the received snapshot is incomplete" : undefined
}

/** Saves the received snapshot. The file gets its name only when it is complete. */
const save = async (response: IncomingMessage, file: string): Promise<void> => {
  const partial = `${file}.part`
  try {
    await pipeline(response, createWriteStream(partial, { mode: privateMode }))
    const problem = await problemIn(partial)
    if (problem !== undefined) throw new Error(problem)
    await rename(partial, file)
  } catch (error) {
    await rm(partial, { force: true })
    throw error
  }
}

/** The error in an answer; null if the command has succeeded. */
const errorIn = (answer: string): string | null => {
  try {
    return (JSON.parse(answer) as { readonly error: string | null }).error
  } catch {
    return answer.trim()
  }
}

/** The names in a folder; none if it cannot be listed. */
const namesIn = (folder: string): readonly string[] => {
  try {
    return readdirSync(folder)
  } catch {
    return []
  }
}

/** The reason why `snapshot` or `restore` must not use this path; undefined if there is none. */
const fileProblem = (command: string, file: string): string | undefined => {
  const isFolder = existsSync(file) && statSync(file).isDirectory()
  if (command !== "restore") return isFolder ? "this is a folder; name a file" : undefined
  if (!existsSync(file)) return "there is no such file"
  if (isFolder) {
    const [newest] = [file, join(file, "version-2")].flatMap((folder) => snapshotsIn(namesIn(folder)).map(({ name }) => join(folder, name)))
    return `this is a folder; name a snapshot${newest === undefined ? "" : `, such as ${newest}`}`
  }
  const names = namesIn(dirname(file))
  return basename(file) === "snapshot.0" && snapshotsIn(names).length + logsIn(names).length > 1
    ? "this is the tree before the first transaction, so all nodes would be deleted; name a later snapshot, or write one with `zoocheck audit rescue --until`. If you do want this tree, restore a copy with another name"
    : undefined
}

/** Runs the command. Returns the exit code. */
export const runAdmin = async (given: AdminRequest, { out, err }: Pick<CommandContext, "out" | "err">): Promise<number> => {
  const { url, command, file } = given
  const refuse = (why: string): number => {
    err(`${why}\n`)
    return refusedCode
  }
  if (!/^https?:/.test(url) || !URL.canParse(url))
    return refuse(`${url}: write the address of an AdminServer, such as http://127.0.0.1:8080`)
  const needsFile = command === "snapshot" || command === "restore"
  if (needsFile !== (file !== undefined)) return refuse(needsFile ? `${command}: name a file` : `${command}: this command has no file`)
  const problem = file === undefined ? undefined : fileProblem(command, file)
  if (problem !== undefined) return refuse(`${file}: ${problem}`)
  try {
    const response = await askAdminServer(given, command === "restore" ? "POST" : "GET")
    if (command === "snapshot" && response.headers["content-type"] === "application/octet-stream") {
      await save(response, file ?? "")
      out(`saved ${file}, up to ${String(response.headers["last_zxid"])}\n`)
      return 0
    }
    const answer = await text(response)
    const error = errorIn(answer)
    if (response.statusCode === 200 && error === null) {
      out(`${answer.trimEnd()}\n`)
      return 0
    }
    err(`${url}: ${command}: ${error ?? `HTTP status ${response.statusCode}`}\n`)
  } catch (error) {
    const { message, code } = error as NodeJS.ErrnoException
    err(`${url}: ${command}: ${message === "" ? code : message}\n`)
  }
  return failedCode
}

const parameters = {
  url: Argument.String("url").pipe(Argument.withDescription("Address of the AdminServer, such as http://127.0.0.1:8080")),
  command: Argument.String("command").pipe(
    Argument.withDescription("snapshot FILE, restore FILE, initial_configuration, or another command of the AdminServer"),
  ),
  file: Argument.String("file").pipe(Argument.withDescription("The file for snapshot or restore"), Argument.optional),
  auth: Flag.String("auth").pipe(
    Flag.withDescription("Proof of identity, such as 'digest super:PASSWORD' (default: $ZOOCHECK_ADMIN_AUTH)"),
    Flag.optional,
  ),
  ca: Flag.String("ca").pipe(Flag.withDescription("PEM file with the trusted certificates"), Flag.optional),
  cert: Flag.String("cert").pipe(Flag.withDescription("PEM file with your key and certificate"), Flag.optional),
}

/** The command for `effect/cli`. It passes its exit code to `finish`. */
export const adminCommand = (context: CommandContext, finish: (exitCode: number) => void) =>
  Command.make("admin", parameters, ({ url, command, file, auth, ca, cert }) => {
    const given = { file: Option.getOrUndefined(file), ca: Option.getOrUndefined(ca), cert: Option.getOrUndefined(cert) }
    const proof = Option.getOrUndefined(auth) ?? context.environment["ZOOCHECK_ADMIN_AUTH"]
    return Effect.map(
      Effect.promise(() => runAdmin({ url, command, ...given, auth: proof }, context)),
      finish,
    )
  }).pipe(Command.withDescription("Runs a command of an AdminServer, for example to read or restore a backup"))

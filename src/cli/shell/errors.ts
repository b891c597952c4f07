/** Error messages of the shell. */
import * as errors from "../../client/error.ts"
import { errorCode } from "../../request/error-code.ts"

/** zkCli's messages for common errors. Scripts search for them. (Apache: CliWrapperException.) */
const errorMessages = [
  [errors.NoNode, "Node does not exist"],
  [errors.NodeExists, "Node already exists"],
  [errors.NotEmpty, "Node not empty"],
  [errors.BadVersion, "version No is not valid "],
  [errors.NoChildrenForEphemerals, "Ephemerals cannot have children"],
  [errors.NoAuth, "Insufficient permission "],
  [errors.InvalidACL, "Acl is not valid "],
  [errors.QuotaExceeded, "Quota has exceeded "],
  [errors.NotReadOnly, "Not a read-only call"],
] as const

/** ZooKeeper's names of error codes, if they are not those of the client's classes. (Apache: KeeperException.getCodeMessage.) */
const codeNames: ReadonlyMap<number, string> = new Map([
  [errorCode.sessionExpired, "Session expired"],
  [errorCode.noWatcher, "No such watcher"],
  [errorCode.reconfigDisabled, "Reconfig is disabled"],
  [errorCode.ephemeralOnLocalSession, "Ephemeral node on local session"],
  [errorCode.sessionClosedRequireSaslAuth, "Session closed because client failed to authenticate"],
])

/** The message for an error of a request. Scripts also search for `KeeperErrorCode = …`. */
export const messageOf = (error: unknown): string => {
  const known = errorMessages.find(([kind]) => error instanceof kind)
  if (known !== undefined) return `${known[1]}: ${(error as errors.NoNode).path ?? ""}`
  if (!(error instanceof Error)) return String(error)
  if (!("code" in error) || typeof error.code !== "number" || error instanceof errors.BadArguments) return error.message
  const at = "path" in error && typeof error.path === "string" ? ` for ${error.path}` : ""
  return `KeeperErrorCode = ${codeNames.get(error.code) ?? error.name}${at}; ${error.message}`
}

/** Errors that prevent a server from starting or continuing. */
import type { ServerConfig, StandaloneConfig } from "../config/load.ts"
import type { ServerLine } from "../config/server-line.ts"
import type { ElectionPortError } from "../election-port/election-port.ts"
import type { QuorumPortError } from "../quorum-port/connections.ts"
import type { EndpointError } from "./endpoints.ts"
import type { DiskError } from "./files.ts"
import type { KerberosError } from "./logins.ts"
import type { TraceFileError } from "../tracing/trace-file.ts"

/** The server cannot start or continue. The message is one line. */
export type ServerError = EndpointError | ElectionPortError | QuorumPortError | TraceFileError | DiskError | KerberosError

/** True if the error is about an address in the server's own `server.N` line. */
const isOfOwnLine = ({ client }: ServerLine, error: ServerError): boolean =>
  error._tag === "ElectionPortError" ||
  error._tag === "QuorumPortError" ||
  (error._tag === "ClientPortError" && error.key === "clientPort" && client !== null)

/** Formats the error as one line. An error in the configuration begins with the file, and with the line number if it is known. */
export const errorLine = ({ file, own, settings }: ServerConfig | StandaloneConfig, error: ServerError): string => {
  // The server.N lines may be in the file that dynamicConfigFile names.
  if (own !== null && isOfOwnLine(own, error)) return `${settings.file}:${own.line}: ${error.message}`
  const isInConfiguration = error._tag === "ClientPortError" || error._tag === "HttpPortError" || error._tag === "TlsError"
  return isInConfiguration ? `${file}: ${error.message}` : error.message
}

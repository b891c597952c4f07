/** Parses the response to the four-letter word `srvr`, from zoocheck or from Apache ZooKeeper. */
import * as Zxid from "../../base/zxid.ts"

/** The status of a server that serves clients. A number is NaN if its line is missing. */
export type Srvr = {
  /** `leader`, `follower`, `observer`, `standalone` or `read-only`. */
  readonly mode: string
  /** Undefined if the line is missing or invalid. */
  readonly zxid: Zxid.Zxid | undefined
  readonly nodes: number
  /** Includes the connection that sent `srvr`. */
  readonly connections: number
}

/** Returns undefined if the server does not serve clients, or has not responded. */
export const parseSrvr = (response: string | undefined): Srvr | undefined => {
  const field = (name: string): string | undefined => new RegExp(`^${name}: (.+)$`, "m").exec(response ?? "")?.[1]
  const mode = field("Mode")
  if (mode === undefined) return undefined
  return { mode, zxid: Zxid.parse(field("Zxid") ?? ""), nodes: Number(field("Node count")), connections: Number(field("Connections")) }
}

/** True for the server that orders writes: a leader, or a standalone server. */
export const leads = (status: Srvr | undefined): boolean => status?.mode === "leader" || status?.mode === "standalone"

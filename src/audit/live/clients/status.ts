/** Reads the state of a server with four-letter words. */
import { connect } from "node:net"
import { parseSrvr } from "../../../server/administration/srvr.ts"
import { numberOf } from "./history.ts"

/** The state of a server. */
export type Status = {
  readonly mode: string
  /** The zxid of the last applied transaction, as a number. */
  readonly zxid: number
  readonly nodes: number
  /** The number of sessions in the server's tree. Local sessions do not count. */
  readonly sessions: number
  /** The number of transactions after which the digests of server and leader differed. */
  readonly differing: number
}

/** The time limit for a reply. Callers that wait for a certain state ask again afterwards. */
const silenceMs = 5000

/** Sends a four-letter word, and returns the reply. After the time limit, returns only the part that has arrived. */
export const ask = (port: number, word: string, withinMs = silenceMs): Promise<string> =>
  new Promise((resolve) => {
    let text = ""
    const socket = connect({ host: "127.0.0.1", port })
    const timer = setTimeout(() => socket.destroy(), withinMs)
    socket.setEncoding("utf8")
    socket.on("error", () => undefined)
    socket.on("data", (piece: string) => void (text += piece))
    socket.on("close", () => {
      clearTimeout(timer)
      resolve(text)
    })
    socket.write(word)
  })

/** The state of the server with this client port. Undefined if it does not serve. */
export const statusOf = async (port: number): Promise<Status | undefined> => {
  const metrics = await ask(port, "mntr")
  // The server gets `srvr` after `mntr`, so that the zxid includes the end of every session that `mntr` no longer counts.
  const server = parseSrvr(await ask(port, "srvr"))
  const metric = (name: string): number => Number(new RegExp(`^zk_${name}\\t(\\d+)`, "m").exec(metrics)?.[1])
  if (server?.zxid === undefined || metrics === "") return undefined
  return {
    mode: server.mode,
    zxid: numberOf(server.zxid),
    nodes: server.nodes,
    sessions: metric("global_sessions"),
    differing: metric("digest_mismatches_count"),
  }
}

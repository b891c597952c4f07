/**
 * The least that a server must do. The process has three ports, and sends their numbers to its parent.
 *
 * - On the first one, it receives a write, writes it to a file, syncs the file, and answers. A request of zeros is answered without a sync.
 * - On the second one, it leads the servers whose first ports follow the path in its arguments. It sends them a proposal, syncs its own file, waits
 *   for one of them, answers, and sends a commit.
 * - On the third one, it sends ZooKeeper's packets for sessions and watches, without a tree and without a disk.
 */
import { once } from "node:events"
import { closeSync, fdatasyncSync, fsyncSync, openSync, writeSync } from "node:fs"
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net"
import { opCode } from "../../src/request/request.ts"

/** The approximate sizes of a transaction with 100 bytes of data in a log, and of the answer to its client. */
const entry = new Uint8Array(200).fill(1)
const answer = new Uint8Array(90)

const [path = "", ...followerPorts] = process.argv.slice(2)
const file = openSync(path, "w")
// The file has its final size, and all of its blocks, before the first sync.
const size = writeSync(file, new Uint8Array(16 * 2 ** 20))
fsyncSync(file)
let at = 0

/** Connections are reset at the end of the benchmark. */
const ignore = (): void => undefined

const log = (): void => {
  writeSync(file, entry, 0, entry.length, at)
  fdatasyncSync(file)
  at = (at + entry.length) % (size - entry.length)
}

/** A proposal consists of ones, and a commit of twos. A follower that is behind reads several at once. */
const [proposal, commit] = [new Uint8Array(140).fill(1), new Uint8Array(20).fill(2)]

const writes = createServer({ noDelay: true }, (socket) =>
  socket.on("error", ignore).on("data", (request: Buffer) => {
    if (request[0] === 0) return void socket.write(answer)
    const proposals = request.reduce((ones, byte) => ones + Number(byte === 1), 0) / proposal.length
    if (proposals > 0) log()
    for (let left = proposals; left > 0; left -= 1) socket.write(answer)
  }),
)

const leader = createServer({ noDelay: true }, (client) => {
  let [proposed, committed] = [0, 0]
  const followers = followerPorts.map((port) => {
    let acknowledged = 0
    const follower = connect({ host: "127.0.0.1", port: Number(port), noDelay: true })
    return follower.on("error", ignore).on("data", ({ length }) => {
      acknowledged += length / answer.length
      if (acknowledged < proposed || committed === proposed) return
      committed = proposed
      client.write(answer)
      for (const one of followers) one.write(commit)
    })
  })
  client.on("error", ignore).on("data", () => {
    proposed += 1
    for (const one of followers) one.write(proposal)
    log()
  })
})

/** A frame of this length whose other bytes are zero, which is no error. */
const frameOf = (length: number): Buffer => {
  const frame = Buffer.alloc(4 + length)
  frame.writeInt32BE(length)
  return frame
}

/** The answer to a connect request has a session id that is not 0. */
const opened = frameOf(37).fill(1, 12, 20)
const [closed, data, stat, event] = [frameOf(16), frameOf(188), frameOf(84), frameOf(30)]

const watchers = new Set<Socket>()

// Each client waits for its answer, so the data of one read is one request.
const sessions = createServer({ noDelay: true }, (socket) => {
  socket.on("error", ignore)
  socket.once("data", () => {
    socket.write(opened)
    socket.on("data", (request: Buffer) => {
      const type = request.readInt32BE(8)
      if (type === opCode.closeSession) return void socket.end(closed)
      socket.write(type === opCode.getData ? data : stat)
      if (type === opCode.getData) return void watchers.add(socket)
      for (const watcher of watchers) watcher.write(event)
      watchers.clear()
    })
  })
})

const portOf = async (server: Server): Promise<number> => {
  await once(server.listen(0, "127.0.0.1"), "listening")
  return (server.address() as AddressInfo).port
}
process.send?.(await Promise.all([writes, leader, sessions].map(portOf)))
process.once("disconnect", () => {
  closeSync(file)
  process.exit()
})

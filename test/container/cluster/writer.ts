/**
 * A program with several sessions at the address in its argument. Each creates a node ten times a second, until the input ends. It prints a line
 * when each has written, and at the end its `Report` as JSON.
 */
import { setTimeout as pause } from "node:timers/promises"
import { connect, isClientError, retry } from "../../../src/client/index.ts"
import { forever } from "../../../src/client/recipes/retry.ts"

export type Report = {
  /** The path of a new node, and the names of its acknowledged children. */
  readonly parent: string
  readonly names: readonly string[]
  /** The longest time in which no session had a write acknowledged, in ms. */
  readonly pauseMs: number
  /** The longest such time of one session, which includes its search for another pod. */
  readonly sessionPauseMs: number
}

const [address = ""] = process.argv.slice(2)
const clients = await Promise.all([1, 2, 3, 4].map(() => connect(address, { renewSession: true, connectTimeoutMs: 600_000 })))
const parent = `/${crypto.randomUUID()}`
const names: string[] = []
let attempts = 0
const create = async (client: (typeof clients)[number]): Promise<void> => {
  // A sequential name could be given again after a loss, and would hide it.
  const name = `${parent.slice(1, 9)}-${(attempts += 1)}`
  await client.create(`${parent}/${name}`, "", { parents: true })
  names.push(name)
}
await Promise.all(clients.map((client) => retry(client, () => create(client), forever)))
console.log("writing")

const beganMs = performance.now()
process.stdin.resume()
const timesBySession = await Promise.all(
  clients.map(async (client) => {
    const times = [beganMs]
    // The last write begins after the end of the input, so no pause is cut short.
    for (let isDone = false; !isDone; await pause(100)) {
      const isLast = process.stdin.readableEnded
      try {
        await create(client)
        times.push(performance.now())
        isDone = isLast
      } catch (error) {
        if (!isClientError(error)) throw error
      }
    }
    await client.close()
    return times
  }),
)

const longestGap = (times: readonly number[]): number =>
  times.toSorted((a, b) => a - b).reduce((longest, time, at, all) => Math.max(longest, time - (all[at - 1] ?? time)), 0)

const report: Report = {
  parent,
  names,
  pauseMs: longestGap(timesBySession.flat()),
  sessionPauseMs: Math.max(...timesBySession.map(longestGap)),
}
console.log(JSON.stringify(report))

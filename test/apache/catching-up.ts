/** Scenarios in which a server returns to a leader of another implementation. */
import { expect, type TestContext } from "vitest"
import { type Ensemble, type Kind, ledByLast } from "./ensemble.ts"
import { logTail, makeTail, tail } from "./histories.ts"
import { endAll, untilLogged } from "./remains.ts"
import { writeHistoryOf, type WriteHistory, clientOf } from "./writes.ts"

/** The server that leaves and returns. The other two are of another implementation. */
export const away = 3
const others = [1, 2]

/** The implementation of the server that returns, and that of its leader. */
export type Pair = readonly [Kind, Kind]

export const pairs: readonly Pair[] = [
  ["zoocheck", "Apache"],
  ["Apache", "zoocheck"],
]

export const started = async (context: TestContext, kind: Kind, other: Kind): Promise<{ ensemble: Ensemble; history: WriteHistory }> => {
  const ensemble = await ledByLast(context, { 1: other, 2: other, [away]: kind })
  const history = writeHistoryOf(ensemble)
  await history.write(away, 10)
  await history.check("at the start")
  return { ensemble, history }
}

/** The log messages of a learner about its synchronization. */
type Modes = Readonly<Record<"DIFF" | "TRUNC" | "SNAP", RegExp>>

const modesOfApache: Modes = {
  DIFF: /Getting a diff from the leader/,
  TRUNC: /Truncating log to get in sync with the leader/,
  SNAP: /Getting a snapshot from leader/,
}
const modes: Readonly<Record<Kind, Modes>> = {
  zoocheck: {
    DIFF: /synchronizes this server by DIFF/,
    TRUNC: /synchronizes this server by TRUNC/,
    SNAP: /synchronizes this server by SNAP/,
  },
  Apache: modesOfApache,
  "later Apache": modesOfApache,
}

/** Starts the server again, and checks the mode of its synchronization. */
export const restart = async (ensemble: Ensemble, history: WriteHistory, mode: "DIFF" | "TRUNC" | "SNAP"): Promise<void> => {
  ensemble.start(away)
  const leader = await ensemble.untilServing(`${away} is back`)
  expect(others).toContain(leader)
  const output = ensemble.process(away).output()
  const kind = ensemble.kindOf(away)
  const found = (["DIFF", "TRUNC", "SNAP"] as const).filter((one) => modes[kind][one].test(output))
  expect(found, output).toEqual([mode])
  await history.write(leader, 5)
  await history.check(`after ${mode}`)
}

/**
 * Sends a multi that fails after a successful part. Apache's servers replace that part by an error when they apply the transaction, and
 * send it to learners in that form by DIFF.
 */
const failMulti = async (ensemble: Ensemble, leader: number): Promise<void> => {
  const client = await clientOf(ensemble, leader)
  const failed = await client.ask("multi", { creates: [["/never", "a text"]], deletes: ["/not-there"] })
  expect(failed["results"]).toEqual(["RolledBackError", "NoNodeError"])
  client.kill()
}

/** Checks that all servers have the same data in the end, without the uncommitted transaction. */
export const ended = async (ensemble: Ensemble): Promise<void> => {
  for (const { nodes } of await endAll(ensemble)) expect(nodes.some(({ path }) => path === tail)).toBe(false)
}

export const expectTruncAndDiff = async ([kind, other]: Pair, context: TestContext): Promise<void> => {
  const { ensemble, history } = await started(context, kind, other)
  await makeTail(ensemble, history, away)
  await restart(ensemble, history, "TRUNC")
  await ensemble.kill(away)
  const leader = await ensemble.untilServing("two serve")
  await failMulti(ensemble, leader)
  await history.write(leader, 20)
  await restart(ensemble, history, "DIFF")
  await ended(ensemble)
}

export const expectLastTransactionKept = async ([kind, other]: Pair, context: TestContext): Promise<void> => {
  const { ensemble, history } = await started(context, kind, other)
  const [absent = 0, follower = 0] = others
  // Apache's leaders send transactions from their logs only if these are much smaller than the tree.
  const client = await clientOf(ensemble, away)
  await client.ask("create", { path: "/large", data: "x".repeat(300_000) })
  client.kill()
  // Any two servers are a quorum, so the third one may not have logged the large node yet.
  await untilLogged(ensemble)
  await ensemble.kill(absent)
  await logTail(ensemble, history, away)
  ensemble.start(away, follower)
  expect(await ensemble.untilServing("it leads again")).toBe(away)
  await history.write(away, 5)
  await history.check("the follower has caught up")
  await ensemble.kill(away)
  ensemble.start(absent)
  expect(await ensemble.untilServing("the follower leads")).toBe(follower)
  expect(ensemble.process(absent).output()).toMatch(modes[other].DIFF)
  ensemble.start(away)
  await history.write(await ensemble.untilServing("all serve"), 1)
  for (const { nodes } of await endAll(ensemble)) expect(nodes.some(({ path }) => path === tail)).toBe(true)
}

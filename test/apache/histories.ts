/** Gives servers different histories: one misses committed transactions, or logs a transaction that is never committed. */
import { expect } from "vitest"
import { recovered } from "./data-directory.ts"
import type { Ensemble } from "./ensemble.ts"
import { untilLogged } from "./remains.ts"
import { suspend } from "./server-process.ts"
import { type WriteHistory, clientOf } from "./writes.ts"

/** Kills a server during writes. Acknowledged writes are recorded in the history. */
const killWhileWriting = async (ensemble: Ensemble, history: WriteHistory, leader: number, killed: number): Promise<void> => {
  const stream = await history.stream(leader)
  await ensemble.until("some writes are acknowledged", async () => (await stream.count()) >= 5)
  await ensemble.kill(killed)
  // The stream ends with a killed leader. If another server was killed, the writes continue.
  if (killed !== leader) await ensemble.until("more writes are acknowledged", async () => (await stream.count()) >= 10)
  await stream.end()
}

/**
 * Makes a server the leader. One of the others is killed, preferably the leader, and misses some writes. Then the third one is killed before the
 * first returns, so that the chosen server has the newest history. In the end, all three run.
 */
export const handOver = async (ensemble: Ensemble, history: WriteHistory, to: number): Promise<void> => {
  const now = await ensemble.untilServing("all serve")
  const others = ensemble.running().filter((id) => id !== to)
  const behind = others.includes(now) ? now : (others[0] ?? expect.fail("no other server runs"))
  const third = others.find((id) => id !== behind) ?? expect.fail("there is no third")
  await killWhileWriting(ensemble, history, now, behind)
  const meanwhile = await ensemble.untilServing(`two serve without ${behind}`)
  await history.write(meanwhile, 5)
  await ensemble.untilSame("both have it")
  await ensemble.kill(third)
  ensemble.start(behind)
  expect(await ensemble.untilServing(`${to} and ${behind} serve`)).toBe(to)
  await history.write(to, 5)
  ensemble.start(third)
  expect(await ensemble.untilServing(`${third} is back`)).toBe(to)
  await history.write(to, 1)
  await history.check(`${to} leads`)
}

/** The node of a transaction that only one server has logged. */
export const tail = "/tail"

/** Lets a leader log a transaction that no other server gets, and then kills all servers. */
export const logTail = async (ensemble: Ensemble, history: WriteHistory, away: number): Promise<void> => {
  const others = ensemble.running().filter((id) => id !== away)
  // The server has the highest id, and usually leads already.
  if ((await ensemble.untilServing("all serve")) !== away) await handOver(ensemble, history, away)
  const { dataDir } = ensemble.place(away)
  // The client needs its session before the others are paused, because a new session is also a write.
  const client = await clientOf(ensemble, away)
  await untilLogged(ensemble)
  const before = recovered(dataDir).last
  await Promise.all(others.map((id) => suspend(ensemble.process(id))))
  void client.ask("create", { path: tail, data: "text" }).catch(() => undefined)
  await ensemble.until("the leader has logged it", () => Promise.resolve(recovered(dataDir).last > before))
  await ensemble.kill(...ensemble.running())
  client.kill()
  expect(history.texts.has(tail)).toBe(false)
}

/** Lets an isolated leader log a transaction that is never committed, and kills it. The other servers continue without it. */
export const makeTail = async (ensemble: Ensemble, history: WriteHistory, away: number): Promise<void> => {
  const others = ensemble.running().filter((id) => id !== away)
  await logTail(ensemble, history, away)
  ensemble.start(...others)
  await ensemble.untilServing("the other two serve")
}

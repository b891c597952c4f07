/** Lets servers of both implementations lead one ensemble in turn. */
import { spawn } from "node:child_process"
import { expect, type TestContext } from "vitest"
import { executable } from "../cli/zk-server/process.ts"
import { recovered } from "./data-directory.ts"
import { type Kind, ledByLast } from "./ensemble.ts"
import { handOver } from "./histories.ts"
import { expectSame, untilLogged } from "./remains.ts"
import { writeHistoryOf } from "./writes.ts"

/** Runs `zoocheck check-trace` for these files. */
const checkTraces = (files: readonly string[]): Promise<{ readonly code: number | null; readonly output: string }> =>
  new Promise((resolve) => {
    const child = spawn(executable, ["check-trace", ...files], { stdio: ["ignore", "pipe", "pipe"] })
    let output = ""
    for (const stream of [child.stdout, child.stderr]) stream.setEncoding("utf8").on("data", (piece: string) => void (output += piece))
    child.once("error", (error) => resolve({ code: null, output: error.message }))
    child.once("close", (code) => resolve({ code, output }))
  })

const ids = [1, 2, 3]

export const expectNoLostWrite = async ({ ours }: { readonly ours: readonly number[] }, context: TestContext): Promise<void> => {
  const theirs = ids.filter((id) => !ours.includes(id))
  const kindOf = (id: number): Kind => (ours.includes(id) ? "zoocheck" : "Apache")
  const ensemble = await ledByLast(context, { 1: kindOf(1), 2: kindOf(2), 3: kindOf(3) })
  const history = writeHistoryOf(ensemble)
  await history.write(3, 10)
  await history.check("3 leads at the start")
  for (const [to = 0, other = 0] of [
    [ours[0], theirs[0]],
    [theirs[0], ours[0]],
  ]) {
    await handOver(ensemble, history, to)
    // A follower of the other implementation forwards these writes to the leader.
    await history.write(other, 20)
    await history.check(`${other} has forwarded writes to ${to}`)
  }
  expect(history.texts.size).toBeGreaterThan(30)

  await untilLogged(ensemble)
  for (const id of ours) {
    const server = ensemble.process(id)
    await server.end("SIGTERM")
    expect(`${server.name} ended with ${server.outcome()}`).toBe(`zoocheck server ${id} ended with 0`)
  }
  expectSame(ids.map((id) => recovered(ensemble.place(id).dataDir)))
  const { code, output } = await checkTraces(ours.map(ensemble.traceOf))
  expect(code, output).toBe(0)
}

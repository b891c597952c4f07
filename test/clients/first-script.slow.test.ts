/** Runs a short script with kazoo, such as new users write, while the three servers restart one after the other. */
import { once } from "node:events"
import { fileURLToPath } from "node:url"
import { afterEach, expect, it } from "vitest"
import { startCommand, type Zoocheck } from "../cli/zk-server/process.ts"
import { type Ensemble, writeEnsemble } from "./ensemble.ts"
import { pythonFor } from "./python.ts"

let ensemble: Ensemble | undefined
let client: Zoocheck | undefined
afterEach(() => {
  client?.child.kill("SIGKILL")
  ensemble?.remove()
})

const fileOf = (name: string): string => fileURLToPath(new URL(name, import.meta.url))

it("a kazoo script works while any one server is stopped, and a connected client keeps its session", async (context) => {
  const python = pythonFor(context, "kazoo")
  const { hosts, start, stop, logs } = (ensemble = await writeEnsemble())
  const runScript = async (): Promise<void> => {
    const script = startCommand([fileOf("first-script.py"), hosts], python)
    const code = await script.ended
    expect({ code, out: script.out() }, `${script.err()}\n${logs()}`).toEqual({ code: 0, out: "test data\n" })
  }
  await start(1, 2, 3)
  await runScript()
  const steady = (client = startCommand([fileOf("steady-client.py"), hosts], python))
  /** The session ids that the client has printed, one after each round of requests. */
  const sessions = (): readonly string[] => steady.out().split("\n").slice(0, -1)
  /** Waits until the client has completed two rounds. The first one may have begun before the call. */
  const untilProgress = async (): Promise<void> => {
    const wanted = sessions().length + 2
    while (sessions().length < wanted) {
      const event = await Promise.race([steady.ended, once(steady.child.stdout ?? expect.fail("no output"), "data")])
      if (!Array.isArray(event)) expect.fail(`the client ended with ${event}: ${steady.err()}\n${logs()}`)
    }
  }
  await untilProgress()
  for (const id of [1, 2, 3]) {
    await stop(id)
    await Promise.all([runScript(), untilProgress()])
    await start(id)
  }
  await untilProgress()
  expect(new Set(sessions()).size, logs()).toBe(1)
})

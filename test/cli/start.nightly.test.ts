/** `npm start` as a process. Its commands share its process group, except for the servers, which the ensemble stops. */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { existsSync } from "node:fs"
import { createServer } from "node:net"
import { expect, it, onTestFinished, vi } from "vitest"

const timeout = 1_200_000

const start = () => {
  const child = spawn(process.execPath, ["bin/run", "tools/start/main.ts"], { cwd: new URL("../..", import.meta.url), detached: true })
  onTestFinished(() => void child.kill())
  let output = ""
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (bytes: Buffer) => (output += bytes.toString()))
  return { child, output: () => output, ended: once(child, "close").then(([code]) => code as number) }
}

it("runs the three uses while port 2181 is taken", { timeout }, async () => {
  // An error means that another program has the port.
  const blocker = createServer().on("error", () => undefined)
  blocker.listen(2181, "127.0.0.1")
  onTestFinished(() => void blocker.close())
  const { output, ended } = start()
  const code = await ended
  const parts =
    /\$ npm run check:model[^]*All as expected[^]*\$ npm run campaign[^]*no property is violated[^]*was killed[^]*No violations of the 23 guarantees/
  expect({ code, output: output() }).toEqual({ code: 0, output: expect.stringMatching(parts) as unknown })
})

it.each(["$ npm run campaign", "was killed"])("leaves nothing behind after a signal at %s", { timeout }, async (text) => {
  const { child, output, ended } = start()
  await vi.waitFor(() => expect(output()).toContain(text), { timeout })
  child.kill("SIGINT")
  expect(await ended).toBe(130)
  expect(() => process.kill(-child.pid!, 0)).toThrow("ESRCH")
  expect(existsSync(/data and logs: (\S+)/.exec(output())?.[1] ?? "")).toBe(false)
})

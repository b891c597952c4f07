/** The shell as a child process. */
import { expect, it, onTestFinished } from "vitest"
import { freePorts } from "../../../properties/campaigns/processes/real/ports.ts"
import { startCommand } from "../zk-server/process.ts"

it("ends if it must wait for a connection, and no server is reachable", async () => {
  const [port = 0] = await freePorts(1)
  const command = startCommand(["cli", "-server", `127.0.0.1:${port}`, "-timeout", "500", "-waitforconnection"])
  onTestFinished(() => void command.child.kill("SIGKILL"))
  expect(await command.ended).toBe(1)
  expect(command.err()).toContain("no connection")
})

/** Runs the conformance suite against a server process with an injected deviation. */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { expect } from "vitest"
import { deviations } from "../../../properties/worlds/mutants/answers.ts"
import { freePort } from "../../../properties/campaigns/processes/real/ports.ts"
import { connect } from "../../../src/client/connect.ts"
import { newFolder } from "../../apache/servers.ts"
import { differingIn, runCommand } from "./run-command.ts"

const stepsMax = 10

const startServer = async (deviation: string) => {
  const [folder, port] = [newFolder(), await freePort()]
  const config = join(folder, "zoo.cfg")
  const settings = [
    "clientPortAddress=127.0.0.1",
    "admin.enableServer=false",
    "extendedTypesEnabled=true",
    "forceSync=no",
    "preAllocSize=64",
  ]
  writeFileSync(config, [`dataDir=${folder}`, `clientPort=${port}`, ...settings].join("\n"))
  const program = fileURLToPath(new URL("deviant-server.ts", import.meta.url))
  const env = { ...process.env, ZOOCHECK_DEVIATION: deviation }
  const child = spawn(process.execPath, [program, "server", "start-foreground", config], { env, stdio: "ignore" })
  const exited = once(child, "exit")
  const stop = async (): Promise<void> => {
    child.kill("SIGKILL")
    await exited
  }
  const target = `127.0.0.1:${port}`
  const client = await connect(target, { connectTimeoutMs: 120_000 }).catch(async (error: unknown) => {
    await stop()
    throw error
  })
  await client.close()
  return { target, [Symbol.asyncDispose]: stop }
}

export const expectFound = async (name: string): Promise<void> => {
  const { id = "" } = deviations[name] ?? {}
  await using server = await startServer(name)
  const { target } = server
  // The limit is a number instead of a time, so that the result does not depend on the machine.
  const limits =
    id === "generated/" ? { conversations: 1000, stop: true, area: "stats,errors,multi,permissions,watches,operations" } : { case: id }
  const { code, text } = await runCommand({ target, json: true, ...limits })
  const [row] = differingIn(text)
  expect([code, row?.id.slice(0, id.length)]).toEqual([1, id])
  expect(row?.requests?.length).toBeLessThanOrEqual(stepsMax)
  const [, flag = "", value] = /--(case|replay) (\S+)/.exec(row?.command ?? "") ?? []
  const again = await runCommand({ target, json: true, [flag]: value })
  expect(differingIn(again.text).map(({ here }) => here)).toEqual([row?.here])
}

/** Runs the conformance suite against a server process with an injected deviation. */
import { fileURLToPath } from "node:url"
import { expect } from "vitest"
import { deviations } from "../../../properties/worlds/server/mutants/answers.ts"
import { connect } from "../../../src/client/connect.ts"
import { ownProgram } from "../../../src/testing/programs.ts"
import { formatAddress } from "../../../src/wire/address.ts"
import { singleServer } from "../../apache/ensemble-files.ts"
import { newFolder } from "../../apache/servers.ts"
import { differingIn, runCommand } from "./run-command.ts"

const stepsMax = 10

const startServer = async (deviation: string) => {
  const server = await singleServer(newFolder(), { extendedTypesEnabled: true, forceSync: "no", preAllocSize: 64 })
  const script = fileURLToPath(new URL("deviant-server.ts", import.meta.url))
  const program = { command: process.execPath, arguments: [script, ...ownProgram.arguments] }
  server.start({ program, env: { ...process.env, ZOOCHECK_DEVIATION: deviation } })
  const { kill: stop } = server
  const target = formatAddress(server.address)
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

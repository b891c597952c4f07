/** Runs the ledger service while the leaders of its ensemble are killed. */
import { setTimeout as sleep } from "node:timers/promises"
import { expect, type TestContext } from "vitest"
import { connect, group, queue } from "../../../src/client/index.ts"
import { ensemble } from "../../../src/testing/index.ts"
import { runInstance, type Witness } from "./ledger-service.ts"

export const expectEveryStepOnce = async (seconds: number, killEveryMs: number, { annotate }: TestContext): Promise<void> => {
  await using servers = await ensemble(3)
  await using reader = await connect(servers.connectString, { sessionTimeoutMs: 20_000 })
  for (const name of ["tasks", "ledger"]) await reader.create(`/service/${name}`, "", { parents: true })
  for (const name of ["config", "balance"]) await reader.create(`/service/${name}`, "0")

  const names = ["a", "b", "c"]
  const witness: Witness = { holders: new Set(), leaders: new Set(), wrong: [] }
  const stop = new AbortController()
  const clients = await Promise.all(names.map(() => connect(servers.connectString, { sessionTimeoutMs: 4000, renewSession: true })))
  const running = Promise.all(clients.map((client, index) => runInstance(client, names[index] ?? "", witness, stop.signal)))

  const endsMs = performance.now() + seconds * 1000
  let kills = 0
  while (performance.now() < endsMs) {
    const next = sleep(killEveryMs)
    // The next leader is killed only after all servers have started, which takes longer on a busy machine.
    await servers.restart("leader")
    kills += 1
    await next
  }
  const members = group(reader, "/service/members")
  while ((await members.members()).size < names.length) await sleep(50)
  while ((await reader.getChildren("/service/ledger")).children.length <= kills) await sleep(50)
  stop.abort()
  await running
  await reader.sync("/")
  const scheduled = Number((await reader.getData("/service/config")).data.toString())
  const tasks = queue(reader, "/service/tasks")
  const open: number[] = []
  for (let task = await tasks.poll(); task !== undefined; task = await tasks.poll()) open.push(Number(task.toString()))
  const entered = (await reader.getChildren("/service/ledger")).children.map(Number)
  const steps = new Set([...entered, ...open])
  // The last leader may have scheduled a step without counting it in the configuration.
  steps.delete(scheduled + 1)
  expect(witness.wrong).toEqual([])
  expect([...steps].toSorted((x, y) => x - y)).toEqual(Array.from({ length: scheduled }, (_, index) => index + 1))
  const balance = Number((await reader.getData("/service/balance")).data.toString())
  expect(balance).toBe(entered.reduce((sum, step) => sum + step, 0))
  expect(entered.length).toBeGreaterThan(kills)
  await annotate(`${kills} leaders killed, ${entered.length} steps done, ${open.length} open`)
  await Promise.all(clients.map((client) => client.close()))
}

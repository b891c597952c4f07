/** A voter without `reconfigEnabled` keeps the members of its files, so it must not count for a change that its quorums can bypass. */
import { appendFileSync, readFileSync, writeFileSync } from "node:fs"
import { expect, it, onTestFinished } from "vitest"
import { growing } from "./growing.ts"

it("follows a change of one voter, and stays outside after a second one until it has the key", async () => {
  const all = await growing(4)
  onTestFinished(all.stop)
  for (const id of [1, 2, 3]) await all.start(id, [1, 2, 3])
  await all.leads(1, 2, 3)
  await all.kill(1)
  const file = all.configFile(1)
  writeFileSync(file, readFileSync(file, "utf8").replace("reconfigEnabled=true", ""))
  await all.leads(2, 3)
  await all.start(1, [])
  await all.start(4, [1, 2, 3, 4])
  const client = await all.client(2, 3)
  await all.serves(4, "follower")
  await all.change(client, { add: all.line(4) })
  await all.serves(1, "follower")
  await all.change(client, { remove: String((await all.leads(2, 3)) === 2 ? 3 : 2) })
  await expect.poll(() => all.log(1), { timeout: 30_000 }).toMatch(/can have a quorum without those in .*; set reconfigEnabled=true/)
  expect(await all.modeOf(1)).toBeUndefined()
  await all.kill(1)
  appendFileSync(file, "\nreconfigEnabled=true\n")
  await all.start(1, [])
  await all.serves(1, "follower")
})

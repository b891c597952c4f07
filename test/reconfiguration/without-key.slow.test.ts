/** A voter without `reconfigEnabled` keeps the members of its files, so no change may let its quorums bypass the new ones. */
import { appendFileSync, readFileSync, writeFileSync } from "node:fs"
import { expect, it, onTestFinished } from "vitest"
import { ReconfigDisabled } from "../../src/client/index.ts"
import { growing } from "./growing.ts"

it("a leader changes one voter, and refuses a second change until all voters have the key", async () => {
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
  const leader = await all.leads(2, 3)
  const removal = { remove: String(leader === 2 ? 3 : 2) }
  await expect(all.change(client, removal)).rejects.toBeInstanceOf(ReconfigDisabled)
  expect(all.log(leader)).toContain("set reconfigEnabled=true on server 1")
  await all.kill(1)
  appendFileSync(file, "\nreconfigEnabled=true\n")
  await all.start(1, [])
  await all.serves(1, "follower")
  expect(await all.change(client, removal)).not.toContain(`server.${removal.remove}=`)
})

/** The advice of `zoocheck audit data` for the files of real servers leads to the predicted repair. */
import { readdirSync } from "node:fs"
import { join } from "node:path"
import { expect, it } from "vitest"
import { auditData } from "../../../src/audit/data.ts"
import { connect } from "../../../src/client/connect.ts"
import { logsIn } from "../../../src/store/storage/directory.ts"
import { recordsIn } from "../../../src/store/storage/log-record.ts"
import { ensemble } from "../../../src/testing/index.ts"
import { damage, newFolder } from "./copies.ts"

it("a damaged member only has to start, and its old files are a note afterwards", async () => {
  const dataDir = newFolder()
  await using three = await ensemble(3, { config: { dataDir } })
  const ids = three.servers.map(({ id }) => id)
  const folders = readdirSync(dataDir)
    .toSorted()
    .map((name) => join(dataDir, name))
  const client = await connect(three.connectString)
  await client.close()
  const areAllLogging = (): boolean => folders.every((folder) => recordsIn(readdirSync(join(folder, "version-2"))).length > 0)
  await expect.poll(areAllLogging, { timeout: 60_000 }).toBe(true)
  await Promise.all(ids.map(three.kill))
  const files = join(folders[1] ?? "", "version-2")
  damage(join(files, logsIn(readdirSync(files))[0]?.name ?? ""), 0)

  const before = await auditData(folders)
  expect(before.summary).toBe("Start all servers: the intact ones are a quorum, and their leader repairs server 2.")

  await Promise.all(ids.map(three.start))
  await Promise.all(ids.map(three.kill))
  const { verdict, findings, servers } = await auditData(folders)
  expect([verdict, servers.filter(({ loss }) => loss !== null)]).toEqual(["consistent", []])
  expect(findings).toContainEqual(expect.objectContaining({ rule: "files-set-aside", server: 2 }))
})

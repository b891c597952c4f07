/** A server of zoocheck cannot restore a backup while a server of Apache ZooKeeper leads, and says so. */
import { readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it } from "vitest"
import { freePorts } from "../../properties/campaigns/processes/real/ports.ts"
import { runAdmin } from "../../src/cli/zk-server/admin.ts"
import { connect } from "../../src/client/connect.ts"
import { ensembleOf } from "./ensemble.ts"

it("a follower of Apache's leader refuses to restore a backup", { timeout: 600_000 }, async (context) => {
  const ensemble = await ensembleOf(context, { 1: "zoocheck", 2: "Apache", 3: "Apache" }, { first: [2, 3] })
  await ensemble.untilServing("Apache's servers serve")
  const [port = 0] = await freePorts(1)
  const { config, folder } = ensemble.place(1)
  const http = `admin.serverAddress=127.0.0.1\nadmin.serverPort=${port}`
  writeFileSync(config, readFileSync(config, "utf8").replace("admin.enableServer=false", http))
  ensemble.start(1)
  await ensemble.untilServing("all serve")
  const admin = async (command: string) => {
    let text = ""
    const streams = { out: (some: string) => void (text += some), err: (some: string) => void (text += some) }
    const request = {
      url: `http://127.0.0.1:${port}`,
      command,
      file: join(folder, "backup"),
      auth: "digest root:pw",
      ca: undefined,
      cert: undefined,
    }
    return { code: await runAdmin(request, streams), text }
  }
  expect(await admin("snapshot")).toMatchObject({ code: 0 })
  await using client = await connect(`127.0.0.1:${ensemble.place(2).clientPort}`)
  await client.create("/later")
  await ensemble.untilSame("all have the node")
  const refusal = "the leader cannot restore backups for this server; if it runs zoocheck, send the backup to it"
  expect(await admin("restore")).toEqual({ code: 1, text: expect.stringContaining(refusal) })
  expect(await ensemble.untilServing("all still serve")).not.toBe(1)
})

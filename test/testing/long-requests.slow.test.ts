/** Requests up to the limit of jute.maxbuffer pass through the quorum, the logs and recovery. */
import { expect, it } from "vitest"
import { connect } from "../../src/client/index.ts"
import { ensemble } from "../../src/testing/index.ts"

it("an ensemble replicates and recovers data of 3 MB if jute.maxbuffer allows it", async () => {
  await using servers = await ensemble(3, { config: { "jute.maxbuffer": 5_000_000 } })
  const data = Buffer.alloc(3_000_000, "x")
  const options = { requestBytesMax: 5_000_000 }
  for (const { id, connectString } of servers.servers) {
    await using client = await connect(connectString, options)
    await client.create(`/${id}`, data)
  }
  await servers.restart("leader")
  for (const { connectString } of servers.servers) {
    await using client = await connect(connectString, options)
    await client.sync("/")
    for (const { id } of servers.servers) expect((await client.getData(`/${id}`)).data.length).toBe(data.length)
  }
})

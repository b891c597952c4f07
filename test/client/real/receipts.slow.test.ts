/** Receipts on a real server, after another client has protected their recipe. */
import { expect, it, onTestFinished } from "vitest"
import * as zk from "../../../src/client/index.ts"
import { digestOf } from "../../../src/server/client-port/authentication.ts"
import { standalone } from "../../../src/testing/index.ts"

it("a stranger can neither stop nor observe a protected recipe through its former receipt, also below a chroot", async () => {
  const server = await standalone()
  onTestFinished(() => server.stop())
  await using stranger = await zk.connect(server.connectString)
  const changes = {
    add: (client: zk.Client) => zk.counter(client, "/app").add(1),
    put: (client: zk.Client) => zk.queue(client, "/app").put("x"),
  }
  for (const [name, change] of Object.entries(changes)) {
    await stranger.create(`/${name}/app`, "", { parents: true })
    await using client = await zk.connect(`${server.connectString}/${name}`)
    await client.addAuth("digest", "app:secret")
    const receipts = async () => (await stranger.getChildren(`/${name}/_receipts`)).children.map((one) => `/${name}/_receipts/${one}`)
    await change(client)
    const [open = ""] = await receipts()
    await stranger.setACL(`/${name}/app`, [{ perms: 31, scheme: "digest", id: digestOf("app:secret", "sha1") }])
    await stranger.setACL(open, zk.readOnlyAcl)
    await change(client)
    const [closed = "", ...others] = await receipts()
    expect(others).toEqual([])
    await expect(stranger.getData(closed)).rejects.toThrow(zk.NoAuth)
  }
})

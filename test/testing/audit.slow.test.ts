/** `zoocheck audit diff` compares a running server with its own files. */
import { afterAll, beforeAll, expect, it } from "vitest"
import { auditDiff } from "../../src/audit/diff.ts"
import { connect } from "../../src/client/connect.ts"
import { standalone, type TestEnsemble } from "../../src/testing/index.ts"
import { fourLetters } from "../apache/four-letter-words.ts"

let server: TestEnsemble
beforeAll(async () => {
  server = await standalone({ config: { "4lw.commands.whitelist": "*" } })
})
afterAll(() => server.stop())

it("a running server has the tree that its files lead to", async () => {
  const client = await connect(server.connectString)
  for (const path of ["/a", "/a/b", "/a/b/c", "/umläut"]) await client.create(path, `of ${path}`)
  await client.create("/a/eph", "", { ephemeral: true })
  await client.setData("/a", "changed")
  await client.delete("/a/b/c")
  await client.setACL("/a/b", [{ perms: 31, scheme: "digest", id: "user:password" }])
  const port = Number(server.connectString.split(":").at(-1))
  const [, dataDir = ""] = /^dataDir=(.*)\/version-2$/m.exec((await fourLetters(port, "conf")) ?? "") ?? []

  const same = await auditDiff(dataDir, server.connectString)
  // The client may not read /a/b.
  expect(same).toMatchObject({ differences: [], nodes: 0, hidden: ["/a/b"], second: { nodes: same.first.nodes - 1 } })

  const before = same.first.at
  await client.create("/later", "")
  const later = await auditDiff(dataDir, server.connectString, { at: { epoch: 0, counter: Number(before) } })
  expect(later.differences).toMatchObject([
    { path: "/later", kind: "only second", cause: { session: expect.stringMatching(/^0x/) as unknown } },
  ])
  await client.close()
})

it("a tree without a readable root is not compared", async () => {
  await using closed = await standalone()
  await using client = await connect(closed.connectString)
  await client.create("/a", "")
  await client.setACL("/", [{ perms: 31, scheme: "digest", id: "user:password" }])
  await expect(auditDiff(closed.connectString, server.connectString)).rejects.toThrow(
    `${closed.connectString}: the client has no permission to read /`,
  )
  const absent = `${server.connectString}/none`
  await expect(auditDiff(absent, server.connectString)).rejects.toThrow(`${absent}: the chroot does not exist`)
})

it("compares every server of a connect string", async () => {
  await using one = await standalone()
  await using two = await standalone()
  await using three = await standalone()
  const both = `${one.connectString},${two.connectString}`
  expect(await auditDiff(both, three.connectString)).toMatchObject({ verdict: "holds", first: { name: both } })

  await using client = await connect(two.connectString)
  await client.create("/extra", "")
  const differing = { name: two.connectString }
  expect(await auditDiff(both, three.connectString)).toMatchObject({ verdict: "violated", first: differing })
  expect(await auditDiff(three.connectString, both)).toMatchObject({ verdict: "violated", second: differing })
})

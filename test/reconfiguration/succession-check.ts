/** Removes the leader of a mixed ensemble, and checks that its successor leads without an election. */
import { expect, type TestContext } from "vitest"
import { connect } from "../../src/client/index.ts"
import type { Kind } from "../apache/ensemble.ts"
import { mixedOf, unlessLost, write } from "./mixed.ts"

const epochOf = (zxid: string | undefined): number => Number(BigInt(zxid ?? 0) >> 32n)

export type Kinds = readonly [leading: Kind, first: Kind, second: Kind]

export const expectSuccession = async ([leading, first, second]: Kinds, context: TestContext): Promise<void> => {
  const ensemble = await mixedOf(context, { 1: first, 2: second, 3: leading })
  ensemble.join([1, 3], [1, 2, 3])
  expect(await ensemble.untilServing("two of three serve")).toBe(3)
  ensemble.join([2], [1, 2, 3])
  await ensemble.untilServing("all serve")

  const client = await connect(`127.0.0.1:${ensemble.place(1).clientPort}`, { connectTimeoutMs: 60_000 })
  await client.create("/first", "x")
  const before = epochOf((await ensemble.status(3))?.zxid)
  // The leader resigns while writes are in progress.
  const writes = Promise.allSettled(Array.from({ length: 200 }, () => client.create("/written-", "x", { sequential: true })))
  await unlessLost(client.ask({ _tag: "reconfig", joiningServers: null, leavingServers: "3", newMembers: null, curConfigId: -1n }))
  await writes
  const next = await ensemble.untilServing("all serve under the next leader")
  const outputs = ensemble.running().map((id) => ensemble.process(id).output())
  // Only Apache's learners print the name.
  const names = outputs.flatMap((output) => /Suggested leader: (\d)/.exec(output)?.slice(1) ?? [])
  if (first === "Apache" || second === "Apache") expect(new Set(names.map(Number))).toEqual(new Set([next]))
  expect(outputs.join("")).not.toContain("other voters look for a leader again")
  await write(client)
  // An election without a result would have increased the epoch, or have lasted until initLimit.
  expect(epochOf((await ensemble.status(next))?.zxid)).toBe(before + 1)
  await client.close({ timeoutMs: 0 })
}

/** Clients with earlier versions of zoocheck and with this one exclude each other. The earlier versions come from the history of the repository. */
import { expect, it } from "vitest"
import * as present from "../../src/client/index.ts"
import { standalone } from "../../src/testing/index.ts"
import { clientOf } from "./earlier-releases.ts"
import { checkersOf } from "./shared-recipes/checks.ts"
import { partiesOf } from "./shared-recipes/zoocheck.ts"

const locks = [
  ["lock", "lock"],
  ["writeLock", "writeLock"],
  ["readLock", "writeLock"],
  ["writeLock", "readLock"],
  ["lead", "lead"],
] as const

it.for([
  ["9f1394c", [...locks, ["lead", "campaign"]]],
  ["c947b549", [...locks, ["lead", "campaign"], ["campaign", "lead"], ["campaign", "campaign"], ["semaphore", "semaphore"]]],
] as const)("clients with release %s and with this version exclude each other", async ([release, pairs], context) => {
  const earlier = await clientOf(release, context)
  await using server = await standalone({ config: { "4lw.commands.whitelist": "*" } })
  await using old = await earlier.connect(server.connectString)
  await using client = await present.connect(server.connectString)
  const { excludeEachOther } = checkersOf(Number(server.connectString.split(":")[1]))
  const [before, now] = [partiesOf(earlier, old), partiesOf(present, client)]
  const waited = await Promise.all(
    pairs.flatMap(([one, other]) =>
      excludeEachOther(before[one], now[other]).map((check, order) => check(`/${one}-${other}-${order}`, 200)),
    ),
  )
  expect(waited).toEqual(waited.map(() => true))
})

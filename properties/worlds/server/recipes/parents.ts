/** Activities with the nodes that recipes create and remove, while applications store something in them. */
import { setTimeout as sleep } from "node:timers/promises"
import { counter, group, lock } from "../../../../src/client/recipes/index.ts"
import { ensurePath } from "../../../../src/client/recipes/parents.ts"
import { pick } from "../../../engine/ensembles.ts"
import { type Activities, type Activity, newsOf, tried } from "./worker.ts"

/** The longest time between the end of a recipe and a change of its parent, in ms. The parent is deleted at about this time. */
const laterMaxMs = 700

/** Changes a node above a recipe, or the node of a lock, at about the time of its deletion. After a confirmed change, the node must stay. */
const storeInParent: Activity = async ({ client, data, random, results }) => {
  const parent = `/recipes/accounts/${data()}`
  const isLock = random.chance(0.4)
  const lease = await (isLock ? lock(client, `${parent}/lock`) : group(client, parent).join("member"))
  const path = isLock && random.chance(0.5) ? `${parent}/lock` : parent
  const changes = [() => ensurePath(client, path), () => counter(client, path).add(1)]
  const change: () => Promise<unknown> = pick(random, path === parent ? [...changes, () => client.setData(path, "balance")] : changes)
  await lease.release()
  await sleep(random.between(0, laterMaxMs))
  if (await tried(change().then(() => true))) results.stored.push(path)
}

/** Uses a group of its own. Its nodes must disappear, unless the reply to their creation was lost. */
const leaveNothing: Activity = async (worker) => {
  const { client, data, undisturbed } = worker
  const path = `/recipes/temporary/${data()}`
  const news = newsOf(worker, path)
  const member = await undisturbed(() => group(client, `${path}/group`).join("member"))
  const { isLost } = news()
  await member.release()
  if (!isLost) while ((await client.exists(path)) !== null) await sleep(laterMaxMs)
}

export const parentActivities: Activities = [
  ["a change of a parent", storeInParent],
  ["the removal of parents", leaveNothing],
]

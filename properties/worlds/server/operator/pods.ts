/** Servers that return with new addresses, as pods do on Kubernetes. */
import { setTimeout as sleep } from "node:timers/promises"
import { pick } from "../../../engine/ensembles.ts"
import { namesOf, numbersOf } from "./site.ts"
import { empty, type Operator, start, stop, without, work } from "./steps.ts"

/** The time for which a DNS cache keeps an answer, in ms. */
const cachedMs = 30_000

/** Two of three servers return with empty volumes. The third one runs, but may pause, and does not get their new addresses for a while. */
export const loseTwoVolumes = async (operator: Operator): Promise<void> => {
  const { site, random, checks } = operator
  const installation = site.install(3, { hasNames: true })
  const { members } = installation
  await start(operator, members)
  await work(operator, installation)
  const intact = pick(random, members)
  const lost = without(members, [intact])
  await stop(operator, lost)
  empty(operator, lost)
  const { state, move } = site.names
  state.formerHost = pick(random, ["silent", "silent", "refuses"] as const)
  state.unpublished = pick(random, ["stale", "missing"] as const)
  // New pods look each other up for the first time, so only the third server has outdated answers.
  const publishers = lost.map(({ number }) => move(number, intact.machine.host))
  site.note(`${namesOf(lost)} have new addresses, and their names are ${state.unpublished} on server ${intact.number}`, {
    servers: numbersOf(members),
  })
  await sleep(random.skewed(0, 6000))
  const pauseMs = random.chance(0.5) ? random.between(0, site.initLimitMs - 2000) : 0
  if (pauseMs > 0) intact.process.pause()
  await Promise.all([start(operator, lost), sleep(pauseMs).then(() => (pauseMs > 0 ? intact.process.resume() : undefined))])
  // The new servers can reach the third one, so nobody needs to wait for the names.
  await checks.expectServed(installation, members)
  await sleep(random.between(0, cachedMs))
  for (const publish of publishers) publish()
  await checks.expectServed(installation, members)
  await stop(operator, members)
}

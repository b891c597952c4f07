/** Restores of an ensemble whose members have changed by `reconfig`, before or after the backup. */
import { pick } from "../../../engine/ensembles.ts"
import { type Installation, lineOf, type Server } from "./site.ts"
import { age, asInManual, backUp, type Operator, restartLeader, restore, scriptOf, start, stop, without, work } from "./steps.ts"
import { clear } from "./volumes.ts"

const lines = ["reconfigEnabled=true", "skipACL=yes"]

/** Adds a fourth participant, or removes one of four. With `missesOne`, another member is down meanwhile. */
const changeMembers = async (operator: Operator, installation: Installation, missesOne = false): Promise<void> => {
  const { site, random, checks } = operator
  const { members } = installation
  const leaving = members.length > 3 ? [pick(random, members)] : []
  const joining = leaving.length > 0 ? [] : [installation.serverOf([1, 2, 3, 4].find((id) => members.every((one) => one.id !== id))!)]
  const next = [...without(members, leaving), ...joining]
  for (const server of joining) {
    clear(site, server, "the whole volume")
    site.configure(server, next)
    server.process.start()
    await checks.expectUp([server])
  }
  const absent = missesOne ? [pick(random, without(members, leaving))] : []
  await stop(operator, absent)
  await checks.reconfigure(
    pick(random, without(members, [...leaving, ...absent])),
    next.map((member) => lineOf(member)),
  )
  installation.members = next
  await start(operator, absent)
  await checks.expectMembers(installation)
  await stop(operator, leaving)
  await work(operator, installation)
}

/** Installs an ensemble, and changes its members. One of the returned backups is older than all changes. */
const grow = async (operator: Operator) => {
  const installation = operator.site.install(3, { lines })
  await start(operator, installation.members)
  await work(operator, installation)
  // A snapshot of this time has the initial configuration.
  await age(operator, installation, installation.members, 4)
  const backups = [backUp(operator, installation)]
  for (let left = operator.random.between(1, 3); left > 0; left -= 1) {
    await age(operator, installation, installation.members, 3)
    await changeMembers(operator, installation)
    backups.push(backUp(operator, installation))
  }
  return { installation, backups }
}

/** Restores a backup on the same servers, or on three others while the original may still run, and then changes the members again. */
export const restoreAfterReconfiguration = async (operator: Operator, place: "in place" | "elsewhere"): Promise<void> => {
  const { site, random, checks } = operator
  const known = site.servers.length
  const { installation: original, backups } = await grow(operator)
  const backup = pick(random, backups)
  const strangers: readonly Server[] = place === "in place" ? [] : site.servers.slice(known)
  const restored = place === "in place" ? original : site.install(3, { lines })
  const { members: first } = restored
  if (place === "in place" || random.chance(0.5)) await stop(operator, original.members)
  // A rebuilt machine has the same lines, but without the version of the others' files.
  const rebuilt = place === "in place" && random.chance(0.3) ? first.slice(-1) : []
  restore(operator, first, backup, rebuilt.length > 0 ? asInManual : scriptOf(random))
  for (const server of rebuilt) site.configure(server, first)
  restored.nodes = { acknowledged: new Set(backup.nodes.acknowledged), requested: new Set(backup.nodes.requested) }
  const startAndCheck = async (): Promise<void> => {
    await start(operator, restored.members, 10_000)
    await checks.expectMembers(restored, strangers)
    await work(operator, restored)
  }
  // A container gets its first zoo.cfg back at each start.
  const isContainer = place === "elsewhere" && random.chance(0.3)
  const restart = async (): Promise<void> => {
    await stop(operator, restored.members)
    if (isContainer) for (const server of restored.members) if (first.includes(server)) site.configure(server, first)
    await startAndCheck()
  }
  await startAndCheck()
  if (random.chance(0.5)) await restart()
  await changeMembers(operator, restored, random.chance(0.5))
  await restartLeader(operator, restored, restored.members)
  await checks.expectMembers(restored, strangers)
  await restart()
  await stop(operator, [...restored.members, ...original.members])
}

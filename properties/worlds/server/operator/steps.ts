/** The steps of which the procedures of an operator consist. */
import { setTimeout as sleep } from "node:timers/promises"
import { statusOf } from "../../../../src/audit/live/clients/status.ts"
import type { Random } from "../../../../src/base/random.ts"
import { initialize } from "../../../../src/server/config/data-folders.ts"
import { pick } from "../../../engine/ensembles.ts"
import { someOf } from "../shape.ts"
import type { Checks } from "./checks.ts"
import { type Installation, namesOf, numbersOf, type Nodes, type Server, type Site } from "./site.ts"
import { clear, type Copy, filesOf, isHistory, nodesIn, put, type Selection, selections } from "./volumes.ts"

/** All files of a server at some time, and the nodes of their history. */
export type Backup = { readonly about: string; readonly files: readonly Copy[]; readonly nodes: Nodes }

export type Operator = {
  readonly site: Site
  readonly checks: Checks
  readonly random: Random
  /** The ensemble that the procedures are about. */
  readonly main: Installation
  /** The backups of its present history, the oldest first. */
  readonly backups: Backup[]
  readonly count: (name: string) => void
}

export const selectionNames = Object.keys(selections) as readonly Selection[]

/** The time within which an operator starts servers together. */
const togetherMs = 2000

export const shuffled = (random: Random, servers: readonly Server[]): readonly Server[] => someOf(random, servers, servers.length)
export const without = (servers: readonly Server[], left: readonly Server[]): readonly Server[] =>
  servers.filter((one) => !left.includes(one))
export const isQuorum = (servers: readonly Server[], { members }: Installation): boolean => 2 * servers.length > members.length
export const minorityOf = ({ random, main: { members } }: Operator): readonly Server[] =>
  someOf(random, members, random.between(1, Math.floor((members.length - 1) / 2)))

const leaderAmong = async (servers: readonly Server[]): Promise<Server | undefined> => {
  const statuses = await Promise.all(servers.map(({ clientPort }) => statusOf(clientPort)))
  return servers.find((_, at) => statuses[at]?.mode === "leader")
}

/** Starts the servers in a random order, within about this time. Sometimes the last one crashes in its first steps, and starts again. */
export const start = async ({ site, random, count }: Operator, servers: readonly Server[], withinMs = togetherMs): Promise<void> => {
  const ordered = shuffled(random, servers)
  for (const [index, server] of ordered.entries()) {
    if (index > 0) await sleep(random.skewed(0, withinMs / servers.length))
    if (index === ordered.length - 1 && random.chance(0.2) && (await site.startAndCrash(server, random)))
      count("crashes soon after a start")
    server.process.start()
  }
}

/** Creates the file `initialize`, so that these servers begin without the other voters. */
export const declareNew = ({ site }: Operator, servers: readonly Server[]): void => {
  site.note(`the operator declares ${namesOf(servers)} as new`, { servers: numbersOf(servers) })
  for (const { home } of servers) site.tree.replace(`${home}/data/${initialize}`, "", site.world.now())
}

export const stop = async ({ site, random }: Operator, servers: readonly Server[]): Promise<void> => {
  for (const server of shuffled(random, servers)) await site.stop(server, random)
}

/** Lets clients write, and waits until every server has logged that. */
export const work = async ({ checks, random }: Operator, installation: Installation, servers = installation.members): Promise<void> => {
  await checks.expectServed(installation, shuffled(random, servers), random.skewed(1, 30))
  await sleep(random.between(200, 2000))
}

/** Restarts the leader among these servers, which begins a new epoch. */
export const restartLeader = async (operator: Operator, installation: Installation, servers: readonly Server[]): Promise<void> => {
  const leader = (await leaderAmong(servers)) ?? pick(operator.random, servers)
  const others = without(servers, [leader])
  await stop(operator, [leader])
  if (isQuorum(others, installation)) await operator.checks.expectUp(others)
  else await sleep(operator.random.skewed(0, 15_000))
  leader.process.start()
  await operator.checks.expectUp(servers)
}

/** Lets an ensemble go through up to `most` further epochs. Clients write in them, unless the ensemble is to stay empty. */
export const age = async (
  operator: Operator,
  installation: Installation,
  servers: readonly Server[],
  most: number,
  isEmpty = false,
): Promise<void> => {
  for (let left = operator.random.between(0, most); left > 0; left -= 1) {
    if (operator.random.chance(0.5)) await restartLeader(operator, installation, servers)
    else {
      await stop(operator, servers)
      await start(operator, servers)
    }
    await (isEmpty ? operator.checks.expectUp(servers) : work(operator, installation, servers))
  }
}

/** Copies the files of a running member. */
export const backUp = ({ site, random }: Operator, { members, nodes }: Installation, running = members): Backup => {
  const server = pick(random, running)
  const files = filesOf(site, server)
  const inFiles = nodesIn(files.filter(isHistory))
  const acknowledged = new Set([...nodes.acknowledged].filter((node) => inFiles.has(node)))
  const about = `server ${server.number} at ${(site.world.now() / 1000).toFixed(3)} s`
  return { about, files, nodes: { acknowledged, requested: new Set(nodes.requested) } }
}

/** Lets clients write to the main ensemble, and adds a backup of it. */
export const workAndBackUp = async (operator: Operator): Promise<void> => {
  await work(operator, operator.main)
  operator.backups.push(backUp(operator, operator.main))
  await work(operator, operator.main)
}

/** The files that a restore removes first, and those that it copies. */
export type Script = { readonly removed: Selection | undefined; readonly copied: Selection }

/** The script of docs/backup.md. */
export const asInManual: Script = { removed: "the whole volume", copied: "the snapshots and logs" }

export const wholeVolume: Script = { removed: "the whole volume", copied: "the whole volume" }

export const scriptOf = (random: Random): Script =>
  random.chance(0.3)
    ? { removed: "Apache's files", copied: pick(random, ["the snapshots and logs", "Apache's files"] as const) }
    : { removed: "the whole volume", copied: pick(random, selectionNames) }

export const restore = (
  { site, count }: Operator,
  servers: readonly Server[],
  { about, files }: Backup,
  { removed, copied }: Script,
): void => {
  site.note(`the operator removes ${removed ?? "nothing"} on ${namesOf(servers)}, and copies ${copied} of ${about}`, {
    servers: numbersOf(servers),
  })
  count(`restores that remove ${removed ?? "nothing"}, and copy ${copied}`)
  for (const server of servers) {
    if (removed !== undefined) clear(site, server, removed)
    put(site, server, files.filter(selections[copied]))
  }
}

export const empty = ({ site }: Operator, servers: readonly Server[]): void => {
  site.note(`the operator empties ${namesOf(servers)}`, { servers: numbersOf(servers) })
  for (const server of servers) clear(site, server, "the whole volume")
}

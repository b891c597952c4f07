/**
 * The procedures of an operator, with their mistakes. Each begins and ends with an ensemble whose members all serve.
 *
 * Some mistakes leave files that are a correct state of the same ensemble, so no server can notice them. The procedures leave them out:
 *
 * - A running copy of the same ensemble's volumes. It has the ensemble's id.
 * - A complete but old volume on a minority that votes before it has caught up. It looks like a server that was down.
 */
import { setTimeout as sleep } from "node:timers/promises"
import type { Random } from "../../../../src/base/random.ts"
import { pick } from "../../../engine/ensembles.ts"
import { someOf } from "../shape.ts"
import type { Machine } from "../system/world.ts"
import { loseTwoVolumes } from "./pods.ts"
import { restoreAfterReconfiguration } from "./reconfigurations.ts"
import { type Installation, namesOf, numbersOf, noNodes, type Server } from "./site.ts"
import {
  age,
  asInManual,
  backUp,
  type Backup,
  declareNew,
  empty,
  isQuorum,
  minorityOf,
  type Operator,
  restartLeader,
  restore,
  type Script,
  scriptOf,
  selectionNames,
  shuffled,
  start,
  stop,
  wholeVolume,
  without,
  work,
} from "./steps.ts"
import { clear, keepThree } from "./volumes.ts"

/** The greatest number of members. */
const membersMax = 6

/** Lost writes can look like an uncommitted tail, whose files a server keeps without a warning. */
const anyLevel = true

/** Installs another ensemble, and starts its servers, except those on the given machines. It often gets a later epoch than the main one. */
const startOther = async (operator: Operator, isEmpty: boolean, machines?: ReadonlyMap<number, Machine>): Promise<Installation> => {
  const other = operator.site.install(3, { machines })
  const running = other.members.filter(({ id }) => machines?.has(id) !== true)
  if (machines !== undefined) declareNew(operator, running)
  await start(operator, running)
  await (isEmpty ? operator.checks.expectUp(running) : work(operator, other, running))
  await age(operator, other, running, 6, isEmpty)
  return other
}

const backupOfOther = async (operator: Operator): Promise<Backup> => {
  const other = await startOther(operator, false)
  const backup = backUp(operator, other)
  await stop(operator, other.members)
  return backup
}

/** Makes a backup the history of the main ensemble. It can get a new id, so the other backups and the volumes of former members are given up. */
const returnTo = ({ site, main, backups }: Operator, backup: Backup): void => {
  main.nodes = { acknowledged: new Set(backup.nodes.acknowledged), requested: new Set(backup.nodes.requested) }
  backups.length = 0
  const former = without(site.servers, main.members).filter(({ id, number }) => id === number)
  for (const server of former) clear(site, server, "the whole volume")
}

/** Stops a minority, and waits until the others have a leader of their own. */
const takeOut = async (operator: Operator, servers: readonly Server[]): Promise<readonly Server[]> => {
  const others = without(operator.main.members, servers)
  await stop(operator, servers)
  await operator.checks.expectServed(operator.main, others)
  return others
}

// Restores

const restoreEverywhere = async (operator: Operator, backup: Backup, script: Script): Promise<void> => {
  const { main, checks } = operator
  await stop(operator, main.members)
  restore(operator, main.members, backup, script)
  returnTo(operator, backup)
  await start(operator, main.members, 10_000)
  await checks.expectServed(main, main.members)
}

const restoreOnAll = async (operator: Operator): Promise<void> => {
  const { random, main, backups } = operator
  await age(operator, main, main.members, 2)
  await restoreEverywhere(operator, random.chance(0.25) ? await backupOfOther(operator) : pick(random, backups), scriptOf(random))
}

/** With the epoch files, this is a volume that was reset to an earlier time. */
const restoreOnMinority = async (operator: Operator): Promise<void> => {
  const { random, main, backups, checks } = operator
  await age(operator, main, main.members, 2)
  const victims = minorityOf(operator)
  await checks.underLoad(main, main.members, random, async () => {
    const others = await takeOut(operator, victims)
    const script = scriptOf(random)
    restore(operator, victims, pick(random, backups), random.chance(0.15) ? { ...script, removed: undefined } : script)
    await checks.withoutElection(others, async () => {
      await start(operator, victims)
      await checks.expectServed(main, main.members)
    })
  })
}

/** The forgotten servers run, and have the newest history. So the restore has no effect. */
const restoreOnMajority = async (operator: Operator): Promise<void> => {
  const { random, main, backups, checks } = operator
  const victims = without(main.members, minorityOf(operator))
  await stop(operator, victims)
  restore(operator, victims, pick(random, backups), asInManual)
  await start(operator, victims, 10_000)
  await checks.expectServed(main, main.members)
}

const restoreIntoNew = async (operator: Operator): Promise<void> => {
  const { random, main, backups, checks, count } = operator
  const backup = pick(random, backups)
  await stop(operator, main.members)
  empty(operator, main.members)
  main.nodes = noNodes()
  await start(operator, main.members)
  await checks.expectUp(main.members)
  await age(operator, main, main.members, 3, true)

  const restored = someOf(random, main.members, random.skewed(1, main.members.length))
  const others = without(main.members, restored)
  const othersContinue = isQuorum(others, main) && random.chance(0.3)
  await stop(operator, othersContinue ? restored : main.members)
  restore(operator, restored, backup, scriptOf(random))
  const expectTraceable = checks.noteFiles(main.members)
  await start(operator, restored)
  await sleep(random.between(1000, 8000))
  if (othersContinue) {
    // An ensemble that serves need not give way, so only the weaker property holds. The operator then reads the manual.
    count("restores beside an empty ensemble that serves")
    await checks.expectUp(others)
    await checks.expectOneTree(main.members)
    await expectTraceable()
    return restoreEverywhere(operator, backup, asInManual)
  }
  returnTo(operator, backup)
  await start(operator, others)
  await checks.expectUp(main.members)
  await expectTraceable()
  await checks.expectServed(main, main.members)
}

// Other ensembles

/** The scripts after which the files show that they come from elsewhere. */
const foreignScripts: readonly Script[] = [
  wholeVolume,
  wholeVolume,
  asInManual,
  { removed: "the whole volume", copied: "Apache's files" },
  { removed: "Apache's files", copied: "the snapshots and logs" },
]

const foreignVolume = async (operator: Operator): Promise<void> => {
  const { random, main, checks } = operator
  const backup = await backupOfOther(operator)
  const victims = minorityOf(operator)
  await checks.underLoad(main, main.members, random, async () => {
    const others = await takeOut(operator, victims)
    restore(operator, victims, backup, pick(random, foreignScripts))
    const expectTraceable = checks.noteFiles(main.members)
    await checks.withoutElection(others, async () => {
      await start(operator, victims)
      await sleep(random.between(1000, 15_000))
    })
    await age(operator, main, others, 2)
    await checks.expectServed(main, others)
    await expectTraceable()
    // The remedy of docs/disks.md.
    await stop(operator, victims)
    await checks.expectUp(others)
    empty(operator, victims)
    await start(operator, victims)
    await checks.expectServed(main, main.members)
  })
}

/**
 * A script replaces only Apache's files, so the server keeps the id of its ensemble. With the foreign epoch files it can look like an intact
 * member, and win an election. So only the weaker property holds, and the operator then restores a backup.
 */
const foreignFilesWithoutId = async (operator: Operator): Promise<void> => {
  const { random, main, backups, checks } = operator
  const backup = await backupOfOther(operator)
  const victims = minorityOf(operator)
  const others = await takeOut(operator, victims)
  restore(operator, victims, backup, { removed: "Apache's files", copied: "Apache's files" })
  const expectTraceable = checks.noteFiles(main.members, anyLevel)
  await start(operator, victims)
  await sleep(random.between(1000, 5000))
  await restartLeader(operator, main, others)
  await checks.expectOneTree(main.members)
  await expectTraceable()
  await restoreEverywhere(operator, backups.at(-1)!, asInManual)
}

/** Each ensemble has the address in its zoo.cfg, so the stranger and the members of the main ensemble connect to each other. */
const reusedAddress = async (operator: Operator): Promise<void> => {
  const { site, random, main, checks } = operator
  const dead = pick(random, main.members)
  const others = await takeOut(operator, [dead])
  const id = dead.id <= 3 && random.chance(0.6) ? dead.id : random.between(1, 3)
  const isEmpty = random.chance(0.3)
  const other = await startOther(operator, isEmpty, new Map([[id, dead.machine]]))
  const stranger = other.serverOf(id)
  const neighbours = without(other.members, [stranger])
  const hasVolume = random.chance(0.8)
  if (hasVolume) restore(operator, [stranger], backUp(operator, other, neighbours), wholeVolume)
  await checks.underLoad(main, others, random, async () => {
    await checks.withoutElection([...others, ...neighbours], async () => {
      site.note(`server ${stranger.number} has the address of server ${dead.number}`, { servers: [stranger.number, dead.number] })
      stranger.process.start()
      await sleep(random.between(1000, 25_000))
    })
    await checks.expectServed(main, others)
    await age(operator, main, others, 2)
    // Without data, the stranger has nothing to tell the two ensembles apart.
    const serving = hasVolume && !isEmpty ? other.members : neighbours
    await checks.expectServed(other, serving)
    // The stranger may become the leader of its own ensemble.
    await checks.withoutElection(others, () => age(operator, other, serving, 2))
    await stop(operator, other.members)
    dead.process.start()
    await checks.expectServed(main, main.members)
  })
}

// Several histories among the members

/**
 * A majority begins another history while the other servers are down, from empty volumes or from a backup. Both histories can use the same
 * zxids, and either can win. So only the weaker properties hold, and the operator then restores a backup.
 */
const oldVolumesReturn = async (operator: Operator, isRestored: boolean): Promise<void> => {
  const { random, main, backups, checks } = operator
  const backup = pick(random, backups)
  await age(operator, main, main.members, 3)
  const late = minorityOf(operator)
  const early = without(main.members, late)
  await stop(operator, main.members)
  if (isRestored) {
    restore(operator, early, backup, { removed: "the whole volume", copied: pick(random, selectionNames) })
    returnTo(operator, backup)
  } else {
    empty(operator, early)
    main.nodes = noNodes()
  }
  declareNew(operator, early)
  await start(operator, early)
  await work(operator, main, early)
  await age(operator, main, early, 2)
  const expectTraceable = checks.noteFiles(main.members, anyLevel)
  await start(operator, late)
  await sleep(random.between(1000, 8000))
  await checks.expectOneTree(main.members)
  const restarted = someOf(random, main.members, random.between(1, main.members.length))
  await stop(operator, restarted)
  await start(operator, restarted)
  await sleep(random.between(5000, 10_000))
  await checks.expectOneTree(main.members)
  await expectTraceable()
  await restoreEverywhere(operator, backup, asInManual)
}

/** Each server first runs with only its own line, or with those of a part of the members. At most one of these ensembles gets nodes. */
const joinEnsembles = async (operator: Operator): Promise<void> => {
  const { site, random, main, checks } = operator
  await stop(operator, main.members)
  empty(operator, main.members)
  returnTo(operator, { about: "nothing", files: [], nodes: noNodes() })
  const first = someOf(random, main.members, random.skewed(1, main.members.length - 1))
  for (const members of [first, ...without(main.members, first).map((server) => [server])]) {
    const part = { ...main, members, nodes: members === first ? main.nodes : noNodes() }
    site.note(`an ensemble begins with ${namesOf(members)}`, { servers: numbersOf(members) })
    for (const server of members) site.configure(server, members)
    await start(operator, members)
    await checks.expectUp(members)
    await age(operator, part, members, 2, true)
    // Sessions are transactions, too.
    if (random.chance(0.5)) await checks.expectServed(part, members, members === first ? random.between(0, 1) : 0)
    await sleep(random.between(200, 2000))
  }
  if (random.chance(0.5)) await stop(operator, main.members)
  await changeTo(operator, main.members)
}

// Old files

const cleanUp = async (operator: Operator): Promise<void> => {
  const { site, random, main, checks, count } = operator
  await age(operator, main, main.members, 7)
  if (random.chance(0.5)) await stop(operator, main.members)
  for (const server of main.members) {
    const removed = keepThree(site, server).map(({ name }) => name)
    if (removed.length === 0) continue
    site.note(`a script removes ${removed.join(", ")} on server ${server.number}`, { servers: [server.number] })
    count("clean-ups that remove files")
  }
  await stop(operator, main.members)
  await start(operator, main.members)
  await checks.expectServed(main, main.members)
}

// Members

/**
 * Gives the main ensemble other members. New servers start, the remaining ones restart, and the removed ones stop, all in a random order. `dead` is
 * a member that never starts again.
 */
const changeTo = async (operator: Operator, members: readonly Server[], dead: readonly Server[] = []): Promise<void> => {
  const { site, random, main, checks } = operator
  const [joining, leaving] = [without(members, main.members), without(main.members, members)]
  const all = without([...main.members, ...joining], dead)
  const living = without(members, dead)
  // ZooKeeper's election does not check the former voters, so a leader can wait for them until initLimit.
  const mayLeadInVain = joining.length + leaving.length > 1 && !site.hasHeartbeats
  site.note(`the members change from ${namesOf(main.members)} to ${namesOf(members)}`, {
    servers: [...numbersOf(main.members), ...numbersOf(members)],
  })
  const change = async (): Promise<void> => {
    for (const [index, server] of shuffled(random, all).entries()) {
      if (index > 0) await sleep(random.skewed(0, 6000))
      await stop(operator, [server])
      if (leaving.includes(server)) continue
      site.configure(server, members)
      server.process.start()
    }
    main.members = members
    await checks.expectUp(living, mayLeadInVain ? site.initLimitMs : 0)
  }
  // Without a change, the servers have been separate ensembles.
  await (joining.length + leaving.length > 0 ? checks.underLoad(main, all, random, change) : change())
  await work(operator, main, living)
}

/** Returns servers that are no members. Former members may still have their old data. */
const spareServers = (operator: Operator, count: number): readonly Server[] => {
  const { main, random } = operator
  const ids = Array.from({ length: membersMax + 1 }, (_, at) => at + 1).filter((id) => !main.members.some((one) => one.id === id))
  const servers = ids.slice(0, count).map((id) => main.serverOf(id))
  if (random.chance(0.7)) empty(operator, servers)
  return servers
}

const replaceDead = async (operator: Operator): Promise<void> => {
  const { main, random } = operator
  const dead = someOf(random, main.members, 1)
  await takeOut(operator, dead)
  await changeTo(operator, [...main.members, ...spareServers(operator, 1)], dead)
  await changeTo(operator, without(main.members, dead), dead)
}

const resize = async (operator: Operator): Promise<void> => {
  const { main, random, count } = operator
  const changeSize = async (size: number): Promise<void> => {
    const { members } = main
    if (size === members.length) return
    count(`changes from ${members.length} to ${size} members`)
    await changeTo(
      operator,
      size < members.length ? someOf(random, members, size) : [...members, ...spareServers(operator, size - members.length)],
    )
  }
  const { length } = main.members
  await changeSize(
    pick(
      random,
      [3, 4, 5, membersMax, membersMax].filter((size) => size !== length),
    ),
  )
  if (random.chance(0.7)) await changeSize(length)
}

type Procedure = (operator: Operator) => Promise<void>

const ofOneHistory = {
  "restore a backup on all servers": restoreOnAll,
  "restore a backup or an old volume on a minority": restoreOnMinority,
  "restore a backup on a majority": restoreOnMajority,
  "restore a backup into a new installation": restoreIntoNew,
  "give a minority the files of another ensemble": foreignVolume,
  "give a minority the files of another ensemble, but not its id": foreignFilesWithoutId,
  "give the address of a dead member to another ensemble": reusedAddress,
  "keep three logs and three snapshots": cleanUp,
  "add a member, and then remove a dead one": replaceDead,
  "grow and shrink by restarts": resize,
  "reconfigure, and restore a backup in place": (operator: Operator) => restoreAfterReconfiguration(operator, "in place"),
  "reconfigure, and restore a backup on other servers": (operator: Operator) => restoreAfterReconfiguration(operator, "elsewhere"),
  "replace two of three pods and their volumes": loseTwoVolumes,
}

const ofSeveralHistories = {
  "attach old volumes after a new installation": (operator: Operator) => oldVolumesReturn(operator, false),
  "attach old volumes after a restore": (operator: Operator) => oldVolumesReturn(operator, true),
  "join servers that have begun as separate ensembles": joinEnsembles,
}

export const procedures: Readonly<Record<string, Procedure>> = { ...ofOneHistory, ...ofSeveralHistories }

/** Draws the name of a procedure. */
export const drawProcedure = (random: Random): string => pick(random, Object.keys(random.chance(0.25) ? ofSeveralHistories : ofOneHistory))

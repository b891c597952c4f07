/**
 * The end of a run with the condition `shortages`: the intact servers are no quorum, twice. First, all servers are present, and must continue with
 * the newest data. Then the leader is missing, and the others must wait until an operator continues without it. The first case keeps all
 * guarantees, so it can also be the beginning of a run, while clients work.
 */
import { setTimeout as sleep } from "node:timers/promises"
import { statusOf } from "../../../../src/audit/live/clients/status.ts"
import { type Client, connect } from "../../../../src/client/index.ts"
import { continueFile } from "../../../../src/server/config/data-folders.ts"
import { pick } from "../../../engine/ensembles.ts"
import type { Stage, StageSteps } from "../../../rounds/round.ts"
import { hasLogged } from "../checks/log.ts"
import type { Violation } from "../checks/properties.ts"
import { filesOf } from "../checks/repairs.ts"
import type { SimulatedEnsemble, SimulatedMember, Simulation } from "../ensemble.ts"
import { someOf } from "../shape.ts"
import { bytesOf } from "../system/disk.ts"
import { serveAll } from "./failover.ts"
import { until } from "./growth.ts"
import type { Lose, LossKind } from "./losses.ts"
import { violation } from "../../../engine/violation.ts"

type Steps = StageSteps<SimulatedEnsemble>

/** The time for which no leader may be elected without the missing server, in ms. */
const waitMaxMs = 30_000

/** Calls a function with a new client of these servers. Repeats it after an error, because an epoch can end at any time. */
const withClient = (members: readonly SimulatedMember[], use: (client: Client) => Promise<boolean>): Promise<boolean> =>
  until(async () => {
    const servers = members.map(({ clientPort }) => `127.0.0.1:${clientPort}`).join(",")
    const client = await connect(servers, { sessionTimeoutMs: 4000, connectTimeoutMs: 4000 }).catch(() => undefined)
    try {
      return client !== undefined && (await use(client).catch(() => false))
    } finally {
      await client?.close()
    }
  })

const exists = async (client: Client, path: string): Promise<boolean> => {
  await client.sync(path)
  return Boolean(await client.exists(path))
}

const create = (members: readonly SimulatedMember[], path: string): Promise<boolean> =>
  withClient(members, async (client) => (await exists(client, path)) || Boolean(await client.create(path)))

const isServing = async ({ clientPort }: SimulatedMember): Promise<boolean> =>
  ["leader", "follower"].includes((await statusOf(clientPort))?.mode ?? "")

export type ShortageOptions = {
  readonly lose: Lose
  /** The voters have the ids from 1 on. */
  readonly participants: number
  /** Called before an operator gives up committed transactions. */
  readonly continues: () => void
}

/** Creates the beginning and the end of a run. */
export const shortagesOf = ({ world, tree }: Simulation, { lose, participants, continues }: ShortageOptions) => {
  const quorum = Math.floor(participants / 2) + 1

  /** Creates a node while as many followers as possible are down. Returns the leader, and the followers with the lagging ones last. */
  const writeWithoutSome = async ({ random, ensemble: { members }, leader }: Steps, path: string) => {
    const voters = someOf(random, members.slice(0, participants), participants)
    for (const { process } of voters.slice(quorum)) await process.kill()
    const isCreated = await create(voters.slice(0, quorum), path)
    const leading = await leader()
    const first = voters.slice(0, quorum).find(({ id }) => id === leading)
    return isCreated && first !== undefined ? { first, followers: voters.filter((one) => one !== first) } : undefined
  }

  const loseAll = async (steps: Steps, victims: readonly SimulatedMember[], kinds: readonly [LossKind, ...LossKind[]]): Promise<void> => {
    for (const victim of victims) {
      await victim.process.kill()
      lose(victim, pick(steps.random, kinds), steps)
    }
  }

  /** Lets so many followers lose files that the intact servers are no quorum, and starts all followers again. */
  const loseMajority = async (steps: Steps, followers: readonly SimulatedMember[]): Promise<void> => {
    const { random } = steps
    await loseAll(steps, followers.slice(0, random.between(participants - quorum + 1, participants - 1)), ["all files", "both epoch files"])
    for (const { process } of someOf(random, followers, participants)) {
      await sleep(random.skewed(0, 10_000))
      process.start()
    }
  }

  const nobodyIsMissing = async (steps: Steps): Promise<Violation | undefined> => {
    const { ensemble, count, untilConverged } = steps
    const path = "/before-the-loss-of-a-majority"
    const written = await writeWithoutSome(steps, path)
    if (written === undefined) return violation("EverybodyIsServed", `a quorum does not create ${path}`, { paths: [path] })
    const { first, followers } = written
    await loseMajority(steps, followers)
    const differing = await untilConverged()
    if (differing !== undefined) return differing
    count("losses of a majority that need no operator")
    const isKept = await withClient(ensemble.members, (client) => exists(client, path))
    return isKept
      ? undefined
      : violation("NewestDataWins", `${path} is lost, although server ${first.id} had it, and no server was missing`, {
          servers: [first.id],
          paths: [path],
        })
  }

  const leaderIsMissing = async (steps: Steps): Promise<Violation | undefined> => {
    const { random, ensemble, count, untilConverged } = steps
    const [path, later] = ["/before-the-operator", "/after-the-operator"]
    const written = await writeWithoutSome(steps, path)
    if (written === undefined) return violation("EverybodyIsServed", `a quorum does not create ${path}`, { paths: [path] })
    const { first: missing, followers } = written
    // A stop completes the leader's log.
    await missing.process.stop()
    for (const { process } of followers) await process.kill()
    // With the leader, the victims are a quorum. Fewer would put no write at risk.
    const victims = followers.slice(0, quorum - 1)
    await loseAll(steps, victims, ["all files", "all logs"])
    for (const { process } of followers) process.start()
    await sleep(random.between(0, waitMaxMs))
    const chosen = pick(random, victims)
    if (!(await until(() => hasLogged(ensemble, chosen, "shortage"))))
      return violation("ShortagesWait", `server ${chosen.id} does not report that too few intact servers exist`, { servers: [chosen.id] })
    for (const one of followers)
      if (await isServing(one))
        return violation("ShortagesWait", `server ${one.id} serves without server ${missing.id}`, { servers: [one.id, missing.id] })

    continues()
    const lacking = quorum - (followers.length - victims.length)
    for (const { id, machine } of [chosen, ...victims.filter((one) => one !== chosen)].slice(0, lacking)) {
      ensemble.note(`an operator continues on server ${id} without server ${missing.id}`, { servers: [id, missing.id] })
      tree.replace(`/${machine.host}/data/${continueFile}`, "", world.now())
    }
    if (!(await create(followers, later)))
      return violation("ShortagesWait", `the servers acknowledge no write after the operator's command`)
    count("shortages ended by an operator")
    missing.process.start()
    const differing = await untilConverged()
    if (differing !== undefined) return differing
    if (!(await withClient([missing], (client) => exists(client, later))))
      return violation("AcknowledgedIsKept", `server ${missing.id} lacks ${later}`, { servers: [missing.id], paths: [later] })
    let isKept = false
    await withClient([missing], async (client) => ((isKept = await exists(client, path)), true))
    if (isKept) return undefined
    count("writes given up by an operator")
    const isSaved = filesOf(tree, missing).some(
      ({ name, file }) => name.startsWith("discarded-") && Buffer.from(bytesOf(file)).includes(path),
    )
    return isSaved && hasLogged(ensemble, missing, "treeSaved")
      ? undefined
      : violation("DiscardedIsSaved", `server ${missing.id} has discarded ${path} without saving and reporting it`, {
          servers: [missing.id],
          paths: [path],
        })
  }

  const opening: Stage<SimulatedEnsemble, Violation> = async (steps) => {
    const { random, ensemble, leader, work, count } = steps
    const voters = ensemble.members.slice(0, participants)
    for (const { process } of ensemble.members) process.start()
    await until(() => serveAll(voters))
    await work()
    const leading = await leader()
    if (leading === undefined) return []
    const followers = voters.filter(({ id }) => id !== leading)
    await loseMajority(steps, someOf(random, followers, participants))
    count("losses of a majority while clients work")
    return (await until(() => serveAll(voters)))
      ? []
      : [violation("Converges", "after the loss of a majority, not all servers serve again")]
  }

  const closing: Stage<SimulatedEnsemble, Violation> = async (steps) => {
    for (const { process } of steps.ensemble.members) process.start()
    const problem = (await steps.untilConverged()) ?? (await nobodyIsMissing(steps)) ?? (await leaderIsMissing(steps))
    return problem === undefined ? [] : [problem]
  }

  return { opening, closing }
}

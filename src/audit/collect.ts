/** Reads the files of all servers, and compares them. */
import { type Ensemble, majority } from "../base/ensemble.ts"
import * as Zxid from "../base/zxid.ts"
import { compareStates } from "./common-state.ts"
import type { Server, Source } from "./data-folders.ts"
import { predict } from "./election.ts"
import { compareHistories, historyOf } from "./history-comparison.ts"
import { predictRepairs } from "./repair.ts"
import { judge } from "./rule.ts"
import { rules } from "./rules/index.ts"
import { readServer } from "./server-facts.ts"
import type { Facts, Pair } from "./facts.ts"
import { threadCount } from "./server-thread.ts"

export type CollectOptions = {
  /** The members of the ensemble, if a configuration names them. By default, the ensemble consists of the given servers. */
  readonly ensemble?: Ensemble
  /** Called before each step. */
  readonly progress?: (step: string) => void
}

/** The maximum number of attempts to read files that change while they are read. */
const attemptsMax = 5

/**
 * Reads the files of a server. If a running server writes or removes a file meanwhile, this can look like damage. So if the rules find a
 * defect and a file has changed, all files are read again.
 */
const readSettled = async (source: Source, isMember: boolean | undefined): Promise<Server> => {
  for (let attempt = 1; ; attempt += 1) {
    const before = source.fileVersions()
    const facts = await (source.readInThread?.(isMember) ?? source.read(readServer(source.list(), isMember)))
    const isRefused = facts.loss?.kind === "certain" && source.repairs === false
    const server = { source, facts: isRefused ? { ...facts, loss: undefined } : facts }
    const isSettled = source.fileVersions() === before || attempt === attemptsMax
    if (isSettled || judge(rules, factsOfOne(server)).every(({ severity }) => severity === "note")) return server
  }
}

/** The facts about one server, without a comparison with others. */
const factsOfOne = (server: Server, ids = [1], ensemble = majority(ids)): Facts => {
  const audited = { servers: [server], ids, ensemble }
  // One directory does not show whether the other members are a quorum.
  return { ...audited, pairs: [], common: undefined, outcomes: undefined, repairs: { ...predictRepairs(audited), shortage: undefined } }
}

/**
 * Reads several servers, by default one after the other. If each server has a thread of its own, reads several at the same time, as far as
 * the cores and the memory allow.
 */
const readAll = async (sources: readonly Source[], read: (source: Source) => Promise<Server>): Promise<readonly Server[]> => {
  const servers: Server[] = []
  let begun = 0
  const readNext = async (): Promise<void> => {
    for (let index = begun++; index < sources.length; index = begun++) {
      const source = sources[index]
      if (source !== undefined) servers[index] = await read(source)
    }
  }
  await Promise.all(Array.from({ length: threadCount(sources) }, readNext))
  return servers
}

/** Reads the files of all servers and compares them. */
export const collect = async (
  sources: readonly Source[],
  { ensemble, progress = () => undefined }: CollectOptions = {},
): Promise<Facts> => {
  const isEnsemble = sources.length > 1
  const servers = await readAll(sources, (source) => {
    progress(`reading ${source.name}`)
    return readSettled(source, source.isMember ?? (isEnsemble ? true : undefined))
  })
  const hasIds = new Set(sources.map(({ id }) => id)).size === sources.length && sources.every(({ id }) => id !== undefined)
  const ids = sources.map(({ id }, position) => (hasIds && id !== undefined ? id : position + 1))
  const members = ensemble !== undefined && hasIds ? ensemble : majority(ids)
  if (!isEnsemble && servers[0] !== undefined) return factsOfOne(servers[0], ids, members)

  const pairs: Pair[] = []
  for (const [first, one] of servers.entries())
    for (const [second, other] of servers.entries()) {
      if (second <= first) continue
      progress(`comparing ${one.source.name} and ${other.source.name}`)
      pairs.push({ ...(await compareHistories(one, other)), first, second })
    }
  const pairOf = (one: number, other: number): Pair | undefined =>
    pairs.find(({ first, second }) => first === Math.min(one, other) && second === Math.max(one, other))
  const lastOf = (position: number): Zxid.Zxid => (servers[position] === undefined ? Zxid.zero : historyOf(servers[position]).last)
  const shared = (one: number, other: number): Zxid.Zxid => (one === other ? lastOf(one) : (pairOf(one, other)?.shared ?? Zxid.zero))
  // A leader receives only the last zxid of a follower. So if both have equal transactions after a difference, the leader removes nothing
  // before these transactions.
  const synchronized = (one: number, other: number): Zxid.Zxid =>
    one === other ? lastOf(one) : (pairOf(one, other)?.lastShared ?? Zxid.zero)
  progress("comparing the trees")
  const audited = { servers, ids, ensemble: members }
  const repairs = predictRepairs(audited)
  return {
    ...audited,
    repairs,
    pairs,
    common: await compareStates(servers, shared),
    outcomes: predict({ ...audited, repairs, shared: synchronized }),
  }
}

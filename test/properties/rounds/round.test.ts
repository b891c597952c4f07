/** The order of the steps in a round, with servers that lose their leader or still write after the end of the faults. */
import { join } from "node:path"
import { expect, it, vi } from "vitest"
import type { Ensemble, Member, ServerProcess } from "../../../properties/rounds/ensemble.ts"
import { playRound } from "../../../properties/rounds/round.ts"
import { lastLogged, newFolder, openIn, txn } from "../../server/disk/folder.ts"
import { textOf, violation } from "../../../properties/engine/violation.ts"
import type { Clients } from "../../../properties/rounds/round.ts"

const steps: string[] = []
/** The answers of the server to the next questions for its state: false while it has no leader. Later, it always serves. */
const serves: boolean[] = []

vi.mock(import("../../../src/audit/live/clients/status.ts"), async (original) => ({
  ...(await original()),
  statusOf: async (port) => {
    const isServing = serves.shift() ?? true
    steps.push(isServing ? "serves" : "looks for a leader")
    return isServing ? { mode: port === 1 ? "leader" : "observer", zxid: 1, nodes: 1, sessions: 0, differing: 0 } : undefined
  },
}))

const doNothing = (): void => undefined

/** A server with an open database, which writes nothing more after the server is killed. */
const serverOf = async (id: number): Promise<Member & { readonly log: () => Promise<void> }> => {
  const dataDir = newFolder()
  const database = await openIn(dataDir)
  let isKilled = false
  const kill = async (): Promise<void> => {
    isKilled = true
    steps.push("killed")
  }
  const log = async (): Promise<void> => {
    if (isKilled) return
    database.submit({ _tag: "WriteAcceptedEpoch", epoch: 1 })
    database.submit({ _tag: "Append", txn: txn(1) })
    await database.results.until((results) => lastLogged(results) === 1)
  }
  const process = { start: doNothing, kill } as ServerProcess
  return { id, isOurs: true, clientPort: id, folder: join(dataDir, "version-2"), process, losePower: () => 0, log }
}

const ensembleOf = async (members: readonly Member[]): Promise<Ensemble> => ({
  folder: newFolder(),
  members,
  lineOf: () => "",
  setLink: doNothing,
  cut: doNothing,
  clientProxies: () => [],
  endLinkFaults: doNothing,
  log: [],
  unexpectedEnds: [],
  close: async () => undefined,
})

const startClients = (): Clients => ({
  histories: () => [],
  totals: () => ({ answers: 0, acknowledged: 0, refused: 0, unknown: 0, events: 0, sessions: 0, expired: 0 }),
  newest: () => 0,
  answers: () => 0,
  pause: async () => undefined,
  resume: doNothing,
  living: async () => new Set(),
  stop: async () => undefined,
  verdict: () => ({ wrong: [] }),
})

const options = { participants: 1, observers: 0, clients: 0, seconds: 0, seed: 1, pollIntervalMs: 0, startClients, report: doNothing }

it("checks servers after all effects of faults, and kills them only when they are at rest", async () => {
  serves.push(true, false, true, false)
  const checkServers = async () => {
    steps.push("checked")
    return [violation("LimitsHold", "a limit is not applied")]
  }
  const { wrong } = await playRound({ ...options, open: async () => ensembleOf([await serverOf(1)]), checkServers })
  expect(wrong.map(textOf)).toEqual(["LimitsHold: a limit is not applied"])
  expect(steps).toEqual(["serves", "looks for a leader", "serves", "checked", "looks for a leader", "serves", "killed"])
})

it("waits for a learner that has applied a transaction and not yet logged it, but not for ever", async () => {
  const wrongWith = async (logsLater: boolean, convergenceTimeoutMs: number): Promise<readonly string[]> => {
    const [leader, observer] = [await serverOf(1), await serverOf(2)]
    await leader.log()
    const living = async (): Promise<ReadonlySet<string>> => {
      if (logsLater) setTimeout(() => void observer.log(), 100)
      return new Set()
    }
    const open = (): Promise<Ensemble> => ensembleOf([leader, observer])
    const round = { ...options, cyclesMin: 0, convergenceTimeoutMs, open, startClients: () => ({ ...startClients(), living }) }
    return (await playRound(round)).wrong.map(textOf)
  }
  expect(await wrongWith(true, 90_000)).toEqual([])
  expect(await wrongWith(false, 1000)).toEqual([
    expect.stringMatching(/^EqualZxidEqualTree: the trees of servers 1 and 2 differ: zxid 0x100000001 /),
  ])
})

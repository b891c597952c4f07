/**
 * `npm run campaign -- interruptions`: interrupts the connections between clients and healthy servers. The audit must not accuse the servers.
 */
import { saveHistory } from "../../../../src/audit/live/history-file.ts"
import type { Round } from "../../../../src/audit/live/round.ts"
import { Random } from "../../../../src/base/random.ts"
import type { CampaignResult } from "../../../engine/campaign.ts"
import { integer, jsonFlag, oneOf, runCommand, say, text } from "../../../engine/options.ts"
import { count } from "../../../engine/report/table.ts"
import { interrupted } from "../lies/interrupted.ts"
import { lyingThreads } from "../lies/lies.ts"
import { openLyingProxies } from "../lies/proxy.ts"
import { playProxied } from "../lies/round.ts"
import { apacheServers, openEnsemble } from "../../processes/real/ensemble.ts"
import { exitOnSignals } from "../../processes/signals.ts"

/** The implementation of the servers. */
type Kind = "zoocheck" | "apache"

const host = "127.0.0.1"
/** The servers may be slow, because several runs use them at the same time. */
const settings = { tickTime: 500, initLimit: 150, syncLimit: 150 }

/** A run ends after this number of replies and events, so that it has the same work on a busy machine. */
const entriesMax = 500
const secondsMax = 300

/** The servers can be without contact to their leader for longer than that, but sessions are not tested here. */
const silenceMs = 12_000

/** Starts an ensemble. `play` audits it once, and several calls can run at the same time. @throws UsageError if the servers are not installed */
const startReal = async (kind: Kind, size: number) => {
  const ids = Array.from({ length: size }, (_, index) => index + 1)
  const others = apacheServers(kind === "apache" ? ids : [])
  const options = { participants: size, observers: 0, clientGroups: 0, skipsFlushes: false, others }
  const { members, untilServing, close } = await openEnsemble(options, { settings, recordsFlushes: false })
  const stop = (): Promise<void> => close(false)
  for (const { process } of members) process.start()
  await untilServing(ids).catch(async (error: unknown) => {
    await stop()
    throw error
  })
  const servers = members.map(({ clientPort }) => ({ host, port: clientPort }))
  return {
    stop,
    play: async (seed: number): Promise<Round> => {
      const random = new Random(seed)
      const proxies = await openLyingProxies(servers, undefined, [], (sides) => interrupted(sides, random))
      try {
        return await playProxied({
          host,
          clientPorts: proxies.ports,
          readerPorts: servers.map(({ port }) => port),
          root: `/run-${seed}`,
          seed,
          seconds: secondsMax,
          entriesMax,
          rate: 250,
          sessionTimeoutsMs: [6000, 10_000],
          silenceMs,
          features: ["multis", "syncs", "containers", "observed"],
        })
      } finally {
        await proxies.close()
      }
    },
  }
}

const command = {
  usage: "npm run campaign -- interruptions [options]",
  about: `Audits healthy ensembles while the connections of the clients are closed between any two packets or within a packet, and packets are
delayed or delivered in pieces. zoocheck audit live must report no violation.`,
  options: {
    servers: oneOf("the servers", ["simulated", "zoocheck", "apache"], "simulated"),
    size: integer("with --servers zoocheck or apache: the number of servers", 1, 3),
    runs: integer("number of runs (default: 20, or no limit with --seconds)", 1, undefined),
    seconds: integer("time limit", 1, Number.POSITIVE_INFINITY),
    seed: integer("seed of the first run", 0, 1),
    threads: integer("number of runs at the same time. Runs with real servers share one ensemble", 1, 2),
    json: jsonFlag,
    save: text("FILE", "saves the history of a run with a violation, for zoocheck audit live --check"),
  },
  notes: "Exit codes: 0 no violation; 1 a violation, or an undecided run; 2 invalid usage, or Apache ZooKeeper is missing.",
}

const playerOf = async (servers: "simulated" | Kind, size: number, threads: number) => {
  if (servers !== "simulated") return startReal(servers, size)
  const simulated = lyingThreads(threads)
  return { play: (seed: number) => simulated.call("play", { seed, isInterrupted: true }), stop: simulated.close }
}

export const interruptions = (args: readonly string[]): Promise<number> =>
  runCommand(args, command, async ({ servers, size, seconds, seed: first, threads, json, save, ...values }) => {
    exitOnSignals()
    const runs = values.runs ?? (Number.isFinite(seconds) ? Number.POSITIVE_INFINITY : 20)
    const violations: CampaignResult["violations"][number][] = []
    const player = await playerOf(servers, size, threads)
    const until = performance.now() + 1000 * seconds
    const total = { runs: 0, wrong: 0, replies: 0, events: 0, lost: 0 }
    let next = first
    const playAll = async (): Promise<void> => {
      while (next < first + runs && performance.now() < until) {
        const seed = next
        next += 1
        const { violations: found, undecided, histories, last, totals } = await player.play(seed)
        total.runs += 1
        total.replies += totals.answers
        total.events += totals.events
        total.lost += histories.flatMap(({ entries }) => entries).filter(({ _tag }) => _tag === "lost").length
        if (found.length === 0 && undecided.length === 0) continue
        total.wrong += 1
        if (save !== undefined) await saveHistory(save, { histories, last, living: last?.sessions })
        const problems = [
          ...found.map(({ guarantee, what }) => `${guarantee}: ${what}`),
          ...undecided.map((reason) => `undecided: ${reason}`),
        ]
        const others = servers === "simulated" ? "" : ` --servers ${servers}`
        for (const property of problems) {
          violations.push({ property, again: `npm run campaign -- interruptions --seed ${seed} --runs 1${others}` })
          if (!json) say(`seed ${seed}: ${property}`)
        }
      }
    }
    try {
      await Promise.all(Array.from({ length: threads }, playAll))
    } finally {
      await player.stop()
    }
    const summary = `${count(total.runs)} runs with ${servers} servers from seed ${first}, ${count(total.wrong)} of them with a violation or undecided; ${count(total.lost)} lost connections, ${count(total.replies)} replies, ${count(total.events)} events`
    const processorSeconds = process.cpuUsage().user / 1e6
    const result = { campaign: "interruptions", seed: first, summary, processorSeconds, violations } satisfies CampaignResult
    say(json ? JSON.stringify(result, undefined, 2) : summary)
    return total.wrong === 0 ? 0 : 1
  })

/** `npm run campaign -- real`: runs servers as processes under kill -9, power loss, pauses, partitions and full disks, and checks everything that clients see. */
import { conclusionOf } from "../../../engine/judgement.ts"
import { playRound } from "../../../rounds/round.ts"
import { changingKinds, faultKinds } from "../../../rounds/faults.ts"
import { apacheServers, openEnsemble } from "./ensemble.ts"
import { decimal, decisionSecondsMax, flag, integer, jsonFlag, randomSeed, runCommand } from "../../../engine/options.ts"
import { eventLine, findingLine } from "../../../engine/report/log-line.ts"
import { exitOnSignals } from "../signals.ts"
import { count } from "../../../engine/report/table.ts"
import { textOf } from "../../../engine/violation.ts"

/** At least one server of each ensemble runs zoocheck. */
const apacheMax = 2

const usualMinutes = 3

const command = {
  usage: "npm run campaign -- real [options]",
  about: `Runs three ensembles as processes on this machine, one after the other: three servers, five, and three with an observer. Clients use
sessions, ephemeral nodes and watches. Servers are killed, stopped, paused and partitioned, lose power, and run out of disk space.
Clients are disconnected and killed. After every few faults, all servers must agree. At the end, all replies and events that clients
received must be consistent with each other and with the files of every server.`,
  options: {
    minutes: decimal(
      `total duration (default: ${usualMinutes}, and then until the result is decided, for at most ${decisionSecondsMax / 60})`,
      0.1,
      undefined,
    ),
    clients: integer("number of simultaneous clients", 1, 50),
    seed: integer(
      "seed of the random choices (default: random, and printed). It does not determine the timing of processes, so a repeated run is similar, but not equal",
      0,
      undefined,
    ),
    apache: integer("number of servers per ensemble that run Apache ZooKeeper. They never lose power or disk space", 0, 0, apacheMax),
    reconfigure: flag("members leave, become observers and return during the run. There are no partitions between servers then"),
    "lying-disks": flag("disks report a flush without doing it; the campaign must find the lost data"),
    json: jsonFlag,
  },
  notes: `After a violation, the logs, the files and the histories of all clients are kept, and their folder is printed.
Exit codes: 0 no violation; 1 a violation; 2 no write was acknowledged, no fault began, no leader was replaced, or invalid usage.`,
}

const shapes = [
  { participants: 3, observers: 0 },
  { participants: 5, observers: 0 },
  { participants: 3, observers: 1 },
] as const

const sums = ["answers", "acknowledged", "refused", "unknown", "events", "sessions", "expired", "epochs"] as const

export const real = (args: readonly string[]): Promise<number> =>
  runCommand(args, command, async ({ minutes: given, clients, seed = randomSeed(), apache, reconfigure, "lying-disks": lies, json }) => {
    exitOnSignals()
    const minutes = given ?? usualMinutes
    const say = (line: string): void => void (json ? process.stderr : process.stdout).write(`${line}\n`)
    // The first server of each ensemble runs zoocheck.
    const others = apacheServers(Array.from({ length: apache }, (_, index) => index + 2))
    const mixed = apache === 0 ? "" : `, ${apache} servers with Apache ZooKeeper`
    say(`real processes, seed ${seed}, ${minutes} minutes, ${clients} clients${mixed}${lies ? ", on disks that do not flush" : ""}`)
    const began = Date.now()
    const counts = new Map<string, number>()
    const total = Object.fromEntries(sums.map((name) => [name, 0])) as Record<(typeof sums)[number], number>
    const findings: { readonly text: string; readonly properties: readonly string[] }[] = []
    let failovers = 0
    const gapsOf = (): readonly string[] => [
      ...(total.acknowledged === 0 ? ["no write was acknowledged"] : []),
      ...([...faultKinds, ...changingKinds].some((kind) => counts.has(kind)) ? [] : ["no fault has begun"]),
      ...(failovers === 0 ? ["no leader was replaced"] : []),
      ...(lies ? ["the disks do not flush, but no lost data was found"] : []),
    ]
    const awaitsDecision = (): boolean => given === undefined && gapsOf().length > 0 && Date.now() - began < 1000 * decisionSecondsMax
    for (let index = 0; index < shapes.length || awaitsDecision(); index += 1) {
      const shape = shapes[index % shapes.length]!
      const name = `${shape.participants} servers${shape.observers > 0 ? ` and ${shape.observers} observer` : ""}`
      const round = await playRound({
        ...shape,
        open: openEnsemble,
        clients,
        seconds: (minutes * 60) / shapes.length,
        seed: seed + index,
        skipsFlushes: lies,
        reconfigures: reconfigure,
        others,
        report: (line) => say(eventLine(Date.now() - began, `${name}: ${line}`)),
      })
      for (const [kind, by] of round.counts) counts.set(kind, (counts.get(kind) ?? 0) + by)
      for (const sum of sums) total[sum] += round[sum]
      failovers += Math.max(0, round.epochs - 1)
      findings.push(...round.wrong.map((one) => ({ text: `${name}, seed ${seed + index}: ${textOf(one)}`, properties: [one.property] })))
      if (round.kept !== undefined) findings.push({ text: `logs, disks and histories are in ${round.kept}`, properties: [] })
      if (findings.length > 0) break
    }
    const wrong = findings.map(({ text }) => text)
    const conclusion = conclusionOf(wrong.length, gapsOf())
    if (json)
      process.stdout.write(
        `${JSON.stringify({ ...conclusion.json, seed, minutes, clients, ...total, counts: Object.fromEntries(counts), wrong })}\n`,
      )
    else {
      say(
        `clients: ${count(total.sessions)} sessions, ${count(total.expired)} of them expired; ${count(total.answers)} replies, ${count(total.events)} events`,
      )
      say(`writes: ${count(total.acknowledged)} acknowledged, ${count(total.refused)} refused, ${count(total.unknown)} without a reply`)
      say(`faults: ${faultKinds.map((kind) => `${kind} ${counts.get(kind) ?? 0}`).join(", ")}`)
      const rest = [...counts].filter(([name]) => faultKinds.every((kind) => kind !== name)).toSorted(([a], [b]) => (a < b ? -1 : 1))
      say(`servers: ${count(total.epochs)} epochs established, ${rest.map(([name, by]) => `${name} ${count(by)}`).join(", ")}`)
      for (const { text, properties } of findings) say(findingLine(`WRONG: ${text}`, ...properties))
      conclusion.lines.forEach(say)
      if (conclusion.verdict === "holds")
        say("no acknowledged write is missing or was made twice; sessions, ephemeral nodes, order and watches are correct")
    }
    return conclusion.exitCode
  })

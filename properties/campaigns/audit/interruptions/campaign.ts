/** The campaign `interruptions`: interrupts the connections between clients and healthy servers. The audit must not accuse the servers. */
import * as Schema from "effect/Schema"
import * as fc from "fast-check"
import { saveHistory } from "../../../../src/audit/live/history-file.ts"
import { integer, oneOf, text } from "../../../engine/options.ts"
import { count } from "../../../engine/report/table.ts"
import { threadsOf } from "../../../engine/scenarios/code.ts"
import { defineCampaign } from "../../../engine/scenarios/definition.ts"
import { natural, validated } from "../../../engine/validation.ts"
import { violation } from "../../../engine/violation.ts"
import { exitOnSignals } from "../../processes/signals.ts"
import { lyingThreads } from "../lies/lies.ts"
import { startReal } from "./real.ts"

const options = {
  servers: oneOf("the servers", ["simulated", "zoocheck", "apache"], "simulated"),
  size: integer("with --servers zoocheck or apache: the number of servers, which all threads share", 1, 3),
  save: text("FILE", "saves the history of a run with a violation, for zoocheck audit live --check"),
}

let real: ReturnType<typeof startReal> | undefined

const schema = Schema.Struct({ seed: natural })

const threadOf = threadsOf(() => lyingThreads(1))

export const campaign = defineCampaign({
  name: "interruptions",
  about: `Audits healthy ensembles while the connections of the clients are closed between any two packets or within a packet, and packets are
delayed or delivered in pieces. zoocheck audit live must report no violation.`,
  options,
  limits: { runsMin: 20, seed: 1 },
  expected: { "lost connections": "a client loses its connection" },
  read: (stored) => validated(schema, stored, "scenario"),
  scenarios: () => fc.record({ seed: fc.noShrink(fc.nat()) }),
  play: async ({ seed }, { code }, { servers, size, save }) => {
    if (servers !== "simulated" && real === undefined) {
      exitOnSignals()
      real = startReal(servers, size)
    }
    const {
      violations: found,
      undecided,
      histories,
      last,
      totals,
    } = await ((await real)?.play(seed) ?? threadOf(code).call("play", { seed, isInterrupted: true }))
    const violations = [
      ...found.map(({ guarantee, what }) => violation(guarantee, what)),
      ...undecided.map((reason) => violation("undecided", reason)),
    ]
    if (violations.length > 0 && save !== undefined) await saveHistory(save, { histories, last, living: last?.sessions })
    const lost = histories.flatMap(({ entries }) => entries).filter(({ _tag }) => _tag === "lost").length
    // A seed does not repeat a run with real processes.
    const witness = real === undefined ? ["lost connections"] : null
    return { violations, witness, reached: { "lost connections": lost }, amounts: { replies: totals.answers, events: totals.events } }
  },
  close: async () => {
    const started = await real?.catch(() => undefined)
    real = undefined
    await started?.stop()
  },
  summary: ({ runs, amounts: { replies = 0, events = 0 } }) => [`${count(runs)} runs, ${count(replies)} replies, ${count(events)} events`],
})

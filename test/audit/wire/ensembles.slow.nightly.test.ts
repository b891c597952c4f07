/** Audits the traffic of real ensembles while leaders are killed. The proxy must not disturb them, and there must be no false alarms. */
import { describe, expect, it } from "vitest"
import { parseFaultRule } from "../../../src/audit/wire/fault-rules.ts"
import { judgeRun, loadWireTrace } from "../../../src/cli/audit/specification.ts"
import { resultLines, wireExitCode } from "../../../src/audit/wire/text.ts"
import { auditedEnsemble, type Kind } from "./audited-ensemble.ts"
import { findApache, findLaterApache, type Installation } from "../../../properties/campaigns/processes/tools/installation.ts"
import { deep, isNightly, nightly } from "../../deep.ts"

const installationIn = (found: Installation | string): Installation | undefined => (typeof found === "string" ? undefined : found)
const installed = installationIn(findApache())
const later = installationIn(findLaterApache())

type Composition = { readonly kinds: readonly Kind[]; readonly failOvers: number; readonly observers?: readonly number[] }

const withApache: readonly Composition[] = [
  { kinds: ["Apache", "zoocheck", "Apache", "zoocheck", "Apache"], failOvers: isNightly ? 2 : 1, observers: [4, 5] },
  ...deep<Composition>(
    { kinds: ["zoocheck", "Apache", "zoocheck"], failOvers: 2 },
    { kinds: ["Apache", "Apache", "Apache"], failOvers: 200 },
  ),
]
const compositions = [
  ...nightly({ kinds: ["zoocheck", "zoocheck", "zoocheck"], failOvers: 2 }),
  ...(installed === undefined ? [] : withApache),
] as const

/** Ensembles whose packets are compared with the specification. */
const specified: readonly Pick<Composition, "kinds">[] = [
  { kinds: ["zoocheck", "zoocheck", "zoocheck"] },
  ...(later === undefined ? [] : nightly({ kinds: ["Apache", "Apache", "Apache"] })),
]

/** Apache ZooKeeper 3.8.0 violates this rule in many synchronizations. */
const knownDefects = new Set(["ack-early"] as const)

/** The deep suite needs more than an hour on a busy machine. */
const timeoutMs = 7_200_000

describe("an audited ensemble", () => {
  it.each(compositions)(
    "violates nothing in $failOvers fail-overs ($kinds)",
    { timeout: timeoutMs },
    async ({ kinds, failOvers, observers = [] }: Composition) => {
      const ensemble = await auditedEnsemble(kinds, installed, { accepts: knownDefects, observers })
      let leader = await ensemble.leader()
      await ensemble.write(20)
      for (let round = 0; round < failOvers; round += 1) {
        await ensemble.kill(leader)
        await ensemble.leader()
        await ensemble.write(20)
        ensemble.start(leader)
        leader = await ensemble.leader()
        await ensemble.write(5)
      }
      const result = await ensemble.close()
      expect(ensemble.events.filter(({ event }) => event !== "leader")).toEqual([])
      expect(resultLines(result)).toEqual([expect.stringMatching(/^No violations in [\d,]+ packets/)])
      expect(wireExitCode(result)).toBe(0)
      expect(result.leaders.size).toBeGreaterThan(failOvers)
    },
  )

  it.each(specified)("does what the specification allows ($kinds)", { timeout: timeoutMs }, async ({ kinds }) => {
    const ensemble = await auditedEnsemble(kinds, later, { records: true })
    const first = await ensemble.leader()
    await ensemble.write(20)
    await ensemble.kill(first)
    await ensemble.leader()
    await ensemble.write(20)
    ensemble.start(first)
    await ensemble.leader()
    await ensemble.write(5)
    const { recorded, undecided } = await ensemble.close()
    expect(undecided).toEqual([])
    expect(judgeRun(await loadWireTrace(), recorded!.run, recorded!.ensemble!)).toEqual({ _tag: "Allowed" })
  })

  it("can be partitioned by a fault, and recovers", { timeout: timeoutMs }, async () => {
    const faults = [
      parseFaultRule("partition COMMIT for 8s"),
      parseFaultRule("drop ACKEPOCH"),
      parseFaultRule("delay PROPOSAL to 1 for 20ms"),
    ]
    const ensemble = await auditedEnsemble(["zoocheck", "zoocheck", "zoocheck"], undefined, { faults })
    await ensemble.leader()
    for (let round = 0; round < 5; round += 1) {
      await ensemble.write(5)
      await ensemble.leader()
    }
    const result = await ensemble.close()
    expect(ensemble.events.filter(({ event }) => event === "violation")).toEqual([])
    const begun = ensemble.events.flatMap((event) => (event.event === "fault" ? [event.rule] : []))
    expect(begun).toEqual(expect.arrayContaining(["partition COMMIT for 8s", "drop ACKEPOCH"]))
    expect(result.violations).toBe(0)
  })
})

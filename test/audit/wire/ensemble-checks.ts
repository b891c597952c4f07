/** Audits the traffic of a real ensemble while its leaders are killed. */
import { expect, type TestContext } from "vitest"
import { judgeRun, loadWireTrace } from "../../../src/cli/audit/specification.ts"
import { resultLines, wireExitCode } from "../../../src/audit/wire/text.ts"
import type { Installation } from "../../../src/testing/programs.ts"
import { auditedEnsemble, type Kind } from "./audited-ensemble.ts"
import { findApache, findLaterApache } from "../../../properties/campaigns/processes/tools/installation.ts"
import { skipWithout } from "../../needs.ts"

/** Skips the test unless Apache ZooKeeper is installed. */
const installedOrSkip = (found: Installation | string, context: TestContext): Installation =>
  typeof found === "string" ? skipWithout(context, "apache", found) : found

export type Composition = { readonly kinds: readonly Kind[]; readonly failOvers: number; readonly observers?: readonly number[] }

/** Apache ZooKeeper 3.8.0 violates this rule in many synchronizations. */
const knownDefects = new Set(["ack-early"] as const)

/** A busy machine needs more than an hour for 200 failovers. */
export const timeoutMs = 7_200_000

export const expectNoViolation = async ({ kinds, failOvers, observers = [] }: Composition, context: TestContext): Promise<void> => {
  const installed = kinds.includes("Apache") ? installedOrSkip(findApache(), context) : undefined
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
}

export const expectAllowed = async ({ kinds }: Pick<Composition, "kinds">, context: TestContext): Promise<void> => {
  const later = kinds.includes("Apache") ? installedOrSkip(findLaterApache(), context) : undefined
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
}

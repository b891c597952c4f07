/** Settings and checks for short rounds of the campaign with real processes. */
import { expect } from "vitest"
import { openEnsemble } from "../../properties/campaigns/processes/real/ensemble.ts"
import type { Round } from "../../properties/rounds/round.ts"
import { faultKinds } from "../../properties/rounds/faults.ts"

const clients = 10
export const short = { open: openEnsemble, clients, seconds: 0, faultMaxMs: 2500, report: () => undefined }

/** Checks the result of a round. The seed is part of the comparison, so that a failure can be reproduced. */
export const expectCorrect = ({ wrong, acknowledged, sessions, counts, epochs }: Round, seed: number): void => {
  expect([`seed ${seed}`, wrong]).toEqual([`seed ${seed}`, []])
  expect(acknowledged).toBeGreaterThan(0)
  expect(sessions).toBeGreaterThanOrEqual(clients)
  expect(epochs).toBeGreaterThan(0)
  expect(faultKinds.reduce((sum, kind) => sum + (counts.get(kind) ?? 0), 0)).toBeGreaterThan(0)
}

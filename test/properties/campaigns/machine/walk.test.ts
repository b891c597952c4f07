/** The ensembles with which random runs of server state machines begin. */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { untimedScenarios } from "../../../../properties/campaigns/machine/walk.ts"
import { settingOf } from "../../../../properties/worlds/machine/bounds.ts"
import { isQuorumOf } from "../../../../src/base/ensemble.ts"

it("a quorum has logged the committed history at the start, also if one server lags and the weights differ", () => {
  const settings = fc.sample(untimedScenarios.usual, 1500).map(({ constants }) => settingOf(constants))
  const lagging = settings.filter(({ logs, initialHistory }) => logs.some((log) => log.length < initialHistory.length))
  const impossible = lagging.filter(
    ({ ensemble, logs, initialHistory }) => !isQuorumOf(ensemble, (id) => logs[id - 1]!.length >= initialHistory.length),
  )
  expect([lagging.length > 20, impossible.length]).toEqual([true, 0])
})

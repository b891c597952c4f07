/** Random values for all settings that make sense in a simulation. */
import { countOmitted } from "../../../engine/exemptions.ts"
import { checkLimits } from "../checks/limits.ts"
import type { ConditionDefinition } from "../condition.ts"
import { ttlMaxMs } from "../service/clients/workload.ts"
import { type Drawn, drawSettings, furtherChoices, linesOf } from "../settings.ts"
import { type Limits, removalTicks, type Shape } from "../shape.ts"
import { latencyMaxMs } from "../system/speeds.ts"

/** More connections than the clients and checks of a run have besides one for each client. */
const otherConnectionsMax = 10

const limitsOf = (drawn: Drawn, { tickTimeMs }: Shape): Omit<Limits, "otherConnections"> => {
  const valueOf = (key: keyof Drawn): number => Number(drawn[key])
  const timeoutOf = (key: keyof Drawn, ticks: number): number => (valueOf(key) === -1 ? ticks * tickTimeMs : valueOf(key))
  return {
    minSessionTimeoutMs: timeoutOf("minSessionTimeout", 2),
    maxSessionTimeoutMs: timeoutOf("maxSessionTimeout", 20),
    requestBytes: valueOf("jute.maxbuffer"),
    connectionsPerAddress: valueOf("maxClientCnxns"),
    connections: valueOf("maxCnxns"),
    leaderServes: drawn["leaderServes"] === "yes",
    enforcesQuota: drawn["enforceQuota"] === true,
    allowsTtl: drawn["extendedTypesEnabled"] === true,
  }
}

/** The confirmation of a learner's lease takes four packets, one after the other. This is their longest time with a margin, in ms. */
const slowConfirmationMs = 5 * latencyMaxMs

export const settings = {
  about: "the servers have random values for all settings, such as limits and the read-only mode",
  campaigns: ["server", "service", "soak"],
  share: 0.25,
  shape: (shape, { randomOf }) => {
    const drawn = drawSettings(randomOf(7), furtherChoices(shape.tickTimeMs))
    const hasReadOnlyMode = drawn["readonlymode.enabled"] === true
    const hasRemovableNodes = shape.serviceClients !== undefined && drawn["extendedTypesEnabled"] === true
    return {
      settings: [...linesOf(drawn), ...shape.settings],
      ...(drawn["leaderServes"] === "no" && { refusesSessions: true }),
      limits: limitsOf(drawn, shape),
      ...(hasRemovableNodes && { removalMs: ttlMaxMs + removalTicks * shape.tickTimeMs }),
      ...(shape.serviceClients && { serviceClients: { ...shape.serviceClients, hasReadOnlyMode, hasRemovableNodes } }),
      ...(hasReadOnlyMode && {
        // Servers are read-only only without a quorum, so such faults are frequent and long.
        certainFault: "kill a majority",
        faultMaxMs: 30 * shape.tickTimeMs,
      }),
    }
  },
  open: ({ simulation, shape: { limits, firstCounter = 1, slowLinks, clients } }) => {
    if (limits === undefined) return {}
    if (firstCounter > 2 ** 31) {
      countOmitted("LimitsInShortEpochs")
      return {}
    }
    const all = { ...limits, otherConnections: clients + otherConnectionsMax }
    return { checkServers: ({ members }) => checkLimits(simulation.world, members, all, slowLinks === true ? slowConfirmationMs : 0) }
  },
} satisfies ConditionDefinition

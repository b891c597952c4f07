/** Host names in the `server.N` lines, and a name service that fails. */
import type { ConditionDefinition } from "../condition.ts"
import { failOverFaults } from "../faults/failover.ts"
import { addressChanges, rowsWithoutNames } from "../faults/outside.ts"
import { nameOf, simulatedNames } from "../system/names.ts"
import { failover } from "./failover.ts"

export const names = {
  ...failover,
  about: "servers have host names; leaders fail while the name service does, and servers return with new addresses",
  campaigns: ["server", "service"],
  share: 0.02,
  // Simulated principals contain addresses, and visitors know only the first address of a server.
  replaces: ["successors", "kerberos", "credentials"],
  unlessMixed: ["FailOverIsBrief", "NewAddressIsFound"],
  open: ({ simulation, shape }) => {
    const service = simulatedNames(simulation)
    const moves = addressChanges(simulation, service)
    const failOvers = failOverFaults(simulation, shape.participants, shape.tickTimeMs, { ...rowsWithoutNames(service), ...moves.rows })
    return {
      system: service.within,
      configuredHost: nameOf,
      scripts: [...failOvers.scripts, ...moves.faults],
      wrong: () => [...failOvers.wrong(), ...moves.wrong],
    }
  },
} satisfies ConditionDefinition

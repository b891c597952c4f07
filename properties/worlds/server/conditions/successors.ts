/** Handovers with obstacles, among servers that log in with Kerberos. */
import type { ConditionDefinition } from "../condition.ts"
import { failOverFaults } from "../faults/failover.ts"
import { rowsOfSuccessors } from "../faults/outside.ts"
import { failover } from "./failover.ts"
import { kerberos } from "./kerberos.ts"

export const successors = {
  ...failover,
  about: "leaders are asked to hand over while the KDC or a firewall keeps servers from the successor",
  campaigns: ["server", "service"],
  share: 0.02,
  // Each of these writes the logins of the servers.
  replaces: ["kerberos", "credentials"],
  shape: (given, drawing) => {
    const shape = { ...given, ...failover.shape(given, drawing) }
    return { ...shape, ...kerberos.shape(shape) }
  },
  open: (run) => {
    const { simulation, shape } = run
    const logins = kerberos.open(run)
    const { scripts, wrong } = failOverFaults(simulation, shape.participants, shape.tickTimeMs, rowsOfSuccessors(logins.silenceKdc))
    return { ...logins, scripts, wrong: () => [...wrong(), ...logins.wrong()] }
  },
} satisfies ConditionDefinition

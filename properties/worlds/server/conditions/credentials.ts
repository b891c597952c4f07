/** Certificates and passwords that change. */
import type { ConditionDefinition } from "../condition.ts"
import { credentialsOf } from "../faults/credentials.ts"
import { loginLine } from "../settings.ts"

export const credentials = {
  about: "certificates, passwords and zoo.cfg change while servers and visitors connect",
  campaigns: ["server", "service", "soak"],
  share: 0.08,
  // Both write the logins of the servers.
  replaces: ["kerberos"],
  shape: ({ settings }) => ({ tls: "always", settings: [...settings, loginLine] }),
  open: ({ simulation, shape, randomOf }) => {
    const { install, check, faults, wrong } = credentialsOf(simulation, {
      random: randomOf(9100),
      servesAlways: shape.refusesSessions !== true,
    })
    return { install, checkServers: check, faults: () => faults, wrong: () => wrong }
  },
} satisfies ConditionDefinition

/** Logins with Kerberos. */
import type { ConditionDefinition } from "../condition.ts"
import { kerberosOf } from "../faults/kerberos.ts"
import { loginLine } from "../settings.ts"

export const kerberos = {
  about: "servers and visitors log in with tickets that expire, while the KDC fails and keys change",
  campaigns: ["server", "service"],
  share: 0.08,
  // A new member could not log in.
  shape: ({ settings }) => ({ reconfigures: false, settings: [...settings, loginLine] }),
  open: ({ simulation, shape, randomOf }) => {
    const options = { random: randomOf(9150), servesAlways: shape.refusesSessions !== true, hasTls: shape.tls !== undefined }
    const { check, faults, wrong, ...rest } = kerberosOf(simulation, options)
    return { ...rest, checkServers: check, faults: ({ isScripted }) => (isScripted ? [] : faults), wrong: () => wrong }
  },
} satisfies ConditionDefinition

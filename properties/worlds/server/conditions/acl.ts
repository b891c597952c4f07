/** Clients with identities and access control lists. */
import type { ConditionDefinition } from "../condition.ts"
import { settingsOfUsers } from "../service/clients/users.ts"

export const acl = {
  about: "clients authenticate, and use access control lists",
  campaigns: ["service"],
  share: 0.25,
  shape: ({ settings, serviceClients }) => ({
    settings: [...settings, ...settingsOfUsers],
    ...(serviceClients && { serviceClients: { ...serviceClients, restricts: true } }),
  }),
} satisfies ConditionDefinition

/** Clients that treat their sessions as the real libraries do. */
import type { ConditionDefinition } from "../condition.ts"
import { sessionFaults } from "../faults/sessions.ts"
import { settingsOfUsers } from "../service/clients/users.ts"
import { localSessions, shortTickMs } from "../shape.ts"

export const sessions = {
  about: "clients reuse the numbers of requests, add identities late, close or pass on their sessions, and die",
  campaigns: ["service"],
  share: 0.05,
  mixedIn: ["server"],
  tolerates: [],
  unlessMixed: ["CloseIsAnswered", "SessionsCanBePassed", "DeadSessionsEnd"],
  shape: (shape, { randomOf, sizeIn, isMixed }) => {
    if (isMixed) return { reconfigures: false, settings: [...shape.settings, ...settingsOfUsers] }
    const random = randomOf(9450)
    const hasLocalSessions = random.chance(0.5)
    return {
      ...sizeIn(random),
      // A follower that returns while writes are uncommitted gets a truncation, and closes its connections. An observer keeps them.
      observers: random.chance(0.7) ? 1 : 0,
      clients: 2,
      pauseMs: 200,
      slowLinks: false,
      settings: ["preAllocSize=16", ...settingsOfUsers, ...(hasLocalSessions ? localSessions[1] : [])],
      ...(shape.serviceClients && { serviceClients: { ...shape.serviceClients, hasLocalSessions } }),
      faultMaxMs: shortTickMs,
    }
  },
  open: ({ simulation, shape }) => sessionFaults(simulation, shape.tickTimeMs),
} satisfies ConditionDefinition

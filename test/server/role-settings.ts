import { pauses, type RoleSettings } from "../../src/server/roles.ts"

/** Time limits that do not end during a test. */
export const roleSettings: RoleSettings = {
  ...pauses,
  initLimitMs: 60_000,
  observerDelayMs: 0,
  readOnlyAfterMs: null,
  asksStandalone: false,
}

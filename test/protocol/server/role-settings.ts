import type { RoleSettings } from "../../../src/protocol/extensions/border.ts"
import type { Input } from "../../../src/protocol/server/state.ts"
import { pauses } from "../../../src/protocol/zookeeper/peer/roles.ts"
import type { ConfigurationReader, VersionedConfiguration } from "../../../src/protocol/zookeeper/reconfiguration/membership.ts"

/** The end of the connection to a leader or a learner. */
export const lost = (other: number): Extract<Input, { _tag: "ConnectionLost" }> => ({
  _tag: "ConnectionLost",
  other,
  why: "closed",
  isReplaced: false,
})

/** Time limits that do not end during a test. */
export const roleSettings: RoleSettings = {
  ...pauses,
  initLimitMs: 60_000,
  observerDelayMs: 0,
  readOnlyAfterMs: null,
  asksStandalone: false,
}

/** Reads the configurations of tests: the payload of a reconfiguration is its configuration, and other payloads are no objects. */
export const readerOf = (known: readonly VersionedConfiguration[]): ConfigurationReader => ({
  inTxn: ({ payload }) => (typeof payload === "object" ? (payload as VersionedConfiguration) : undefined),
  inText: (text) => known.find((one) => one.text === text),
  withVersion: (configuration, version) => ({ ...configuration, version, text: `version=${version}` }),
  isForAll: ({ text }) => text !== "wildcard",
})

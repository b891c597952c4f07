import { expect, it } from "vitest"
import type { State } from "../../src/protocol/server/state.ts"
import { othersCanUseKey } from "../../src/server/parts/session-secrets.ts"

const [present, former, apache] = [{ hasSecretPasswords: true }, {}, undefined]

/** Server 1 leads the members 1 to 3. Server 4 is its learner, and server 5 only sends notifications. */
const leaderWith = (origins: object): State =>
  ({
    zab: { settings: { self: 1, ensemble: { members: [{ id: 1 }, { id: 2 }, { id: 3 }] } }, learners: { 2: {}, 4: {} } },
    identity: { origins },
  }) as unknown as State

it.each([
  ["all members can", { 2: present, 3: present }, true],
  ["a member was never heard", { 2: present }, undefined],
  ["a member runs Apache ZooKeeper", { 2: present, 3: apache }, false],
  ["a member runs a former version, and another was never heard", { 3: former }, false],
  ["an unlisted observer cannot", { 2: present, 3: present, 4: apache }, false],
  ["a stranger cannot", { 2: present, 3: present, 5: apache }, true],
])("decides if the others can use a session key: %s", (_, origins, expected) => {
  expect(othersCanUseKey(leaderWith(origins))).toBe(expected)
})

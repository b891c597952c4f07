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

const watching = (origins: object, isInUse = false) => {
  const warnings: string[] = []
  let nowMs = 0
  const canUse = othersCanUseKey({
    state: () => leaderWith(origins),
    isInUse: () => isInUse,
    elapsedMs: () => nowMs,
    warn: (text) => void warnings.push(text),
  })
  return { warnings, at: (ms: number) => ((nowMs = ms), canUse()) }
}

it.each([
  ["all members can", { 2: present, 3: present }, true],
  ["a member was never heard", { 2: present }, undefined],
  ["a member runs Apache ZooKeeper", { 2: present, 3: apache }, false],
  ["a member runs a former version, and another was never heard", { 3: former }, false],
  ["an unlisted observer cannot", { 2: present, 3: present, 4: apache }, false],
  ["a stranger cannot", { 2: present, 3: present, 5: apache }, true],
])("decides if the others can use a session key: %s", (_, origins, expected) => {
  expect(watching(origins).at(0)).toBe(expected)
})

it.each([
  ["at once about a member that cannot", { 2: present, 3: apache }, true, [1, 1, 1, 1]],
  ["after a minute about a member that was never heard", { 2: present }, false, [0, 0, 1, 1]],
  ["never about a silent member while the key is in use", { 2: present }, true, [0, 0, 0, 0]],
])("warns %s", (_, origins, isInUse, expected) => {
  const { at, warnings } = watching(origins, isInUse)
  expect([5000, 64_999, 65_000, 200_000].map((ms) => (at(ms), warnings.length))).toEqual(expected)
  expect(warnings.filter((text) => !text.includes("server 3 "))).toEqual([])
})

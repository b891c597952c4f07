import { expect, it } from "vitest"
import { repairsOf } from "../../../../properties/worlds/server/checks/repairs.ts"
import type { Listener, SimulatedEnsemble, SimulatedMember } from "../../../../properties/worlds/server/ensemble.ts"
import { fileTree } from "../../../../properties/worlds/server/system/file-tree.ts"
import { followVoters } from "../../../../properties/worlds/server/voters.ts"
import { textOf } from "../../../../properties/engine/violation.ts"

it("NoFalseAlarm accepts only the report of a file with a flipped byte", () => {
  const listeners = new Set<Listener>()
  const repairs = repairsOf(fileTree(), { members: [], listeners } as unknown as SimulatedEnsemble, followVoters([1]))
  repairs.flips("/a/log.1")
  for (const path of ["/a/log.1", "/a/log.2"])
    for (const { happened } of listeners)
      happened?.({ id: 1 } as SimulatedMember, { _tag: "DamageFound", atMs: 1, server: 1, path, what: "wrong" })
  expect(repairs.wrong().map(textOf)).toEqual(["NoFalseAlarm: server 1 reports damage in intact files: /a/log.2: wrong"])
})

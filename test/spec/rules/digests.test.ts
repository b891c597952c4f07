import { it } from "vitest"
import { setOf } from "../../../properties/worlds/elections/checks/specification.ts"
import { majority } from "../../../src/base/ensemble.ts"
import { contradicts } from "../../../src/protocol/extensions/digests/digests.ts"
import { at } from "../../protocol/server/leading.ts"
import { combinations, expectEqual } from "./comparison.ts"

const digests = { module: "Digests", unused: ["MaxWrites", "tree", "leader", "log", "applied", "run", "sent", "copies", "damagedAt"] }
const runs = combinations({ since: [1, 2], until: [1, 2], offset: [0, 1, 2], isCopy: [false, true] }).filter(
  ({ since, until }) => since <= until,
)
const inCode = (run: (typeof runs)[number]) => ({ ...run, since: at(1, run.since), until: at(1, run.until) })

it("a tree gives way by Contradicts", () =>
  expectEqual(
    digests,
    "Contradicts(own, reports)",
    combinations({ own: runs.filter(({ isCopy }) => !isCopy), second: runs, third: [undefined, ...runs] }).map(({ own, second, third }) => {
      const reports = [second, third].flatMap((run, place) => (run === undefined ? [] : [[place + 2, run] as const]))
      const others = Object.fromEntries(reports.map(([id, run]) => [id, inCode(run)]))
      return { Voter: setOf([1, 2, 3]), own, reports: { "#fn": reports }, answer: contradicts(majority([1, 2, 3]), inCode(own), others) }
    }),
  ))

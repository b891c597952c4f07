import { it } from "vitest"
import { setOf } from "../../../properties/worlds/elections/checks/specification.ts"
import { majority } from "../../../src/base/ensemble.ts"
import { areMet, jointBeside, lastListsOf } from "../../../src/protocol/extensions/identity/last-voters.ts"
import { at } from "../../protocol/server/leading.ts"
import { combinations, expectEqual, started } from "./comparison.ts"

const lists = { module: "Lists", unused: ["FirstVoters", "LastVoters", "MaxEpoch", "disk", "attempt", "terms", "hasDropped"] }
const all = [1, 2, 3, 4, 5]
const some = [[1], [1, 2], [1, 2, 3], [1, 2, 4], [1, 2, 3, 4], all]

const situations = combinations({ voters: [[], ...some], joint: [undefined, [1, 2, 3], [2, 3, 4, 5]], list: some }).map(
  ({ voters, joint, list }) => ({
    state: started(list, { identity: { id: 7, newId: 9, mayBeRestored: false, voters, joint } }),
    data: { records: { voters: setOf([...voters]), joint: setOf([...(joint ?? [])]) }, list: setOf([...list]) },
    list,
  }),
)

it("a leader needs the learners of Meets and Needed", () =>
  expectEqual(
    lists,
    "Meets(servers, Needed(records, list))",
    situations.flatMap(({ state, data }) =>
      [[], [2], [4], [2, 3], [4, 5]].map((ids) => {
        const settings = { ...state.zab.settings, ensemble: majority(all), past: { lastLists: lastListsOf(state), usedEpoch: 0 } }
        const learners = all.map((id) => (ids.includes(id) ? ({ progress: "SYNCED", told: at(0, 0) } as const) : undefined))
        return { ...data, servers: setOf([1, ...ids]), answer: areMet({ ...state.zab, settings, learners }, () => true) }
      }),
    ),
  ))

it("a server records the old list by JointBeside", () =>
  expectEqual(
    lists,
    "JointBeside(records, list)",
    situations.map(({ state, data, list }) => ({
      ...data,
      answer: setOf([...(jointBeside(state, state.identity!, { voters: list })[0] ?? [])]),
    })),
  ))

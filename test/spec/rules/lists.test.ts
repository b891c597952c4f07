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

it("recorded weights count as the votes of Needed and Meets", () =>
  expectEqual(
    lists,
    "Meets(servers, Needed(records, list))",
    combinations({
      heavy: [1, 2],
      weight: [2, 3],
      list: [[1], [1, 4, 5], all],
      ids: [
        [4, 5],
        [2, 4, 5],
        [3, 4, 5],
      ],
    }).map(({ heavy, weight, list, ids }) => {
      const weights = [1, 2, 3].map((id) => `${id}x${id === heavy ? weight : 1}x0`).join("-")
      const state = started(list, { identity: { id: 7, newId: 9, mayBeRestored: false, voters: [1, 2, 3], weights } })
      const settings = { ...state.zab.settings, ensemble: majority(all), past: { lastLists: lastListsOf(state), usedEpoch: 0 } }
      const learners = all.map((id) => (ids.some((one) => one === id) ? ({ progress: "SYNCED", told: at(0, 0) } as const) : undefined))
      return {
        records: { voters: setOf([1, 2, 3, heavy + 10, heavy + 20].slice(0, weight + 2)), joint: setOf([]) },
        list: setOf([...list]),
        servers: setOf([1, ...ids]),
        answer: areMet({ ...state.zab, settings, learners }, () => true),
      }
    }),
  ))

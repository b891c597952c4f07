/** Server 1 has missed the first write of its ensemble. Its tree is empty, but it must keep its files, because a quorum can need it. */
import { expect, it } from "vitest"
import { diskWith } from "../../../../properties/worlds/machine/replacements.ts"
import { noId } from "../../../../src/protocol/extensions/messages.ts"
import { backup, Ensemble, foreign, foreignLog, intact, txn } from "./scripted-ensemble.ts"

const [three, five] = [
  [1, 2, 3],
  [1, 2, 3, 4, 5],
]

const written = [txn(1, 1)]

it("keeps its files for a server that had a foreign volume before it went down", () => {
  const ensemble = new Ensemble()
  ensemble.startWith(intact([], three, 1), 1)
  ensemble.startWith(foreign(three), 2)
  ensemble.run(500)
  ensemble.give(intact(written, three), 2)
  ensemble.run(0)
  ensemble.startWith(foreign(three), 3)
  ensemble.run(500)
  ensemble.start(2)
  ensemble.run()
  expect(ensemble.serving(written)).toEqual([1, 2])
})

it("keeps its files for a silent server that was empty at its last notification", () => {
  const ensemble = new Ensemble()
  ensemble.delay(["Connect"], 3, 1)
  ensemble.startWith(intact([], three, 1), ...three)
  ensemble.run()
  ensemble.cut([1], [2])
  const first = ensemble.write(3)
  ensemble.give(foreign(three), 3)
  ensemble.run(1000)
  ensemble.start(3)
  ensemble.run(1000)
  ensemble.heal()
  ensemble.run()
  expect(ensemble.serving(first)).toEqual([1, 2])
})

it("keeps its files for a missing voter although a majority has a backup", () => {
  const ensemble = new Ensemble({ voters: 5 })
  ensemble.startWith(intact([], five, 1), 1)
  ensemble.startWith(backup(foreignLog), 3, 4, 5)
  ensemble.run(1000)
  ensemble.kill(4, 5)
  ensemble.startWith(intact(written, five), 2, 3)
  ensemble.run()
  expect(ensemble.serving(written)).toEqual(three)
})

it("keeps its files beside servers whose logs and records are missing", () => {
  const ensemble = new Ensemble()
  ensemble.startWith(intact([], three, 1), 1)
  ensemble.startWith({ disk: { ...diskWith([]), snap: written }, loss: { verdict: "certain" } }, 2, 3)
  ensemble.run(1000)
  ensemble.startWith(intact(written, three), 2)
  ensemble.run()
  expect(ensemble.serving(written)).toEqual(three)
})

it("keeps its files if only it has stored the ensemble ID", () => {
  // Server 1 has failed as the first leader, before it could send the ID.
  const ensemble = new Ensemble()
  ensemble.startWith(intact([], three, 1, noId), 2, 3)
  ensemble.run()
  const first = ensemble.write(3)
  // Without heartbeats it cannot join, so it asks again and gets the answers of a leader and a follower.
  ensemble.delay(["Heartbeat"], 1)
  ensemble.startWith(intact([], three, 1), 1)
  ensemble.run(1000)
  ensemble.kill(3)
  ensemble.heal()
  ensemble.run()
  expect(ensemble.serving(first)).toEqual([1, 2])
})

it("keeps its files if it has missed the ensemble ID, and has a later epoch than the next leader", () => {
  // Server 1 has failed as the leader of epoch 2, before it could synchronize server 2. Server 3 had logged a write before.
  const ensemble = new Ensemble()
  const { disk, identity } = intact([], three, 1)
  ensemble.startWith({ disk: { ...disk, accepted: 2 }, identity }, 2)
  ensemble.startWith(intact(written, three), 3)
  ensemble.delay(["Connect"], 3)
  ensemble.until(() => ensemble.role(2) === "FOLLOWING")
  ensemble.startWith(intact([], three, 2, noId), 1)
  ensemble.run(500)
  ensemble.kill(3)
  ensemble.run()
  expect(ensemble.serving([])).toEqual([1, 2])
})

it("keeps its files for the outdated notification of a server whose backup is gone", () => {
  const ensemble = new Ensemble({ keepConnections: false })
  ensemble.startWith(intact([], three, 1), 1)
  ensemble.startWith(backup(foreignLog), 3)
  ensemble.run(0)
  ensemble.cut([3], [1, 2])
  ensemble.give(intact([], three, 1), 3)
  ensemble.startWith(intact([], three, 1), 2)
  ensemble.run()
  expect(ensemble.serving([])).toEqual([1, 2])
})

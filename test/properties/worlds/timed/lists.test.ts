/** Servers with different `server.N` lines elect no second leader, and found no second ensemble. */
import { expect, it } from "vitest"
import { emptied, Ensemble, intact, ownId, txn } from "./scripted-ensemble.ts"

const three = [1, 2, 3]

it("an emptied server with a shorter list does not speak for the voter that has the data", () => {
  const ensemble = Ensemble.founded(3)
  const written = ensemble.write(3)
  ensemble.kill(3)
  ensemble.give(emptied, 1, 2)
  ensemble.list([1, 2], [2])
  ensemble.start(1, 2)
  ensemble.run()
  expect(ensemble.leaders()).toEqual([])

  ensemble.kill(2)
  ensemble.list(three, [2])
  ensemble.start(2, 3)
  ensemble.run(6000)
  expect(ensemble.serving(written)).toEqual(three)
})

it("a `continue` before the wait for the last voters does not allow a second leader", () => {
  const ensemble = Ensemble.founded(5)
  ensemble.kill(2, 3)
  ensemble.list(three, [2, 3])
  ensemble.cut([2, 3], [1, 4, 5])
  ensemble.start(3)
  ensemble.run(500)
  ensemble.continue(3)
  ensemble.start(2)
  ensemble.run()
  expect(ensemble.leaders()).toEqual([5])
})

it("a `continue` without the last voters does not allow a second leader after their return", () => {
  const ensemble = Ensemble.founded(5)
  ensemble.kill(1, 2, 3, 4, 5)
  ensemble.list(three, [2, 3])
  ensemble.start(2, 3)
  ensemble.run()
  ensemble.continue(3)
  ensemble.run()
  expect(ensemble.leaders()).toEqual([3])

  ensemble.start(1)
  ensemble.run()
  ensemble.handOver(3, 1)
  ensemble.start(4, 5)
  ensemble.run()
  expect(ensemble.leaders()).toEqual([1])

  ensemble.cut([2, 3], [1, 4, 5])
  ensemble.run(15_000)
  expect(ensemble.leaders()).toEqual([1])
})

it("with `reconfigEnabled`, a follower with the former lines leads no quorum that the new list has left out", () => {
  const ensemble = Ensemble.founded(5, { byRestarts: false })
  ensemble.kill(1, 2, 3, 4, 5)
  ensemble.list(three, [2, 3])
  ensemble.start(1, 2, 3)
  ensemble.run()

  ensemble.kill(1)
  ensemble.cut([2, 3], [1, 4, 5])
  ensemble.start(1, 4, 5)
  ensemble.run()
  expect(ensemble.leaders()).toEqual([3])
})

it("an emptied observer that gets a vote does not break the promise of its former files", () => {
  const ensemble = new Ensemble({ voters: 5 })
  const [former, all] = [
    [2, 3, 4, 5],
    [1, 2, 3, 4, 5],
  ]
  ensemble.list(former, [2, 3, 4], [1])
  ensemble.startWith(intact([txn(1, 1)], former), 2, 3, 4)
  ensemble.run()

  // While server 4 hangs, server 5 is elected with the new lines. Only server 1 promises its epoch.
  const { disk, identity } = ensemble.volume(2)
  ensemble.cut([3, 4], [1, 2, 5])
  ensemble.delay(["Alarm"], 4)
  ensemble.delay(["Deliver"], 2)
  ensemble.list(all, [1, 2, 5])
  ensemble.startWith({ disk, identity }, 1, 2)
  ensemble.startWith({ disk: { ...disk, accepted: 3 }, identity }, 5)
  ensemble.until(() => ensemble.server(1).disk.accepted === 4)
  ensemble.run(0)

  // Now server 5 hangs, and still counts that promise.
  ensemble.heal()
  ensemble.cut([5], [1, 2, 3, 4])
  ensemble.delay(["Alarm"], 5)
  ensemble.kill(2)
  ensemble.list(former, [1], [1])
  ensemble.startWith(emptied, 1)
  ensemble.start(2)
  ensemble.until(() => ensemble.server(1).serving === "observer")
  ensemble.answerSync(4, 1)
  ensemble.run(0)

  // A write in epoch 3 would be lost as soon as server 2 completes the quorum of server 5.
  ensemble.kill(1, 2, 3, 4)
  ensemble.list(all, all)
  ensemble.start(1, 3, 4)
  ensemble.run()
  expect(ensemble.leaders()).toEqual([])
})

it("a server that restarts with the most weight does not lead beside the former majority", () => {
  const ensemble = Ensemble.founded(3)
  ensemble.kill(1)
  ensemble.list(three, [1], [], { 1: 3 })
  ensemble.cut([1], [2, 3])
  ensemble.start(1)
  ensemble.run()
  expect(ensemble.leaders()).toEqual([3])
})

it("the former weights count until a leader with the new ones has had their quorum", () => {
  const ensemble = Ensemble.founded(3)
  ensemble.kill(1, 2, 3)
  ensemble.list(three, three, [], { 1: 3 })
  ensemble.start(1, 2, 3)
  ensemble.run()
  ensemble.kill(1, 2, 3)
  ensemble.list(three, [2, 3])
  ensemble.cut([1], [2, 3])
  ensemble.start(1, 2, 3)
  ensemble.run()
  expect(ensemble.leaders()).toEqual([1])
})

it("new servers with `reconfigEnabled` do not lead beside the list of their last leader", () => {
  const ensemble = Ensemble.founded(5, { byRestarts: false })
  const history = [txn(1, 1)]
  ensemble.give(intact(history, three), 1, 2, 3, 4, 5)
  ensemble.list(three, [1, 2])
  ensemble.list([3, 4, 5], [3, 4, 5])
  ensemble.cut([1, 2, 3], [4, 5])
  ensemble.start(1, 2, 4, 5)
  ensemble.run()
  expect(ensemble.leaders()).toEqual([2])
})

it("a small change of the weights counts for the next one", () => {
  const ensemble = Ensemble.founded(4, { byRestarts: false })
  const four = [1, 2, 3, 4]
  ensemble.kill(...four)
  ensemble.list(four, four, [], { 1: 2 })
  ensemble.start(...four)
  ensemble.run()
  ensemble.kill(...four)
  ensemble.list(four, [3, 4], [], { 3: 2 })
  ensemble.cut([1, 2], [3, 4])
  ensemble.start(...four)
  ensemble.run()
  expect(ensemble.leaders()).toEqual([2])
})

it("an operator can give up the later writes of a server that has lost its weight", () => {
  const ensemble = Ensemble.founded(3)
  ensemble.kill(1)
  ensemble.write(3)
  ensemble.kill(2, 3)
  ensemble.list(three, three, [], { 2: 0, 3: 0 })
  ensemble.start(1, 2, 3)
  ensemble.run()
  expect(ensemble.leaders()).toEqual([])
  ensemble.continue(1)
  ensemble.run()
  expect(ensemble.leaders()).toEqual([1])
})

it.each([
  ["the joiners have logged a proposal that no former voter has", [4, 5]],
  ["a joiner and the restarted voter have logged one", [1, 4]],
])("a leader can fail halfway from three voters to five, if %s", (_, ahead) => {
  const ensemble = new Ensemble({ voters: 5 })
  const written = [txn(1, 1), txn(1, 2)]
  ensemble.list(three, [2])
  ensemble.give(intact(written.slice(0, 1), three), 2)
  ensemble.give(intact(written, three), 1, 4, 5)
  ensemble.give(intact([...written, txn(1, 3)], three), ...ahead)
  ensemble.start(1, 2, 4, 5)
  ensemble.run(1000)
  expect(ensemble.serving(written)).toEqual([1, 2, 4, 5])
  expect(ensemble.serving(ensemble.write(1))).toEqual([1, 2, 4, 5])
})

it("a joiner keeps the last write that it has acknowledged as a voter", () => {
  const ensemble = new Ensemble({ voters: 5 })
  const [written, five] = [
    [txn(1, 1), txn(2, 1), txn(2, 2)],
    [1, 2, 3, 4, 5],
  ]
  ensemble.list(three, [2])
  ensemble.give(intact(written.slice(0, 1), three), 2)
  ensemble.give(intact(written.slice(0, 2), five), 1)
  ensemble.give({ ...intact(written, five), identity: { id: ownId, voters: five, joint: three } }, 4, 5)
  ensemble.start(1, 2, 4, 5)
  ensemble.run()
  ensemble.kill(2)
  ensemble.list(five, [2])
  ensemble.start(2)
  ensemble.run()
  expect(ensemble.serving(written)).toEqual([1, 2, 4, 5])
})

it("a voter that returns during a change reports its transactions, and needs no snapshot", () => {
  const ensemble = Ensemble.founded(5)
  const written = ensemble.write(5)
  ensemble.kill(1)
  ensemble.list([1, 4, 5], [1])
  ensemble.start(1)
  ensemble.run()
  expect(ensemble.serving(written)).toContain(1)
  expect(ensemble.server(1).peer?.zab.base).toEqual(ensemble.server(2).peer?.zab.base)
})

it("an emptied server with the former lines fills no quorum of servers that have heard the new ones", () => {
  const [four, five] = [
    [1, 2, 3, 4],
    [1, 2, 3, 4, 5],
  ]
  const ensemble = new Ensemble({ voters: 5 })
  ensemble.list(four, four)
  ensemble.startWith(intact([txn(1, 1)], four), ...five)
  ensemble.run()
  ensemble.handOver(4, 1)
  ensemble.run()
  for (const id of [3, 4]) {
    ensemble.kill(id)
    ensemble.list(five, [id])
    ensemble.start(id)
    ensemble.run()
  }
  ensemble.kill(1, 2)
  ensemble.run()
  const written = ensemble.write(ensemble.leaders()[0]!)

  ensemble.kill(4, 5)
  ensemble.list(four, [3])
  ensemble.startWith(emptied, 3)
  ensemble.start(1, 2)
  ensemble.run()
  expect(ensemble.leaders()).toEqual([])

  ensemble.start(4, 5)
  ensemble.run()
  expect(ensemble.serving(written)).toEqual(expect.arrayContaining([1, 2, 4, 5]))
})

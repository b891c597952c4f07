/** Servers with different `server.N` lines elect no second leader, and found no second ensemble. */
import { expect, it } from "vitest"
import { foreignId } from "../../../../properties/worlds/machine/replacements.ts"
import { damaged, emptied, Ensemble, intact, ownId, txn } from "./scripted-ensemble.ts"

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

const [four, five] = [
  [1, 2, 3, 4],
  [1, 2, 3, 4, 5],
]

it.each([
  ["three voters to five", three, five, [2, 1, 4, 5]],
  ["three voters to four", three, four, [2, 1, 4]],
  ["four voters to three", four, three, [1, 2, 4]],
  ["five voters to three", five, three, [1, 2, 4]],
  ["one voter to another", [1, 3, 4], three, [1, 2, 4]],
])("the leader can fail halfway from %s, if the newest server is not in all lines", (_, before, after, running) => {
  const ensemble = new Ensemble({ voters: 5 })
  const written = running.map((_id, at) => txn(1, at + 1))
  for (const [at, id] of running.entries()) {
    ensemble.list(id === 1 || !before.includes(id) ? after : before, [id])
    ensemble.give(intact(written.slice(0, at + 1), before), id)
  }
  ensemble.start(...running)
  ensemble.run(4000)
  expect(ensemble.serving(written)).toEqual(expect.arrayContaining(running.filter((id) => before.includes(id))))
})

it.each([
  ["new", "new", true],
  ["old", "former", true],
  ["new", "new", false],
])(
  "the leader can fail while the %s server of a replacement is ahead, and the other voter has the %s lines",
  (ahead, lines, byRestarts) => {
    const ensemble = new Ensemble({ voters: 4, byRestarts })
    const replaced = [1, 2, 4]
    const written = [txn(1, 1), txn(1, 2)]
    const ofLeader = ahead === "new" ? three : replaced
    ensemble.list(three, lines === "new" ? [3] : [2, 3])
    ensemble.list(replaced, lines === "new" ? [2, 4] : [4])
    ensemble.give(intact(written.slice(0, 1), ofLeader), 2, 3, 4)
    ensemble.give(intact(written, ofLeader), ahead === "new" ? 4 : 3)
    ensemble.start(2, 3, 4)
    ensemble.run(4000)
    expect(ensemble.serving(written)).toEqual([2, 3, 4])
  },
)

it("the new server of a replacement finds the old one if that leads", () => {
  const ensemble = new Ensemble({ voters: 4 })
  const replaced = [1, 2, 4]
  const written = [txn(1, 1), txn(1, 2)]
  ensemble.list(three, [3])
  ensemble.list(replaced, replaced)
  ensemble.give(intact(written.slice(0, 1), three), 2, 4)
  ensemble.give(intact(written, three), 3)
  ensemble.start(2, 3)
  ensemble.run(4000)
  ensemble.start(4)
  ensemble.run(6000)
  expect(ensemble.serving(written)).toEqual([2, 3, 4])
})

it("an emptied server with the new lines follows the server that is being replaced", () => {
  const ensemble = new Ensemble({ voters: 4 })
  const replaced = [1, 2, 4]
  const written = [txn(1, 1), txn(1, 2)]
  ensemble.list(three, [3])
  ensemble.list(replaced, replaced)
  ensemble.give(intact(written.slice(0, 1), three), 2, 4)
  ensemble.give(intact(written, three), 3)
  ensemble.start(2, 3, 4)
  ensemble.run(4000)
  expect(ensemble.leaders()).toEqual([3])
  ensemble.startWith(emptied, 1)
  ensemble.run(6000)
  expect(ensemble.serving(written)).toEqual(four)
})

it("a removed server that still runs does not win an election that the others can hold", () => {
  const ensemble = Ensemble.founded(4)
  ensemble.kill(1, 2, 3, 4)
  ensemble.list(three, three)
  ensemble.start(...four)
  ensemble.run()
  ensemble.kill(3)
  ensemble.run(6000)
  expect(ensemble.leaders()).toEqual([2])
})

it.each(["were heard before", "have a quorum", "look for a leader"])(
  "two emptied servers with the former lines do not replace the writes of joiners that %s",
  (joiners) => {
    const isHeard = joiners === "were heard before"
    const added = joiners === "have a quorum" ? [4, 5, 6, 7] : [4, 5]
    const all = [...three, ...added]
    const ensemble = new Ensemble({ voters: all.length })
    ensemble.list(three, three)
    ensemble.startWith(intact([txn(1, 1)], three), ...three)
    ensemble.run()
    if (!isHeard) ensemble.kill(1)
    ensemble.startWith(intact([txn(1, 1)], three), ...added)
    ensemble.run()
    if (isHeard) ensemble.kill(1)
    ensemble.kill(2, 3)
    ensemble.list(all, [2, 3])
    ensemble.start(2, 3)
    ensemble.run()
    const written = ensemble.write(ensemble.leaders()[0]!)

    if (joiners !== "have a quorum") ensemble.kill(4, 5)
    if (joiners === "look for a leader") ensemble.start(4, 5)
    ensemble.list(three, [2, 3])
    ensemble.startWith(emptied, 2, 3)
    ensemble.start(1)
    ensemble.run(10_000)
    expect(ensemble.serving([])).toEqual(ensemble.serving(written))

    ensemble.kill(1, 2, 3)
    ensemble.list(all, three)
    ensemble.start(...(isHeard ? all : three))
    ensemble.run(10_000)
    ensemble.continue(2, 3)
    ensemble.run(10_000)
    expect(ensemble.serving(written)).toEqual(all)
  },
)

it("an emptied server with the former lines fills no quorum of servers that have heard the new ones", () => {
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

it("a removed server that still runs, and has no later write, does not keep emptied servers waiting", () => {
  const ensemble = Ensemble.founded(4)
  ensemble.kill(...four)
  ensemble.list(three, three)
  ensemble.start(...four)
  ensemble.run()
  const written = ensemble.write(3)
  ensemble.startWith(emptied, 2, 3)
  ensemble.run(6000)
  expect(ensemble.serving(written)).toEqual(expect.arrayContaining(three))
})

it.each([
  ["has damaged files", { ...damaged, identity: { id: ownId, voters: four } }],
  ["has the files of another ensemble", intact([txn(1, 1)], four, 1, foreignId)],
])("emptied servers wait for a former voter that %s, since its own volume can have later writes", (_, volume) => {
  const ensemble = new Ensemble({ voters: 4 })
  ensemble.list(three, three)
  ensemble.startWith(intact([txn(1, 1), txn(1, 2)], four), 1)
  ensemble.startWith(volume, 4)
  ensemble.startWith(emptied, 2, 3)
  ensemble.run(6000)
  expect(ensemble.awaitingOperator()).toEqual(expect.arrayContaining([2, 3]))
})

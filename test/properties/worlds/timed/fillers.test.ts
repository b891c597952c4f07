/** Servers under repair complete a quorum only if the intact servers have every committed write. */
import { expect, it } from "vitest"
import { noId } from "../../../../src/protocol/extensions/messages.ts"
import { backup, electionPort, emptied, Ensemble, foreignLog, intact, txn } from "./scripted-ensemble.ts"

const [three, four, five] = [
  [1, 2, 3],
  [1, 2, 3, 4],
  [1, 2, 3, 4, 5],
]

const older = [txn(1, 1)]

it("a filler with new lines does not help a leader whose lines lack the server with the last write", () => {
  // Server 3 was an observer. It has got a vote, and has committed a write with server 2 while server 1 was down.
  const ensemble = new Ensemble()
  const written = [...older, txn(2, 1)]
  ensemble.list([1, 2], [1])
  ensemble.startWith(intact(older, [1, 2]), 1)
  ensemble.start(2)
  ensemble.run()
  expect(ensemble.leaders()).toEqual([])

  ensemble.kill(1)
  ensemble.list([1, 2, 3], [1])
  ensemble.start(1)
  ensemble.startWith(intact(written, [1, 2, 3]), 3)
  ensemble.run()
  expect(ensemble.serving(written)).toEqual([1, 2, 3])
})

it("a foreign backup does not win while a partition keeps the intact servers from using fillers", () => {
  const ensemble = Ensemble.founded(4)
  const written = ensemble.write(4)
  ensemble.give(emptied, 3)
  ensemble.give(backup(foreignLog), 4)
  ensemble.cut([1], [2])
  ensemble.start(3, 4)
  ensemble.run()
  expect(ensemble.leaders()).toEqual([])

  ensemble.heal()
  ensemble.run()
  expect(ensemble.serving(written)).toEqual(expect.arrayContaining([1, 2, 3]))
})

it("no filler helps the servers that have logged the uncommitted addition of a voter", () => {
  const ensemble = new Ensemble({ voters: 4, byRestarts: false })
  ensemble.list(three, four, [4])
  ensemble.startWith(intact(older, three), ...four)
  ensemble.run()
  // Only server 1 logs the change.
  ensemble.cut([2], [1, 3, 4])
  ensemble.hang(3)
  ensemble.reconfigure(3, four)
  ensemble.run(0)
  ensemble.kill(...four)
  ensemble.heal()
  // Server 1 synchronizes the new voter, but not server 2, so the change stays uncommitted.
  const epoch = ensemble.server(1).disk.current
  ensemble.list(four, [4])
  ensemble.start(1, 2, 4)
  ensemble.until(() => ensemble.server(1).disk.current > epoch)
  ensemble.delay(["Deliver"], 2)
  ensemble.run(0)
  ensemble.kill(1, 2, 4)
  ensemble.heal()
  ensemble.start(2, 3)
  ensemble.run()
  ensemble.write(3)

  // Server 3 has the only copy of that write.
  ensemble.kill(3)
  ensemble.list(four, [2])
  ensemble.startWith(emptied, 2)
  ensemble.start(1, 4)
  ensemble.run()
  expect(ensemble.leaders()).toEqual([])
})

it("no filler bypasses a write of the former voters after a late ensemble ID", () => {
  // Server 1 was an observer, and only server 2 still has the former lines.
  const ensemble = new Ensemble({ voters: 4 })
  ensemble.give(intact(older, [2, 3, 4], 1, noId), ...four)
  ensemble.list([2, 3, 4], [2])
  ensemble.start(1, 3, 4)
  ensemble.run()
  // The leader draws the ID when server 2 joins. Its other followers do not read that packet yet.
  for (const id of [1, 3]) ensemble.delay(["Deliver"], id)
  ensemble.start(2)
  ensemble.run(500)
  ensemble.cut([1, 3], [2, 4])
  ensemble.until(() => ensemble.leaders().includes(2))
  const written = ensemble.write(2)

  ensemble.kill(4)
  ensemble.list(four, [2])
  ensemble.startWith(emptied, 2)
  ensemble.heal()
  // They hear the emptied server first, and then read the ID.
  for (const id of [1, 3]) {
    ensemble.delay(["Deliver"], id)
    ensemble.delay(electionPort, id, 4)
  }
  ensemble.run(0)
  ensemble.heal()
  ensemble.run()
  expect(ensemble.leaders()).toEqual([])

  ensemble.start(4)
  ensemble.run()
  expect(ensemble.serving(written)).toEqual(four)
})

it("a server under repair does not count for a new leader whose earlier vote had the same epoch", () => {
  // Server 5 has failed as the leader of epoch 2, which servers 1 and 2 had promised. Server 1 has lost its files since.
  const ensemble = new Ensemble({ voters: 5, keepConnections: false })
  const { disk, identity } = intact(older, five)
  ensemble.startWith({ disk: { ...disk, accepted: 2 }, identity }, 2)
  ensemble.startWith({ disk, identity }, 3, 4)
  ensemble.delay(["Connect"], 4, 2)
  const connect = ensemble.delay(["Connect"], 4, 1)
  ensemble.delay(["LeaderLost"], 1)
  ensemble.run(500)
  ensemble.start(1)
  ensemble.until(() => ensemble.role(1) === "FOLLOWING")
  // Server 1 still tries to connect while server 4 restarts, votes for server 5, and is elected again.
  ensemble.kill(2, 3, 4)
  ensemble.startWith(intact(older, five, 2), 5)
  ensemble.start(4)
  ensemble.run(0)
  ensemble.delay(electionPort, 1, 4)
  ensemble.kill(4, 5)
  ensemble.start(2, 3, 4)
  ensemble.until(() => ensemble.role(4) === "LEADING")
  ensemble.kill(2)
  connect()
  ensemble.run()
  expect(ensemble.leaders()).toEqual([])
})

it.each([
  ["before", []],
  ["after", [1, 2, 3]],
])("an emptied server does not bypass a quorum of the former weights, %s an epoch with the new ones", (_, firstServers) => {
  const ensemble = Ensemble.founded(4)
  ensemble.kill(...four)
  ensemble.list(four, four, [], { 1: 2 })
  ensemble.start(...four)
  ensemble.run()
  ensemble.kill(...four)
  ensemble.list(four, [3])
  ensemble.start(...firstServers)
  ensemble.run()
  ensemble.kill(...firstServers)
  ensemble.list(four, [2])
  ensemble.start(1, 4)
  ensemble.run()
  const written = ensemble.write(ensemble.leaders()[0]!)
  ensemble.kill(1)
  ensemble.give(emptied, 4)
  ensemble.list(four, [4])
  ensemble.start(2, 3, 4)
  ensemble.run(6000)
  expect(ensemble.leaders()).toEqual([])
  ensemble.start(1)
  ensemble.run(12_000)
  expect(ensemble.serving(written)).toEqual(four)
})

it("an ensemble passes a change of the weights on to a repaired server", () => {
  const ensemble = Ensemble.founded(4)
  ensemble.write(4)
  ensemble.kill(...four)
  for (const id of four) ensemble.give({ ...ensemble.volume(id), identity: { ...ensemble.server(id).identity!, former: four } }, id)
  ensemble.give(emptied, 2)
  ensemble.start(...four)
  ensemble.until(() => ensemble.server(2).identity !== undefined)
  expect(ensemble.server(2).identity?.former).toEqual(four)
})

it("the first leader with other weights records the change", () => {
  const ensemble = Ensemble.founded(3)
  ensemble.kill(1, 2, 3)
  ensemble.list([1, 2, 3], [3], [], { 3: 2 })
  ensemble.start(1, 2, 3)
  ensemble.run()
  expect([ensemble.leaders(), ensemble.server(3).identity?.former]).toEqual([[3], [1, 2, 3]])
})

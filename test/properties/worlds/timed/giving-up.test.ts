/** Most servers have lost files. They must not elect a leader by themselves while a disk has a write that this leader lacks. */
import { describe, expect, it } from "vitest"
import { diskWith } from "../../../../properties/worlds/machine/replacements.ts"
import { isUnderRepair } from "../../../../src/protocol/extensions/repair/state.ts"
import { backup, damaged, electionPort, emptied, Ensemble, foreign, intact, txn, type Volume } from "./scripted-ensemble.ts"

const [three, four, five] = [
  [1, 2, 3],
  [1, 2, 3, 4],
  [1, 2, 3, 4, 5],
]

const older = [txn(1, 1)]
const written = [...older, txn(1, 2)]

describe("with an observer", () => {
  /** Server 1 is behind, and the other voters have lost their files. */
  const shortOfVoters = (volumes = [intact(older, three), emptied, emptied]): Ensemble => {
    const ensemble = new Ensemble({ observers: 1 })
    for (const [at, volume] of volumes.entries()) ensemble.startWith(volume, at + 1)
    return ensemble
  }

  it.each([true, false])("the voters do not give up the writes that only the observer has; it runs: %s", (runs) => {
    const ensemble = shortOfVoters()
    ensemble.give(intact(written, three), 4)
    if (runs) ensemble.start(4)
    ensemble.run(6000)
    expect([ensemble.leaders(), ensemble.awaitingOperator()]).toEqual([[], expect.arrayContaining([2, 3])])
    ensemble.continue(2)
    ensemble.run()
    expect(ensemble.leaders()).toEqual([1])
  })

  it.each([
    ["the same writes", intact(older, three)],
    ["no files", emptied],
  ])("the voters need no operator if the observer has %s", (_, volume) => {
    const ensemble = shortOfVoters()
    ensemble.startWith(volume, 4)
    ensemble.run(6000)
    expect(ensemble.serving(older)).toEqual(four)
  })

  const restored: Volume = { disk: diskWith(older), loss: { verdict: "certain" }, mayBeRestored: true }

  it.each([
    ["is down", undefined, three],
    ["has an empty tree with a later epoch", intact([], three, 3), three],
    ["has later writes", intact(written, three), []],
  ])("voters with the same older data go on unless the observer shows more: it %s", (_, volume, serving) => {
    const ensemble = shortOfVoters([restored, restored, restored])
    if (volume !== undefined) ensemble.startWith(volume, 4)
    ensemble.run(6000)
    expect(ensemble.serving(older).filter((id) => id !== 4)).toEqual(serving)
  })

  it("the voters wait for an observer that still believes in its leader", () => {
    const ensemble = Ensemble.founded(3, { observers: 1 })
    ensemble.kill(1)
    ensemble.write(3)
    ensemble.cut([4], [3])
    ensemble.startWith(emptied, 2, 3)
    ensemble.start(1)
    ensemble.run(6000)
    expect(ensemble.leaders()).toEqual([])
  })

  it("emptied voters wait for an observer that only the lines of another voter have", () => {
    const ensemble = new Ensemble({ observers: 1 })
    ensemble.list(three, [2, 3])
    ensemble.startWith(intact(older, three), 1)
    ensemble.startWith(emptied, 2, 3)
    ensemble.run(6000)
    expect([ensemble.leaders(), ensemble.awaitingOperator()]).toEqual([[], expect.arrayContaining([2, 3])])
  })
})

describe("files that are no common backup", () => {
  /** A restore leaves the record of a later log behind, and so does the loss of the newest log. */
  const withoutLastLog = (log: typeof written): Volume => ({ disk: diskWith(log), loss: { verdict: "certain" }, mayBeRestored: true })
  const unmounted: Volume = { disk: { ...diskWith([]), snap: older }, loss: { verdict: "certain", epochs: { accepted: 1, current: 1 } } }

  it.each([
    ["equal snapshots without the log volume", [unmounted, unmounted, unmounted]],
    ["no transaction is left", [withoutLastLog([]), withoutLastLog([]), withoutLastLog([])]],
    ["the logs end at different transactions", [withoutLastLog(older), withoutLastLog(older), withoutLastLog(written)]],
  ])("wait for the missing logs: %s", (_, volumes) => {
    const ensemble = new Ensemble()
    for (const [at, volume] of volumes.entries()) ensemble.startWith(volume, at + 1)
    ensemble.run()
    expect(ensemble.leaders()).toEqual([])

    const complete = [...written, txn(1, 3)]
    ensemble.startWith(intact(complete, three), 1, 2)
    ensemble.run()
    expect(ensemble.serving(complete)).toEqual(three)
  })
})

it("emptied servers with outdated lines wait for the voters that only another server lists", () => {
  // Server 3 has got the new lines, but was down while the others committed the last write with them.
  const ensemble = new Ensemble({ voters: 5 })
  ensemble.list(three, [1, 2])
  ensemble.startWith(intact(older, three), 3)
  ensemble.start(1, 2)
  ensemble.run()
  expect(ensemble.leaders()).toEqual([])

  const newer = [...older, txn(2, 1)]
  ensemble.startWith(intact(newer, five), 4, 5)
  ensemble.run()
  expect(ensemble.serving(newer)).toEqual(expect.arrayContaining([3, 4, 5]))
})

it("restored servers wait for a follower that has not noticed the end of its leader", () => {
  const ensemble = Ensemble.founded(3, { keepConnections: false })
  const saved = ensemble.write(3)
  const all = ensemble.write(3)
  ensemble.delay(["LeaderLost"], 1)
  ensemble.startWith(backup(saved), 2, 3)
  ensemble.run()
  expect(ensemble.leaders()).toEqual([])

  ensemble.heal()
  ensemble.run(6000)
  expect(ensemble.serving(all)).toEqual(three)
})

it("the only backup stays although its server fails when the others stop waiting", () => {
  const ensemble = new Ensemble()
  ensemble.startWith(intact(written, three), 3)
  ensemble.startWith(backup(written), 1)
  ensemble.start(2)
  ensemble.run(0)
  ensemble.startWith(emptied, 3)
  ensemble.run(0)
  ensemble.until(() => [2, 3].every((id) => ensemble.server(id).peer?.repair?._tag === "Unproven"))
  ensemble.kill(1)
  ensemble.run()
  expect(ensemble.leaders()).toEqual([])

  ensemble.start(1)
  ensemble.run(6000)
  expect(ensemble.serving(written)).toEqual(three)
})

it("an empty tree with a later epoch does not win against backups, also beside a server with a node", () => {
  const ensemble = new Ensemble({ voters: 5, keepConnections: false })
  ensemble.startWith(intact([], five, 3), 1)
  // The only transaction of server 2 was never committed.
  ensemble.startWith(intact(older, five), 2)
  ensemble.start(3)
  ensemble.startWith(backup([txn(2, 1)]), 4, 5)
  // An empty leader would soon start anew, but not if a client wrote to it first.
  ensemble.run(3000, () => ensemble.leaders().length > 0)
  expect(ensemble.leaders()).toEqual([])
})

it.each([
  ["five", five],
  ["four", four],
])("emptied servers ask the operator if the two intact ones of %s belong to different ensembles", (_, voters) => {
  const ensemble = new Ensemble({ voters: voters.length })
  ensemble.startWith(intact(written, voters), 1)
  ensemble.startWith(foreign(voters), 2)
  ensemble.start(...voters.slice(2))
  ensemble.run()
  expect(ensemble.leaders()).toEqual([])
  expect(ensemble.awaitingOperator()).toEqual(voters.slice(2))
})

describe("without heartbeats, an outdated notification", () => {
  const waits = (ensemble: Ensemble, id: number, polls: number) => (): boolean => {
    const { repair } = ensemble.server(id).peer!
    return isUnderRepair(repair) && repair.hopelessPolls === polls
  }

  it("of an earlier wait does not hide a server that has its volume again", () => {
    const ensemble = new Ensemble({ keepConnections: false })
    ensemble.startWith(intact(older, three), 3)
    ensemble.start(1, 2)
    ensemble.until(waits(ensemble, 1, 2))
    ensemble.kill(3)
    ensemble.until(waits(ensemble, 1, 0))
    ensemble.cut([2], [1, 3])
    ensemble.startWith(intact(written, three), 2)
    ensemble.start(3)
    ensemble.run()
    expect(ensemble.leaders()).toEqual([])

    ensemble.heal()
    ensemble.run(6000)
    expect(ensemble.serving(written)).toEqual(three)
  })

  it("does not hide such a server while a third one is slow to answer", () => {
    const ensemble = new Ensemble({ voters: 5, keepConnections: false })
    ensemble.startWith(intact(older, five), 4, 5)
    ensemble.start(1, 2, 3)
    ensemble.run(0)
    // Only server 1 hears all voters, so only that one can stop waiting.
    ensemble.kill(2)
    ensemble.cut([2], [3])
    ensemble.start(2)
    ensemble.run(0)
    const answer = ensemble.delay(electionPort, 1, 3)
    ensemble.run(1200)
    ensemble.cut([2], [1, 4, 5])
    ensemble.startWith(intact(written, five), 2)
    ensemble.run(1000)
    answer()
    ensemble.run()
    expect(ensemble.leaders()).toEqual([])

    ensemble.heal()
    ensemble.run(6000)
    expect(ensemble.serving(written)).toEqual(five)
  })

  it("of a filler does not hide that its damaged files may have the last copy of a write", () => {
    const ensemble = new Ensemble({ voters: 4, keepConnections: false })
    ensemble.cut([3], [4])
    ensemble.startWith(damaged, 1)
    ensemble.start(2)
    ensemble.startWith(intact(older, four), 3)
    ensemble.startWith(intact(written, four), 4)
    ensemble.run(0)
    ensemble.delay(electionPort, 1, 4)
    ensemble.until(() => ensemble.server(2).peer?.peers[1]?.last?.leader === 3)
    ensemble.startWith(emptied, 4)
    ensemble.heal()
    ensemble.run(0)
    for (const id of [2, 3, 4]) ensemble.delay(electionPort, id, 1)
    ensemble.run()
    expect(ensemble.leaders()).toEqual([])

    ensemble.startWith(intact(written, four), 1)
    ensemble.heal()
    ensemble.run(6000)
    expect(ensemble.serving(written)).toEqual(four)
  })
})

it("an emptied server waits for a voter whose removal was never committed", () => {
  const ensemble = Ensemble.founded(3, { byRestarts: false })
  // Only server 1 logs the removal of server 3.
  ensemble.cut([2], [1, 3])
  ensemble.hang(3)
  ensemble.reconfigure(3, [1, 2])
  ensemble.run(0)
  ensemble.kill(1, 2, 3)
  ensemble.heal()
  ensemble.start(2, 3)
  ensemble.run()
  const all = ensemble.write(ensemble.leaders()[0]!)

  ensemble.kill(3)
  ensemble.list([1, 2], [2])
  ensemble.startWith(emptied, 2)
  ensemble.start(1)
  ensemble.run()
  expect(ensemble.leaders()).toEqual([])

  ensemble.start(3)
  ensemble.run(6000)
  expect(ensemble.serving(all)).toEqual(expect.arrayContaining([1, 3]))
})

it("emptied servers wait for a voter whose removal only a failed leader has passed on", () => {
  const ensemble = Ensemble.founded(5, { byRestarts: false })
  ensemble.cut([3, 4], [1, 2, 5])
  ensemble.hang(5)
  ensemble.reconfigure(5, four)
  ensemble.run(0)
  ensemble.kill(...five)
  ensemble.heal()
  // Server 2 synchronizes server 1, but not server 3, so the change stays uncommitted.
  ensemble.start(1, 2, 3)
  ensemble.until(() => ensemble.server(2).disk.current === 2)
  ensemble.delay(["Deliver"], 3)
  ensemble.run(0)
  ensemble.kill(1, 2, 3)
  ensemble.heal()
  ensemble.start(3, 4, 5)
  ensemble.run()
  ensemble.write(5)

  // Server 5 has the only copy of that write.
  ensemble.kill(5)
  ensemble.list(four, [2, 3, 4])
  ensemble.startWith(emptied, 2, 3, 4)
  ensemble.start(1)
  ensemble.run()
  expect(ensemble.leaders()).toEqual([])
})

it.each([
  ["", {}],
  [" with other weights", { 2: 2, 3: 2 }],
])("an emptied server with the new lines%s waits for the voter that is being removed", (_, weights) => {
  const ensemble = Ensemble.founded(3)
  ensemble.kill(1, 2, 3)
  ensemble.list([2, 3], [3], [], weights)
  ensemble.start(2, 3)
  ensemble.run()
  ensemble.kill(3)
  ensemble.start(1)
  ensemble.run(6000)
  ensemble.write(ensemble.leaders()[0]!)
  ensemble.kill(1)
  ensemble.list([2, 3], [2], [], weights)
  ensemble.startWith(emptied, 2)
  ensemble.start(3)
  ensemble.run(6000)
  expect(ensemble.leaders()).toEqual([])
})

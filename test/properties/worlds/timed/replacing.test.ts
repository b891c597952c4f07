/** A server does not take the data of the wrong leader, and saves committed writes before a leader replaces them. */
import { describe, expect, it } from "vitest"
import { diskWith, foreignId } from "../../../../properties/worlds/machine/replacements.ts"
import { foreignPayload } from "../../../../properties/worlds/zab/world/world.ts"
import { backup, copy, electionPort, emptied, Ensemble, intact, txn } from "./scripted-ensemble.ts"

const [three, five] = [
  [1, 2, 3],
  [1, 2, 3, 4, 5],
]

const written = [txn(1, 1)]

describe("a backup stays if its server cannot hear the empty leader", () => {
  /** Servers 2 to 4 serve an empty tree. They do not start anew for the backup, because they cannot hear server 5. */
  const besideEmptyLeader = (): Ensemble => {
    const ensemble = new Ensemble({ voters: 6 })
    ensemble.list(five, five)
    ensemble.startWith(intact([], five, 1), 2, 3, 4)
    ensemble.run()
    ensemble.mute(1, 4)
    return ensemble
  }
  const expectKept = (ensemble: Ensemble): void => {
    ensemble.startWith(backup(written), 1)
    ensemble.run()
    expect(ensemble.leaders()).toContain(4)
    expect(ensemble.server(1).tree).toEqual(written)
  }

  it("but its empty followers", () => expectKept(besideEmptyLeader()))

  it("but a server with an uncommitted node that is about to follow it", () => {
    const ensemble = besideEmptyLeader()
    ensemble.delay(["Connect"], 4, 5)
    ensemble.startWith(intact([txn(1, 1, 5)], five), 5)
    expectKept(ensemble)
  })

  it("but a server with the nodes of another leader", () => {
    const ensemble = besideEmptyLeader()
    ensemble.list([1, 5, 6], [5, 6])
    ensemble.cut([5, 6], [2, 3, 4])
    ensemble.startWith(intact([txn(1, 1, foreignPayload)], [1, 5, 6], 1, foreignId), 5, 6)
    ensemble.run(1000)
    expectKept(ensemble)
  })
})

it("an emptied server does not join another ensemble that has the same epoch as its own", () => {
  const ensemble = new Ensemble({ voters: 6 })
  ensemble.list(five, [1, 2, 3, 4])
  ensemble.list([1, 5, 6], [5, 6])
  ensemble.cut([5, 6], [2, 3, 4])
  ensemble.startWith(intact(written, five), 2, 3, 4)
  ensemble.startWith(intact([], [1, 5, 6], 1, foreignId), 6)
  ensemble.startWith(intact([txn(1, 1, foreignPayload)], [1, 5, 6], 1, foreignId), 5)
  ensemble.run()
  ensemble.cut([1], [4])
  ensemble.startWith(emptied, 1)
  ensemble.run()
  ensemble.heal()
  ensemble.cut([5, 6], [2, 3, 4])
  ensemble.run()
  expect(ensemble.serving(written)).toEqual([1, 2, 3, 4])
})

describe("copied files without records", () => {
  it("do not win after their server has failed as a leader", () => {
    const ensemble = new Ensemble()
    ensemble.delay(["Disk"], 2)
    ensemble.startWith(copy, 2, 3)
    ensemble.until(() => ensemble.server(3).disk.accepted > copy.disk.accepted)
    ensemble.run(0)
    ensemble.heal()
    ensemble.kill(2, 3)
    ensemble.startWith(intact(written, three), 1)
    ensemble.start(3)
    ensemble.run()
    ensemble.startWith(intact(written, three), 2)
    ensemble.run()
    expect(ensemble.serving(written)).toEqual(expect.arrayContaining([1, 2]))
  })

  it("do not complete a quorum with a vote that an Apache server has passed on", () => {
    const ensemble = new Ensemble({ apache: [2] })
    const hear = ensemble.delay(electionPort, 2, 1)
    ensemble.startWith(intact(written, three, 2), 1)
    ensemble.startWith({ disk: diskWith(written) }, 2)
    ensemble.run(0)
    // Server 1 misses the vote of server 2, and server 3 does not learn that its files are a copy.
    ensemble.delay(electionPort, 1, 2)
    ensemble.delay(electionPort, 3, 1)
    ensemble.delay(["Connect"], 1, 2)
    ensemble.startWith({ disk: diskWith(written) }, 3)
    hear()
    ensemble.until(() => ensemble.role(3) === "FOLLOWING")
    ensemble.kill(2)
    ensemble.run()
    expect(ensemble.leaders()).toEqual([])
  })

  it("do not replace the data of a server that has recorded other voters since it heard them", () => {
    const ensemble = new Ensemble({ voters: 4, apache: [2] })
    ensemble.list(three, three)
    ensemble.cut([2], [3])
    ensemble.delay(electionPort, 3, 1)
    ensemble.startWith(intact(written, [1, 2, 3, 4], 2), 1)
    ensemble.startWith(copy, 3)
    ensemble.run(0)
    ensemble.delay(electionPort, 1, 3)
    ensemble.startWith({ disk: diskWith(written) }, 2)
    ensemble.until(() => ensemble.leaders().includes(1))
    ensemble.kill(2)
    ensemble.heal()
    ensemble.delay(electionPort, 3, 1)
    ensemble.delay(electionPort, 1, 3)
    ensemble.until(() => ensemble.role(1) === "LOOKING")
    ensemble.start(2)
    ensemble.run()
    expect(ensemble.server(1).tree).toEqual(written)
  })
})

describe("a server saves a committed write that a rolled-back volume has lost", () => {
  /** Server 2 has the only copy of the last write, and has promised the epoch of a leader that lacks it. */
  const promised = () => {
    const ensemble = Ensemble.founded(3)
    ensemble.write(3)
    ensemble.kill(1)
    const snapshot = ensemble.volume(3)
    const all = ensemble.write(3)
    ensemble.cut([2], [1, 3])
    ensemble.startWith(snapshot, 3)
    ensemble.start(1)
    ensemble.run()
    ensemble.heal()
    ensemble.until(() => ensemble.server(2).disk.accepted === ensemble.server(3).disk.current)
    return { ensemble, all }
  }

  it("although its first synchronization fails", () => {
    const { ensemble, all } = promised()
    ensemble.kill(3)
    ensemble.start(3)
    ensemble.run()
    expect(ensemble.savedTrees.get(2)).toEqual(all)
  })

  it("although it restarts before the synchronization", () => {
    const { ensemble, all } = promised()
    ensemble.kill(2)
    ensemble.start(2)
    ensemble.run()
    expect(ensemble.savedTrees.get(2)).toEqual(all)
  })
})

/** The decisions of Apache's servers do not let a server of zoocheck found an ensemble without the voter that has the data. */
import { expect, it } from "vitest"
import { diskWith } from "../../../../properties/worlds/machine/replacements.ts"
import { electionPort, Ensemble } from "./scripted-ensemble.ts"

it("an emptied server waits for the missing voter although a quorum has decided, for different leaders", () => {
  // Server 5 is down, and may have the only data.
  const ensemble = new Ensemble({ voters: 5, apache: [2, 3, 4] })
  ensemble.delay(["Connect"], 4)
  ensemble.startWith({ disk: diskWith([]) }, 2, 3, 4)
  ensemble.until(() => ensemble.role(4) === "LEADING")
  ensemble.kill(2, 3)
  ensemble.cut([4], [2, 3])
  // Server 1 misses the votes of servers 3 and 4, and reads only their decisions.
  const [hear3, hear4] = [ensemble.delay(electionPort, 1, 3), ensemble.delay(electionPort, 1, 4)]
  ensemble.start(1, 2, 3)
  ensemble.run(2000)
  hear4()
  ensemble.run(0)
  hear3()
  ensemble.run()
  expect(ensemble.leaders()).toEqual([])
})

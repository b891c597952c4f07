import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { opening, play } from "../../../../properties/worlds/failover/opening.ts"
import { outages } from "../../../../properties/worlds/failover/outages.ts"
import { situationOf } from "../../../../properties/worlds/failover/situation.ts"
import { loadJudge, verdictOf } from "../../../../properties/worlds/failover/verdict.ts"
import { serverAt } from "../../../../properties/worlds/timed/world.ts"

const verdictFor = async (text: string, mutant?: string) => verdictOf(await loadJudge(mutant), situationOf(text))

it.each([
  ["a follower reconnects after its promise", "restart current,promised,current reconnect:1@19"],
  ["the only other voter does not come", "failure restarted/leader,current,current 1-3 reconnect:1@40"],
  ["the only electable server was elected in vain", "failure current,current,restarted,restarted/leader 1-3,1-4,2-3"],
  ["a follower fails, and the leader needs a filler", "restart emptied,current,current,current 3-4 crash:3@144"],
  ["a lost change removes the only candidate", "restart current,misled,current/removed 1-2,1-3"],
  ["a voter without the change follows before the candidate leads", "restart changed,changed,current,down/added 2-3"],
  ["two servers are elected, and each gets one follower", "restart misled/removed,current,current,current restart:2@11 #3"],
  ["a server with a lost change keeps following in vain", "restart current,down,misled,current/removed #2"],
  ["a late follower names a guest as its leader", "restart current,current,misled,current/removed reconnect:4@151 #2"],
  ["a server is elected late, after it has promised the others' epoch", "restart current,current,changed,current/removed restart:3@28"],
])("the ensemble serves if %s", async (_, text) => {
  expect(await verdictFor(text)).toMatchObject({ _tag: "Serves" })
})

it.each([
  ["NoQuorum", "restart current,current,down 1-2"],
  ["TooFewIntact", "restart current,emptied,down"],
  ["PartialPartition", "restart behind,current,current,current 2-3,2-4,3-4"],
  ["ChangeInProgress", "restart changed,current,down,down/added"],
  ["BesideApache", "restart current,current,current,current/apache 1-2,1-3,2-3"],
  ["HungInElection", "restart behind,behind,emptied,hung"],
] as const)("%s is an outage that the known limits list", async (outage, text) => {
  expect(await verdictFor(text)).toMatchObject({ _tag: "Waits", outage })
  expect(readFileSync("docs/limits.md", "utf8")).toContain(outages[outage].limit)
})

it("a mutant that stalls violates ServesIfPossible", async () => {
  expect(await verdictFor("restart current,current,down", "NoElectionTimer")).toMatchObject({
    _tag: "Violated",
    property: "ServesIfPossible",
  })
})

it("a leader waits for a synchronizing follower that pauses, if no filler can take its place", () => {
  const first = opening(situationOf("restart emptied,current,current"), { isPlain: false })
  const synchronizing = play(first, [{ _tag: "Run", ms: 1000, seed: 0, until: "NEWLEADER" }])
  const leader = [1, 2].find((at) => serverAt(synchronizing, at).peer?.zab.role === "LEADING")!
  const paused = play(synchronizing, [
    { _tag: "Pause", server: 3 - leader, other: 0 },
    { _tag: "Run", ms: 5000, seed: 0 },
  ])
  expect(serverAt(paused, leader).peer?.zab).toMatchObject({ role: "LEADING", phase: "SYNCHRONIZATION" })
})

/**
 * `failover-run.ts FOLDER [EDIT]` simulates three servers with a cut, a handover, a silent leader and a kill, and writes their traces of
 * elections. EDIT is a mutant as JSON. The source files on the disk stay unchanged.
 */
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import type { Edit } from "../../properties/engine/mutants/loader.ts"
import type { Event } from "../../properties/worlds/timed/events.ts"
import { plant } from "../../properties/engine/mutants/loader.ts"

const [folder = "", edit] = process.argv.slice(2)
if (edit !== undefined) plant([JSON.parse(edit) as Edit])
const { tracesOf } = await import("../../properties/campaigns/invariants/timed/traces.ts")
const { beginning } = await import("../../properties/worlds/timed/world.ts")
const { anyRound } = await import("../../properties/worlds/machine/events.ts")
const { unbounded } = await import("../../properties/worlds/zab/world/world.ts")

const world = beginning(
  {
    voters: 3,
    observers: 0,
    weighting: "even",
    apache: [],
    isNew: false,
    windowSize: 5,
    splitFlush: false,
    readOnly: false,
    tickMs: 2000,
    busyMs: 0,
    observerDelayMs: 0,
    history: [17],
    maxEpoch: 100,
    maxRound: anyRound,
    budget: unbounded,
    lastCounter: 15,
    begun: false,
    delays: true,
    pauses: true,
  },
  undefined,
)

const at = (id: number, _tag: "Start" | "Crash" | "Hang" | "Pause" | "Write"): Event => ({ _tag, server: id - 1, other: 0 })
const wait: Event = { _tag: "Run", ms: 3000, seed: 1 }
const heal: readonly Event[] = [wait, { _tag: "Heal" }, wait]

const events: readonly Event[] = [
  ...[1, 2, 3].map((id) => at(id, "Start")),
  wait,
  // Server 1 does not hear its leader, which keeps its quorum.
  { _tag: "Block", links: [[2, 0]] },
  ...heal,
  // The operator's choice cannot log the last write, so an election follows, which server 3 wins again.
  at(2, "Hang"),
  at(3, "Write"),
  { _tag: "HandOver", server: 2, other: 1, untrusted: 0 },
  ...heal,
  { _tag: "HandOver", server: 2, other: 0, untrusted: 0 },
  wait,
  at(1, "Pause"),
  wait,
  wait,
  ...heal,
  at(3, "Crash"),
  at(3, "Start"),
  wait,
]

for (const id of [1, 2, 3]) writeFileSync(join(folder, `${id}.ndjson`), tracesOf(world, events, id).traces[0]!.election.text)

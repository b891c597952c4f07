/** Repeats runs of server state machines with the recorders of real processes. */
import { tracesOf } from "../../../../properties/campaigns/machine/traces.ts"
import type { Run } from "../../../../properties/engine/walk/walk.ts"
import type { Bound } from "../../../../properties/worlds/machine/bounds.ts"
import type { Event } from "../../../../properties/worlds/machine/events.ts"
import { beginningIn } from "../../../../properties/worlds/machine/exploration.ts"
import { rulesOf, type Traces as Recordings } from "../../../../properties/worlds/machine/recorder.ts"
import type { Loose } from "../../../traces/traces.ts"

/** The lines of both traces of a server. */
export type Traces = { readonly election: Loose[]; readonly zab: Loose[] }

export const linesIn = ({ election, zab }: Recordings): Traces => ({ election: election.lines as Loose[], zab: zab.lines as Loose[] })

/** The traces of all servers that start in a run, by id. */
export const recordedIn = (
  { constants, events }: Pick<Run<Event, Bound>, "constants" | "events">,
  mutant?: string,
): ReadonlyMap<number, Traces> =>
  new Map(tracesOf(beginningIn(constants, mutant), events, rulesOf(mutant)).traces.map((traces) => [traces.server, linesIn(traces)]))

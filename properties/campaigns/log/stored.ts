/** The format of the stored runs of a replicated log. */
import * as Schema from "effect/Schema"
import { duration, integer, integerIn, natural, schemaOf, tagged } from "../../engine/validation.ts"
import { serversMax } from "../../engine/walk/scenarios.ts"
import type { RunFormat } from "../../engine/walk/stored.ts"
import { guarantees } from "../../worlds/log/guarantees.ts"
import type { Constants, Event } from "../../worlds/log/world.ts"

export const logFormat: RunFormat<Event, Constants> = {
  kind: "a replicated log",
  mark: "progressMs",
  properties: guarantees,
  mutants: [],
  constants: Schema.Struct({ servers: integerIn(1, serversMax), variant: integer, progressMs: integerIn(1) }),
  eventOf: ({ servers }) => {
    const server = integerIn(1, servers)
    const events = <const Tag extends string, const Fields extends Schema.Struct.Fields>(tags: readonly Tag[], fields: Fields) =>
      tagged(tags, { hasSlowDisk: Schema.optionalKey(Schema.Boolean), ...fields })
    return schemaOf<Event>()(
      Schema.Union([
        ...events(["Receive", "Duplicate", "Lose"], { server, from: server, text: Schema.String, newer: natural }),
        ...events(["Break", "Cut", "Heal"], { server, from: server }),
        ...events(["Propose", "Read", "Compact", "Flush", "Timeout", "Start", "FailDisk", "RepairDisk", "LoseDisk"], { server }),
        ...events(["Transfer"], { server, leader: server }),
        ...events(["Reconfigure"], { server, voters: Schema.Array(server) }),
        ...events(["PowerLoss", "Reboot"], { server, seed: integer }),
        ...events(["Failover"], { server, combination: Schema.String }),
        ...events(["Elapse"], { ms: duration }),
      ]),
    )
  },
}

/** The format of the stored runs of the campaign `invariants`, with and without a clock. */
import * as Schema from "effect/Schema"
import { duration, integer, integerIn, natural, schemaOf, tagged, validated } from "../../engine/validation.ts"
import { constantsIn, member, readRun, type RunFormat } from "../../engine/walk/stored.ts"
import { aimNames } from "../../worlds/timed/aims.ts"
import type { Event } from "../../worlds/timed/events.ts"
import type { Constants } from "../../worlds/timed/world.ts"
import { boundFields, fitsEnsemble, machineFormat } from "../machine/stored.ts"
import { type Finding, invariantNames } from "./search.ts"
import { propertyNames } from "./timed/judge.ts"

const properties = [...new Set([...invariantNames, ...propertyNames])]

const timedFormat: RunFormat<Event, Constants> = {
  ...machineFormat,
  properties,
  constants: Schema.Struct({
    ...boundFields,
    tickMs: integerIn(1),
    apache: Schema.Array(natural),
    busyMs: duration,
    observerDelayMs: duration,
    spares: Schema.optionalKey(natural),
  }).check(fitsEnsemble),
  eventOf: ({ voters, observers }) => {
    const server = integerIn(0, voters + observers - 1)
    const ofServer = { server, other: integer }
    return schemaOf<Event>()(
      Schema.Union([
        ...tagged(["Deliver", "Notify", "Connect", "LoseLearner", "LeaderLost", "Disk", "Flush", "Request", "Write", "Confirm"], ofServer),
        ...tagged(["Alarm", "Heartbeat", "Dial", "HangUp", "Exit", "Restart"], ofServer),
        ...tagged(
          ["Start", "Crash", "PowerLoss", "LoseDisk", "Stop", "Pause", "Hang", "Continue", "Reset", "Appoint", "Replace"],
          ofServer,
        ),
        Schema.TaggedStruct("HandOver", { ...ofServer, untrusted: natural }),
        Schema.TaggedStruct("Reconfigure", { ...ofServer, members: Schema.Array(member), moves: Schema.Boolean }),
        ...tagged(["Block", "Mute"], { links: Schema.Array(Schema.Tuple([server, server])) }),
        Schema.TaggedStruct("Heal", {}),
        Schema.TaggedStruct("Tick", { toMs: duration, isLate: Schema.Boolean }),
        Schema.TaggedStruct("Run", {
          ms: duration,
          seed: integer,
          isSlow: Schema.optionalKey(Schema.Boolean),
          until: Schema.optionalKey(Schema.Literals([...aimNames, "available", "settled", "complete"])),
          skipped: Schema.optionalKey(natural),
          stepsMax: Schema.optionalKey(natural),
        }),
      ]),
    )
  },
}

const own = Schema.Struct({ invariant: Schema.optional(Schema.Literals(invariantNames)) })

/** Validates the content of a file. @throws UsageError if it is invalid */
export const readFinding = (stored: Readonly<Record<string, unknown>>): Finding => ({
  ...("tickMs" in constantsIn(stored) ? readRun(timedFormat, stored) : readRun({ ...machineFormat, properties }, stored)),
  invariant: validated(own, stored).invariant,
})

/** The format of the stored runs of server state machines. */
import * as Schema from "effect/Schema"
import { maxMembers } from "../../engine/pairs.ts"
import { expecting, integerIn, natural } from "../../engine/validation.ts"
import type { RunFormat } from "../../engine/walk/stored.ts"
import type { Bound } from "../../worlds/machine/bounds.ts"
import { type Event, tags } from "../../worlds/machine/events.ts"
import { machineMutantNames } from "../../worlds/machine/mutants/all.ts"
import { propertyNames } from "./walk.ts"

const flag = Schema.optionalKey(Schema.Boolean)
const zxids = Schema.Array(natural)

export const boundFields = {
  voters: integerIn(1, maxMembers),
  observers: integerIn(0, maxMembers - 1),
  weighting: Schema.optionalKey(Schema.Literals(["even", "weightless", "heavy", "groups"])),
  history: zxids,
  logs: Schema.optionalKey(Schema.Record(Schema.String, zxids)),
  promised: Schema.optionalKey(Schema.Record(Schema.String, natural)),
  windowSize: natural,
  maxEpoch: natural,
  maxRound: natural,
  budget: Schema.Struct({ crash: natural, power: natural, cut: natural, leave: natural, txns: natural }),
  splitFlush: Schema.Boolean,
  begun: Schema.Boolean,
  delays: Schema.Boolean,
  losses: Schema.optional(Schema.Literals(["minority", "any"])),
  notices: Schema.optionalKey(natural),
  handOverAt: Schema.optional(natural),
  lastCounter: Schema.optionalKey(natural),
  returns: flag,
  identities: flag,
  isPlain: flag,
  isNew: flag,
  remembers: flag,
  removesLeaders: flag,
  endsEarly: flag,
  pauses: flag,
  hangs: flag,
  readOnly: flag,
  apacheLeaders: flag,
}

export const fitsEnsemble = expecting(
  `an ensemble of at most ${maxMembers} servers`,
  ({ voters, observers }: Pick<Bound, "voters" | "observers">) => voters + observers <= maxMembers,
)

export const machineFormat: RunFormat<Event, Bound> = {
  kind: "server state machines",
  mark: "voters",
  properties: propertyNames,
  mutants: machineMutantNames,
  constants: Schema.Struct(boundFields).check(fitsEnsemble),
  eventOf: ({ voters, observers }) =>
    Schema.Struct({ _tag: Schema.Literals(tags), server: integerIn(0, voters + observers - 1), other: natural }),
}

/** The format of the stored runs of Zab. */
import * as Schema from "effect/Schema"
import { integerIn, natural, schemaOf, tagged } from "../../engine/validation.ts"
import { members, type RunFormat } from "../../engine/walk/stored.ts"
import { zabMutantNames } from "../../worlds/zab/mutants/zab.ts"
import type { Event } from "../../worlds/zab/world/step.ts"
import { type Constants, propertyNames, type TopicName, topics } from "./walk.ts"

export const zabFormat: RunFormat<Event, Constants> = {
  kind: "Zab",
  mark: "commitThread",
  properties: propertyNames,
  mutants: zabMutantNames,
  joinsMutants: true,
  constants: Schema.Struct({
    members,
    windowSize: natural,
    splitFlush: Schema.Boolean,
    commitThread: Schema.Boolean,
    history: natural,
    topic: Schema.optionalKey(Schema.Literals(Object.keys(topics) as readonly TopicName[])),
  }),
  eventOf: (constants) => {
    const server = integerIn(0, constants.members.length - 1)
    return schemaOf<Event>()(
      Schema.Union([
        ...tagged(["Lead", "Disk", "Flush", "Apply", "Propose", "LeaveLeader", "LeaveOffice", "Crash"], { server }),
        Schema.TaggedStruct("Follow", { server, leader: server }),
        Schema.TaggedStruct("Deliver", { from: server, to: server }),
        Schema.TaggedStruct("LoseLearner", { leader: server, learner: server }),
        Schema.TaggedStruct("PowerLoss", { server, survive: natural }),
        ...tagged(["Cut", "Heal"], { a: server, b: server }),
      ]),
    )
  },
}

/** The format of the stored runs of elections. */
import * as Schema from "effect/Schema"
import { expecting, integer, integerIn, natural, schemaOf, tagged } from "../../engine/validation.ts"
import { members, type RunFormat } from "../../engine/walk/stored.ts"
import { namesOf } from "../../engine/listed-checks.ts"
import { checks, historyChecks } from "../../worlds/elections/checks/specification.ts"
import type { Event } from "../../worlds/elections/world/step.ts"
import { mutantNames } from "../../worlds/elections/mutants/election.ts"
import { type Constants, liveness } from "./walk.ts"

const disk = Schema.Struct({ currentEpoch: natural, acceptedEpoch: natural, lastZxid: Schema.Struct({ epoch: natural, counter: natural }) })

export const electionFormat: RunFormat<Event, Constants> = {
  kind: "an election",
  mark: "disks",
  properties: [...namesOf(checks), ...namesOf(historyChecks), ...liveness],
  mutants: mutantNames,
  constants: Schema.Struct({ members, disks: Schema.Array(disk), history: Schema.Boolean }).check(
    expecting("an object with as many disks as members", (given: Constants) => given.disks.length === given.members.length),
  ),
  eventOf: ({ members: { length } }) => {
    const [server, bits] = [integerIn(0, length - 1), integer]
    return schemaOf<Event>()(
      Schema.Union([
        Schema.TaggedStruct("Deliver", { from: server, to: server, replaces: bits }),
        ...tagged(["TimerEnds", "LeaveLeader", "LeaveOffice"], { server, replaces: bits }),
        Schema.TaggedStruct("Establish", { leader: server, followers: bits }),
        ...tagged(["Join", "Start", "Crash"], { server }),
        ...tagged(["Cut", "Heal"], { a: server, b: server }),
        Schema.TaggedStruct("Lose", { from: server, to: server }),
      ]),
    )
  },
}

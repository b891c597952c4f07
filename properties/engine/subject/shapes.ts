/** The schemas of the states and outputs in the answers of each part. */
import * as Schema from "effect/Schema"
import { expecting } from "../../../src/platform/mismatch.ts"
import type { PartName } from "../../../src/protocol/subject.ts"

const present = Schema.Unknown.check(expecting("a value", (value) => value !== undefined))

/** Integers include Java's Long.MIN_VALUE, which a JavaScript number represents exactly. */
const integer = Schema.Number.check(expecting("an integer", Number.isInteger))
const wholeNumber = Schema.Number.check(expecting("an integer from 0", (value: number) => Number.isInteger(value) && value >= 0))
const text = Schema.String

/** A value that may be missing. JSON has null for it. */
const optional = <S extends Schema.Top>(schema: S) => Schema.optional(Schema.NullOr(schema))

const zxid = Schema.Struct({ epoch: integer, counter: wholeNumber })

const vote = { leader: integer, zxid, peerEpoch: integer }
const role = Schema.Literals(["LOOKING", "FOLLOWING", "LEADING", "OBSERVING"])
const notification = Schema.Struct({ ...vote, state: role, electionEpoch: wholeNumber, version: integer, configuration: text })
const heard = optional(Schema.Array(Schema.NullishOr(notification)))

const election = {
  state: Schema.Struct({
    state: role,
    clock: wholeNumber,
    vote: Schema.Struct(vote),
    waiting: optional(Schema.Boolean),
    received: heard,
    outside: heard,
  }),
  output: Schema.TaggedUnion({
    Send: { to: integer, notification },
    SetTimer: { afterMs: wholeNumber },
    StopTimer: {},
    PutBack: { from: integer, notification },
  }),
}

/** In the simulated ensembles, the content of a transaction is the id of its proposer. */
const txn = Schema.Struct({ zxid, payload: integer })

const task = Schema.TaggedUnion({
  WriteAcceptedEpoch: { epoch: wholeNumber },
  WriteCurrentEpoch: { epoch: wholeNumber },
  Append: { txn },
  Truncate: { zxid },
  InstallSnapshot: { zxid, content: Schema.Array(txn) },
  Flush: {},
})

const learnerPackets = {
  FOLLOWERINFO: { acceptedEpoch: wholeNumber },
  OBSERVERINFO: { acceptedEpoch: wholeNumber },
  ACKEPOCH: { epoch: integer, lastZxid: zxid },
  ACK: { zxid },
}

const leaderPackets = {
  LEADERINFO: { epoch: wholeNumber },
  DIFF: { zxid },
  TRUNC: { zxid },
  PROPOSAL: { txn },
  COMMIT: { zxid },
  INFORM: { txn },
  NEWLEADER: { epoch: wholeNumber },
  UPTODATE: {},
}

const learnerOutputs = {
  Do: { task },
  Deliver: { txn },
  Violation: { from: integer, violation: text },
  Load: { tree: Schema.Array(txn) },
}

const follower = {
  state: present,
  output: Schema.TaggedUnion({ Send: { to: integer, packet: Schema.TaggedUnion(learnerPackets) }, ...learnerOutputs }),
}

const zabOutputsWith = <Packets extends Record<string, Schema.Struct.Fields>>(packets: Packets) =>
  Schema.TaggedUnion({
    Send: { to: integer, packet: Schema.TaggedUnion({ ...learnerPackets, ...leaderPackets, ...packets }) },
    SendSnapshot: { to: integer, zxid },
    Proposed: { txn },
    Close: { learner: integer },
    ...learnerOutputs,
  })

const zab = { state: present, output: zabOutputsWith({}) }

const server = {
  state: Schema.Struct({ election: election.state }),
  output: Schema.TaggedUnion({
    Election: { output: election.output },
    Zab: { output: zabOutputsWith({ PING: {}, REVALIDATE: {}, SYNC: {} }) },
    AcceptLearners: {},
    Connect: { leader: integer },
    RoleEnds: {},
    DropFollower: { follower: integer },
    Disconnect: {},
    SetTimer: { timer: text },
    Serve: { mode: text },
    StopServing: {},
    ReadyToStop: {},
    MembersChanged: {},
    Established: {},
    AskStandalone: { servers: Schema.Array(integer) },
    AwaitStandalone: { server: integer },
    ReadLog: { learner: integer, packet: Schema.TaggedUnion(learnerPackets) },
    Call: { peer: integer },
    Continue: { input: Schema.Struct({ _tag: text }) },
  }),
}

const log = {
  state: present,
  output: Schema.TaggedUnion({
    Send: { to: integer, message: text, text: optional(text) },
    SetTimer: { timer: text, afterMs: wholeNumber },
    StopTimer: { timer: text },
    Write: { file: text, data: text },
    Append: { file: text, data: text },
    Delete: { file: text },
    Sync: { file: optional(text) },
    Flush: { file: optional(text) },
    Lead: {
      epoch: Schema.Unknown.check(
        expecting("an integer below 2^53, or a string", (value) => Number.isSafeInteger(value) || typeof value === "string"),
      ),
    },
    Deliver: { value: integer },
    Restore: { values: Schema.Array(integer) },
    Reply: { id: integer, values: Schema.Array(integer) },
    Voters: { voters: Schema.Array(integer), outgoing: optional(Schema.Array(integer)), learners: optional(Schema.Array(integer)) },
    Fail: { why: text },
    Log: { text },
  }),
}

export const shapes = { election, follower, zab, server, log } satisfies Record<PartName, unknown>

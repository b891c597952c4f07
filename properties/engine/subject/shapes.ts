/** Checks the form of a part's answers. A check returns the first difference as text, or undefined. */
import type { PartName } from "../../../src/protocol/subject.ts"

/** `path` is the position of the value in the answer, such as `outputs[0].to`. */
type Shape = (value: unknown, path: string) => string | undefined

const shown = (value: unknown): string => {
  const text = value === undefined ? "missing" : (JSON.stringify(value) ?? typeof value)
  return text.length > 80 ? `${text.slice(0, 80)}…` : text
}

/** A difference from the expected value. */
export const unlike = (value: unknown, path: string, expected: string): string => `${path} is ${shown(value)}, but ${expected} is expected`

export const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null && !Array.isArray(value)

const expecting =
  (isRight: (value: unknown) => boolean, expected: string): Shape =>
  (value, path) =>
    isRight(value) ? undefined : unlike(value, path, expected)

const present = expecting((value) => value !== undefined, "a value")

/** Integers include Java's Long.MIN_VALUE, which a JavaScript number represents exactly. */
const integer = expecting(Number.isInteger, "an integer")
const wholeNumber = expecting((value) => Number.isInteger(value) && (value as number) >= 0, "an integer from 0")
const text = expecting((value) => typeof value === "string", "a string")
const truth = expecting((value) => typeof value === "boolean", "true or false")

const oneOf = (...names: readonly string[]): Shape => expecting((value) => names.includes(value as string), `one of ${names.join(", ")}`)

/** A value that may be missing. JSON has null for it. */
const optional =
  (shape: Shape): Shape =>
  (value, path) =>
    value === undefined || value === null ? undefined : shape(value, path)

/** A record with at least these fields. */
const record = (fields: Readonly<Record<string, Shape>>): Shape => {
  const known = Object.entries(fields)
  return (value, path) => {
    if (!isRecord(value)) return unlike(value, path, "an object")
    // The path is only built for a difference, because this function checks every answer.
    for (const [name, shape] of known) if (shape(value[name], "") !== undefined) return shape(value[name], `${path}.${name}`)
    return undefined
  }
}

const list =
  (shape: Shape): Shape =>
  (value, path) => {
    if (!Array.isArray(value)) return unlike(value, path, "a list")
    for (let at = 0; at < value.length; at++) if (shape(value[at], "") !== undefined) return shape(value[at], `${path}[${at}]`)
    return undefined
  }

/** One of several records, which differ in `_tag`. */
const tagged = (records: Readonly<Record<string, Readonly<Record<string, Shape>>>>): Shape => {
  const shapes = new Map(Object.entries(records).map(([tag, fields]) => [tag, record(fields)]))
  const tags = oneOf(...shapes.keys())
  return (value, path) => {
    if (!isRecord(value)) return unlike(value, path, "an object")
    const shape = shapes.get(value["_tag"] as string)
    return shape === undefined ? tags(value["_tag"], `${path}._tag`) : shape(value, path)
  }
}

const zxid = record({ epoch: integer, counter: wholeNumber })

const vote = { leader: integer, zxid, peerEpoch: integer }
const role = oneOf("LOOKING", "FOLLOWING", "LEADING", "OBSERVING")
const notification = record({ ...vote, state: role, electionEpoch: wholeNumber, version: integer, configuration: text })
const heard = optional(list(optional(notification)))

const election: PartShape = {
  state: record({ state: role, clock: wholeNumber, vote: record(vote), waiting: optional(truth), received: heard, outside: heard }),
  output: tagged({
    Send: { to: integer, notification },
    SetTimer: { afterMs: wholeNumber },
    StopTimer: {},
    PutBack: { from: integer, notification },
  }),
}

/** In the simulated ensembles, the content of a transaction is the id of its proposer. */
const txn = record({ zxid, payload: integer })

const task = tagged({
  WriteAcceptedEpoch: { epoch: wholeNumber },
  WriteCurrentEpoch: { epoch: wholeNumber },
  Append: { txn },
  Truncate: { zxid },
  InstallSnapshot: { zxid, content: list(txn) },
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
  Load: { tree: list(txn) },
}

const follower: PartShape = {
  state: present,
  output: tagged({ Send: { to: integer, packet: tagged(learnerPackets) }, ...learnerOutputs }),
}

const zabOutputsWith = (packets: Parameters<typeof tagged>[0]): Shape =>
  tagged({
    Send: { to: integer, packet: tagged({ ...learnerPackets, ...leaderPackets, ...packets }) },
    SendSnapshot: { to: integer, zxid },
    Proposed: { txn },
    Close: { learner: integer },
    ...learnerOutputs,
  })

const zab: PartShape = { state: present, output: zabOutputsWith({}) }

const server: PartShape = {
  state: record({ election: election.state }),
  output: tagged({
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
    AskStandalone: { servers: list(integer) },
    AwaitStandalone: { server: integer },
    ReadLog: { learner: integer, packet: tagged(learnerPackets) },
    Call: { peer: integer },
    Continue: { input: record({ _tag: text }) },
  }),
}

const log: PartShape = {
  state: present,
  output: tagged({
    Send: { to: integer, message: text, text: optional(text) },
    SetTimer: { timer: text, afterMs: wholeNumber },
    StopTimer: { timer: text },
    Write: { file: text, data: text },
    Append: { file: text, data: text },
    Delete: { file: text },
    Sync: { file: optional(text) },
    Flush: { file: optional(text) },
    Lead: { epoch: expecting((value) => Number.isSafeInteger(value) || typeof value === "string", "an integer below 2^53, or a string") },
    Deliver: { value: integer },
    Restore: { values: list(integer) },
    Fail: { why: text },
  }),
}

type PartShape = { readonly state: Shape; readonly output: Shape }

export const shapes: Readonly<Record<PartName, PartShape>> = { election, follower, zab, server, log }

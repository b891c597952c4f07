/** Reads traces of elections: converts the header and the events to constants and records of module ElectionTrace. */
import type { PlainData } from "../../packages/tla/src/index.ts"
import * as Zxid from "../../src/base/zxid.ts"
import { extendedSteps, ownSteps, receiveActions, repairSteps } from "../../src/protocol/trace/event.ts"
import { type Renaming, renamingOf } from "./counters.ts"
import * as Read from "./fields.ts"
import { type EventReader, type EventRecord, type Header, headerFields, membersIn, traceFrom, type TraceFile } from "./reading.ts"
import { linesOf, readBytes } from "./lines.ts"
import { electionExplainer } from "./spec-event.ts"
import { type Control, controlNames, replacementsFor } from "./controls.ts"

/** An implementation can record this name for all actions that receive a notification. */
const receive = "Receive"

/** The decisions of the failover, with their required fields. */
const decisions: ReadonlyMap<string, readonly string[]> = new Map([
  ["Report", ["view", "free", "ready"]],
  ["LeaveRole", ["view"]],
  ["Appoint", ["view", "leader"]],
  ["HandOver", ["view", "leader", "logged", "proposed"]],
  ["HearHandOver", ["leader"]],
])

const base = ["n", "at", "action"]
const ofSteps = [...base, "server", "sent", "replaces", "after"]
const fieldsOf: ReadonlyMap<string, ReadonlySet<string>> = new Map([
  ...[...receiveActions, "HearRound"].map((action) => [action, new Set([...ofSteps, "from", "notification"])] as const),
  ...[...ownSteps, ...repairSteps, "NewRound", "Greet"].map((action) => [action, new Set(ofSteps)] as const),
  ...[...decisions].map(([action, names]) => [action, new Set([...base, "server", "after", ...names])] as const),
  [receive, new Set([...ofSteps, "from", "notification", "putBack"])],
  ["Establish", new Set([...base, "leader", "followers", "after"])],
  ["Join", new Set([...base, "server", "leader", "after"])],
  ["Serve", new Set([...base, "server", "after"])],
  ["LoseDisk", new Set([...base, "server", "loss", "after"])],
  ["Return", new Set([...base, "server"])],
  ["Crash", new Set([...base, "server"])],
  ["Cut", new Set([...base, "a", "b"])],
  ["Heal", new Set([...base, "a", "b"])],
  ["Lose", new Set([...base, "from", "to"])],
])

const epoch: Read.Reading = (key, value) => Read.wholeIn(key, value, Read.largestEpoch)

const receiptNames: ReadonlySet<string> = new Set([...receiveActions, receive, "HearRound"])

const ofRepair: ReadonlySet<string> = new Set(["LoseDisk", "Return", ...repairSteps])

const ofFailOver: ReadonlySet<string> = new Set([...decisions.keys(), ...extendedSteps])

/** The zxid in the vote of a server under repair. The specification has -1 for it. */
const withoutVote = Zxid.format(Zxid.uninitialized)

/** Checks an event of an open trace, which contains only steps of one server. */
const checkOpen = (observed: number, action: string, { from, notification, after }: Read.Fields, server: PlainData | undefined): void => {
  const need = (key: string, value: unknown, names: readonly string[], why: string): void => {
    const fields = Read.objectIn(key, value, null)
    for (const name of names) if (fields[name] === undefined) Read.wrong(`${key}.${name}`, why, undefined)
  }
  if (action === "Serve" || action === "LoseDisk")
    need(
      "after",
      after,
      ["currentEpoch", "lastZxid", "processed", "synced"],
      `a ${action} event needs this value, because ${action === "Serve" ? "Zab" : "the loss"} may have changed it`,
    )
  if (server !== observed)
    throw new Read.FieldError(`an open trace only contains steps of server ${observed}, but this is a step of another server`)
  if (action === "Cut" || action === "Heal" || action === "Lose")
    throw new Read.FieldError(`an open trace cannot contain '${action}', because a server does not record the network`)
  if (!receiptNames.has(action)) return
  if (from === undefined) Read.wrong("from", "an event of an open trace needs the sender of the received notification", undefined)
  const whole = ["leader", "zxid", "peerEpoch", "state", "electionEpoch"]
  need("notification", notification, whole, "an event of an open trace needs the complete notification")
}

const eventReader = ({ servers, observed }: Header, renamed: Renaming): EventReader => {
  const server = Read.serverOf(servers)
  const serverSet: Read.Reading = (key, value) => ({ "#set": Read.listIn(key, value).map((id) => server(key, id)) })
  /** The converted zxids, because a trace has few different ones. */
  const zxids = new Map<unknown, number>()
  const zxid = (key: string, value: unknown): number => {
    const number = zxids.get(value) ?? renamed.number(Read.zxidIn(key, value))
    zxids.set(value, number)
    return number
  }
  const state: Read.Reading = Read.among("LOOKING", "FOLLOWING", "LEADING", "OBSERVING")
  const vote = {
    leader: (key, value) => Read.orNobody(key, value, 2 ** 31 - 2),
    zxid: (key, value) => (value === withoutVote ? -1 : zxid(key, value)),
    peerEpoch: ["epoch", (key, value) => (value === -1 ? -1 : Read.orNobody(key, value, Read.largestEpoch))],
  } as const satisfies Parameters<typeof Read.recordOf>[0]
  const notification = Read.recordOf({ ...vote, state, electionEpoch: ["round", Read.wholeIn] })
  const table = Read.tableOf(servers, notification)
  const after = Read.recordOf({
    state,
    clock: Read.wholeIn,
    vote: Read.recordOf(vote),
    waiting: Read.booleanIn,
    received: table,
    outside: table,
    synced: epoch,
    currentEpoch: ["epoch", epoch],
    lastZxid: ["zxid", zxid],
    processed: zxid,
  })
  const whole = { isComplete: true }
  const flag = Read.booleanIn
  const history = Read.recordOf({ epoch, zxid }, whole)
  const heartbeat = Read.recordOf(
    {
      state,
      epoch,
      history,
      intact: flag,
      free: flag,
      ready: flag,
      fit: flag,
      choice: (key, value) => Read.orNobody(key, value, 2 ** 31 - 2),
    },
    // Versions up to 0.4.0 write no choice.
    { ...whole, except: "choice" },
  )
  const view = Read.recordOf(
    { silent: Read.tableOf(servers, Read.wholeIn), learners: serverSet, peers: Read.tableOf(servers, heartbeat) },
    whole,
  )
  const ofDecisions = { view, leader: server, free: flag, ready: flag, logged: zxid, proposed: zxid }
  const contents: Readonly<Record<string, Read.Reading>> = {
    notification,
    putBack: flag,
    sent: table,
    replaces: serverSet,
    loss: Read.lossIn,
    after,
  }

  /** The field `server` is the server that takes the step, the receiver of a lost notification, or the smaller id of a Cut or Heal. */
  const partiesIn = (action: string, fields: Read.Fields): EventRecord => {
    const { from, to, leader, followers } = fields
    if (action === "Cut" || action === "Heal") {
      const [one, other] = Read.pairIn(fields, server)
      return { server: one, one, other }
    }
    if (action === "Lose") return { from: server("from", from), server: server("to", to) }
    if (action === "Establish")
      return { server: server("leader", leader), ...(followers === undefined ? {} : { followers: serverSet("followers", followers) }) }
    return {
      server: server("server", fields["server"]),
      ...(from === undefined ? {} : { from: server("from", from) }),
      ...(leader === undefined ? {} : { leader: server("leader", leader) }),
    }
  }

  return (value) => {
    const { action, fields } = Read.actionIn(value, fieldsOf)
    const record: EventRecord = {
      action,
      ...partiesIn(action, fields),
      ...Read.convertedIn(fields, contents, action === "LoseDisk" ? ["loss"] : []),
      ...(decisions.has(action) && Read.convertedIn(fields, ofDecisions, decisions.get(action))),
    }
    if (observed !== null) checkOpen(observed, action, fields, record["server"])
    else if (action === "Serve") throw new Read.FieldError("a closed trace cannot contain 'Serve'; it has Establish and Join instead")
    else if (ofRepair.has(action)) throw new Read.FieldError(`a closed trace cannot contain '${action}', because its servers lose no files`)
    else if (ofFailOver.has(action))
      throw new Read.FieldError(`a closed trace cannot contain '${action}', because its servers have no heartbeats`)
    return record
  }
}

const observedIn = (value: unknown, servers: readonly number[]): number | null => {
  if (value === "all") return null
  const [only, ...others] = Array.isArray(value) ? (value as readonly unknown[]) : []
  const known = servers.find((id) => id === only)
  if (known !== undefined && others.length === 0) return known
  return Read.wrong("observed", `"all" is expected, or a list with one of the members ${servers.join(", ")}`, value)
}

const diskIn = (id: number, disks: Read.Fields, isObserved: boolean, renamed: Renaming): PlainData => {
  // An open trace can omit the disks of the other servers, because the steps of the observed server do not depend on them.
  if (disks[id] === undefined && !isObserved) return { epoch: 0, accepted: 0, zxid: 0 }
  const zxid: Read.Reading = (key, value) => renamed.number(Read.zxidIn(key, value))
  const disk = Read.recordOf({ currentEpoch: ["epoch", epoch], acceptedEpoch: ["accepted", epoch], zxid }, { isComplete: true })
  return disk(`disks.${id}`, disks[id])
}

const sendModesIn = (value: unknown): readonly string[] => {
  if (value === undefined) return ["queue", "replace"]
  const modes = Read.listIn("sendModes", value).map((mode) => Read.among("queue", "replace")("sendModes", mode))
  return modes.length === 0 ? Read.wrong("sendModes", "at least one of queue, replace is expected", value) : modes
}

/** The variants of the protocol that violate no safety property. Runs of other mutants are checked against the correct protocol. */
const controlsIn = (value: unknown): readonly Control[] =>
  value === undefined ? [] : Read.listIn("controls", value).map((control) => Read.among(...controlNames)("controls", control))

const headerKeys = ["observed", "members", "disks", "sendModes", "remembersLast", "controls", "seed", "mutant", "bounds"]

/** Reads a header. @throws FieldError for an invalid one */
const headerIn = (value: unknown, renamed: Renaming): Header => {
  const fields = headerFields(value, "election", headerKeys)
  const { servers, constants } = membersIn(fields["members"])
  const observed = observedIn(fields["observed"], servers)
  const disks = Read.objectIn("disks", fields["disks"], new Set(servers.map(String)))
  const remembers = fields["remembersLast"] === undefined ? true : Read.booleanIn("remembersLast", fields["remembersLast"])
  return {
    protocol: "election",
    specification: ["ElectionTrace", "election-trace", 20_000],
    servers,
    observed,
    constants: {
      ...constants,
      InitialDisk: { "#fn": servers.map((id) => [id, diskIn(id, disks, observed === null || observed === id, renamed)]) },
      Late: { "#set": servers },
      MaxRound: Read.largest,
      MaxEpoch: Read.largestEpoch,
      Budget: { crash: Read.largest, cut: Read.largest, loss: Read.largest },
      SendModes: { "#set": sendModesIn(fields["sendModes"]) },
      // In an open trace, any notification may arrive at any time, so RemembersLast is not needed.
      RemembersLast: observed === null && remembers,
      Timely: false,
    },
    replacements: replacementsFor(controlsIn(fields["controls"])),
    explainer: electionExplainer(servers, renamed),
  }
}

/** Opens a trace of elections. @throws TraceError if the file or its header is invalid */
export const openTrace = (file: string, bytes: Uint8Array = readBytes(file)): TraceFile => {
  const renamed = renamingOf(file, linesOf(bytes))
  return traceFrom(
    file,
    bytes,
    (value) => headerIn(value, renamed),
    (header) => eventReader(header, renamed),
  )
}

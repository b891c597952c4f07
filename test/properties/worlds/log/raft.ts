// A small Raft with reads, transfers and learners, into which a test injects a bug.
import { expect } from "vitest"
import { checkedPart, type RawPart } from "../../../../properties/engine/subject/checked-part.ts"
import { declaredIn } from "../../../../properties/engine/subject/declared.ts"
import { firstWorld } from "../../../../properties/worlds/log/step.ts"
import type { Constants, World } from "../../../../properties/worlds/log/world.ts"
import { Random } from "../../../../src/base/random.ts"
import type { FullLogOutput, LogRecovered, LogSettings } from "../../../../src/protocol/log-part.ts"
import type { Input } from "./scripted.ts"

export type Bug =
  | "a learner does not vote"
  | "a learner gets no entries"
  | "a learner confirms reads"
  | "a transfer only ends the leadership"
  | "a server with a higher term refuses a longer log"
  // This one is harmless.
  | "a transfer soon after an election only ends the leadership"

type Entry = { readonly term: number; readonly value?: number; readonly voters?: readonly number[] }

/** `Append` has the whole log. `round` is the ID of the leader's last read. */
type Body =
  | { readonly kind: "Vote"; readonly lastTerm: number; readonly length: number }
  | { readonly kind: "Append"; readonly log: readonly Entry[]; readonly commit: number; readonly round: number }
  | { readonly kind: "Appended"; readonly length: number; readonly round: number }
  | { readonly kind: "Voted" | "Refused" | "TimeoutNow" }

type State = {
  term: number
  vote: number
  log: readonly Entry[]
  commit: number
  role: "follower" | "candidate" | "leader"
  /** The last replies of this term to a candidate, or to a leader. */
  replies: Readonly<Record<number, { readonly length: number; readonly round: number }>>
  reads: readonly number[]
  round: number
  electedMs: number
}

const respond = (bug: Bug | undefined, { self, seed, ensemble }: LogSettings, before: State, input: Input | undefined) => {
  const state = { ...before }
  const outputs: FullLogOutput[] = []
  const all = ensemble.members.map(({ id }) => id)
  const others = all.filter((id) => id !== self)
  const lastChange = (): number => state.log.findLastIndex(({ voters }) => voters !== undefined)
  const voters = (): readonly number[] => state.log[lastChange()]?.voters ?? all
  const lastTerm = (): number => state.log.at(-1)?.term ?? 0
  const values = (): readonly number[] => state.log.slice(0, state.commit).flatMap(({ value }) => value ?? [])
  const isQuorum = (holds: (reply: State["replies"][number]) => boolean, counted = voters()): boolean =>
    2 * counted.filter((id) => id === self || (id in state.replies && holds(state.replies[id]!))).length > voters().length
  const isEstablished = (): boolean => state.role === "leader" && state.log[state.commit - 1]?.term === state.term

  const send = (to: number, body: Body) =>
    outputs.push({ _tag: "Send", to, message: JSON.stringify({ term: state.term, ...body }), text: body.kind })
  const wait = () => {
    const afterMs = state.role === "leader" ? 300 : new Random(seed + (input?.nowMs ?? 0)).between(1000, 2000)
    outputs.push({ _tag: "SetTimer", timer: "timer", afterMs })
  }
  const replicate = (...entries: readonly Omit<Entry, "term">[]) => {
    if (entries.length > 0) state.log = [...state.log, ...entries.map((entry) => ({ ...entry, term: state.term }))]
    for (const to of others)
      if (bug !== "a learner gets no entries" || voters().includes(to))
        send(to, { kind: "Append", log: state.log, commit: state.commit, round: state.round })
  }
  const commit = (length: number) => {
    while (state.commit < length) {
      const { value } = state.log[state.commit++]!
      if (value !== undefined) outputs.push({ _tag: "Deliver", value }, { _tag: "Reply", id: value, values: values() })
    }
  }
  const campaign = () => {
    if (!voters().includes(self) && lastChange() < state.commit) return
    Object.assign(state, { term: state.term + 1, vote: self, role: "candidate", replies: {} })
    for (const to of others) send(to, { kind: "Vote", lastTerm: lastTerm(), length: state.log.length })
  }

  const receive = (from: number, message: Body & { readonly term: number }): unknown => {
    if (message.term < state.term) return message.kind === "Append" && send(from, { kind: "Refused" })
    if (message.term > state.term) Object.assign(state, { term: message.term, vote: 0, role: "follower" })
    switch (message.kind) {
      case "Vote": {
        const lead = message.lastTerm - lastTerm() || message.length - state.log.length
        if (lead < 0 || ![0, from].includes(state.vote)) return undefined
        if (bug === "a learner does not vote" && !voters().includes(self)) return undefined
        if (bug === "a server with a higher term refuses a longer log" && lead > 0 && before.term > lastTerm()) return undefined
        state.vote = from
        wait()
        return send(from, { kind: "Voted" })
      }
      case "Voted":
        if (state.role !== "candidate") return undefined
        state.replies = { ...state.replies, [from]: { length: 0, round: 0 } }
        if (!isQuorum(() => true)) return undefined
        Object.assign(state, { role: "leader", reads: [], electedMs: input?.nowMs })
        outputs.push({ _tag: "Lead", epoch: state.term })
        wait()
        return replicate({})
      case "Append":
        state.role = "follower"
        if (message.log.some(({ term }, at) => term !== state.log[at]?.term)) state.log = message.log
        commit(message.commit)
        wait()
        return send(from, { kind: "Appended", length: message.log.length, round: message.round })
      case "Appended": {
        if (state.role !== "leader") return undefined
        state.replies = { ...state.replies, [from]: message }
        if (isQuorum(({ length }) => length >= message.length)) commit(message.length)
        const counted = bug === "a learner confirms reads" ? all : voters()
        for (const id of state.reads)
          if (isQuorum(({ round }) => round >= id, counted)) outputs.push({ _tag: "Reply", id, values: values() })
        if (voters().includes(self) || lastChange() >= state.commit) return undefined
        state.role = "follower"
        return replicate()
      }
      default:
        return message.kind === "TimeoutNow" && campaign()
    }
  }

  if (input?._tag === "Received") receive(input.from, JSON.parse(input.message) as Body & { term: number })
  else if (input === undefined || input._tag === "TimerEnded") {
    if (state.role === "leader") replicate()
    else if (input !== undefined) campaign()
    wait()
  } else if (input._tag === "Propose" && state.role === "leader") replicate({ value: input.value })
  else if (input._tag === "Read" && isEstablished()) {
    Object.assign(state, { reads: [...state.reads, input.id], round: input.id })
    replicate()
  } else if ("leader" in input && state.role === "leader" && input.leader !== self) {
    const backsOff = bug === "a transfer soon after an election only ends the leadership" && input.nowMs < state.electedMs + 3000
    if (bug !== "a transfer only ends the leadership" && !backsOff) send(input.leader, { kind: "TimeoutNow" })
    else {
      state.role = "follower"
      wait()
    }
  } else if ("voters" in input && isEstablished() && lastChange() < state.commit) {
    const changed = input.voters.find((id) => !voters().includes(id)) ?? voters().find((id) => !input.voters.includes(id))
    if (changed !== undefined) replicate({ voters: all.filter((id) => voters().includes(id) !== (id === changed)) })
  }
  const { term, vote, log } = state
  if (term !== before.term || vote !== before.vote || log !== before.log)
    outputs.unshift({ _tag: "Write", file: "state", data: JSON.stringify({ term, vote, log }) }, { _tag: "Sync" })
  outputs.push({ _tag: "Voters", voters: voters(), learners: all.filter((id) => !voters().includes(id)) })
  return { state, outputs }
}

export const raftWith = (bug: Bug | undefined, constants: Constants): World => {
  const empty: State = { term: 0, vote: 0, log: [], commit: 0, role: "follower", replies: {}, reads: [], round: 0, electedMs: 0 }
  const raw: RawPart = {
    start: (settings, recovered) => {
      const stored = JSON.parse((recovered as LogRecovered).files["state"] ?? "{}") as Partial<State>
      return respond(bug, settings as LogSettings, { ...empty, ...stored }, undefined)
    },
    step: (settings, state, input) => respond(bug, settings as LogSettings, state as State, input as Input),
  }
  const declared = declaredIn({ supportsReads: true, supportsTransfers: true, supportsMembershipChanges: true }, expect.unreachable)
  return firstWorld("raft", checkedPart("raft", "log", raw, declared), constants)
}

/** Evaluates the rules of module PartitionsContract for a server. This file only translates its state into a view, and has no rule. */
import type { PlainData, Spec } from "../../../packages/tla/src/index.ts"
import { assert } from "../../../src/base/assert.ts"
import { type Ensemble, isQuorumOf, nobody } from "../../../src/base/ensemble.ts"
import type { Zxid } from "../../../src/base/zxid.ts"
import { isBroken, linkOf, statusOf } from "../../../src/protocol/extensions/heartbeats/links.ts"
import type { SentStatus } from "../../../src/protocol/extensions/messages.ts"
import type { State } from "../../../src/protocol/server/state.ts"
import { hasEnded } from "../../../src/protocol/zookeeper/peer/roles.ts"
import { causeIn, causeText } from "../../campaign/cause.ts"
import { loadWith, setOf, type Template } from "../elections/checks/specification.ts"
import { once } from "../plain.ts"

/** The judged formulas. `v` is the view, `own` the server's last heartbeat, `ballot` its election, and `other` a server. */
const formulas = {
  Reports: "MaySend(v, own)",
  Leaves: "MayLeave(v)",
  Stays: "~MustLeave(v, own)",
  Joins: "MayChoose(v, ballot.vote, other)",
  Leads: "MayLead(v, ballot.voters)",
  JoinsNobody: "~MustJoin(v, own, ballot.vote)",
  AwaitsVotes: "~MustLead(v, own, ballot.vote, ballot.voters)",
  Supports: "Accepts(v, other)",
  SetsAside: "~Accepts(v, other)",
  Abstains: "MayAbstain(v)",
  Names: "MayName(v, other)",
}

export type Decision = keyof typeof formulas

/** The members are variables here, so that one compilation serves all ensembles. */
const template: Template = {
  root: {
    file: "Stage.tla",
    text: [
      "---- MODULE Stage ----",
      "VARIABLES Voter, Quorums, v, own, ballot, other",
      "INSTANCE PartitionsContract",
      "Stopped == FALSE",
      ...Object.entries(formulas).map(([name, formula]) => `${name} == ${formula}`),
      "====",
    ].join("\n"),
  },
  config: "INIT Stopped\nNEXT Stopped",
  checks: { invariants: Object.keys(formulas), properties: [] },
}

const voterIds = ({ members }: Ensemble): readonly number[] => members.filter(({ role }) => role === "participant").map(({ id }) => id)

const votersOf = once((ensemble: Ensemble) => setOf(voterIds(ensemble)))

const weightlessOf = once(({ members }: Ensemble) => setOf(members.filter(({ weight }) => weight === 0).map(({ id }) => id)))

const quorumsOf = once((ensemble: Ensemble) => {
  const subsets = voterIds(ensemble).reduce<readonly number[][]>((all, id) => all.flatMap((some) => [some, [...some, id]]), [[]])
  return setOf(subsets.filter((some) => isQuorumOf(ensemble, (id) => some.includes(id))).map(setOf))
})

/** A zxid must fit into the 32 bits of a number in TLA+. */
const counterLimit = 2 ** 14

const historyOf = (epoch: number, zxid: Zxid): PlainData => {
  assert(zxid.counter < counterLimit, "the epochs of runs with a clock are short")
  return { epoch, zxid: zxid.epoch * counterLimit + zxid.counter }
}

const heartbeatOf = once((sent: SentStatus) => ({
  state: sent.state,
  epoch: sent.epoch,
  history: historyOf(sent.peerEpoch, sent.zxid),
  intact: sent.isIntact,
  free: sent.isFree,
  ready: sent.isReady,
  fit: sent.isFit,
  appointed: sent.isAppointed,
}))

const viewOf = (state: State): PlainData => {
  const { zab, election, heartbeats } = state
  const { ensemble, self } = election.settings
  const ids = ensemble.members.map(({ id }) => id)
  const hasRole = zab.role !== "LOOKING" && !hasEnded(state)
  const heard = ids.filter((id) => statusOf(state, id) !== undefined)
  return {
    self,
    leader: !hasRole ? 0 : zab.role === "LEADING" ? self : zab.leader,
    epoch: hasRole && zab.phase === "BROADCAST" ? zab.epoch : 0,
    history: historyOf(zab.currentEpoch, zab.processed),
    silent: setOf(ids.filter((id) => isBroken(state, id))),
    learners: setOf(zab.settings.ensemble.members.filter((_, at) => zab.learners[at] !== undefined).map(({ id }) => id)),
    peers: { "#fn": heard.map((id) => [id, heartbeatOf(linkOf(heartbeats, id).last!)]) },
    weightless: weightlessOf(ensemble),
    looked: heartbeats?.told?.state === "LOOKING" ? heartbeats.beats - heartbeats.stateSince : 0,
  }
}

const ballotOf = ({ election: { vote, received, settings } }: State): PlainData => ({
  vote: vote.leader === nobody ? 0 : vote.leader,
  voters: setOf(settings.ensemble.members.filter((_, at) => received[at]?.leader === settings.self).map(({ id }) => id)),
})

/** A compiled specification keeps each value that it has seen, so it is replaced after this number of decisions. */
const decisionsMax = 200_000

export class Contract {
  #spec: Spec
  #decisions = 0
  /** Several rules judge the same state. The evaluator decodes a frozen value only once. */
  #last: { readonly state: State; readonly view: PlainData } | undefined

  constructor(spec: Spec) {
    this.#spec = spec
  }

  #value(variable: string, state: State, other: number): PlainData {
    switch (variable) {
      case "Voter":
        return votersOf(state.election.settings.ensemble)
      case "Quorums":
        return quorumsOf(state.election.settings.ensemble)
      case "v":
        if (this.#last?.state !== state) this.#last = { state, view: Object.freeze(viewOf(state)) }
        return this.#last.view
      case "own":
        return heartbeatOf(state.heartbeats!.told!)
      case "ballot":
        return ballotOf(state)
      default:
        return other
    }
  }

  /** The false part of the formula, as text; undefined if the module allows the decision. The server must have heartbeats. */
  objection(decision: Decision, state: State, other: number): string | undefined {
    if (++this.#decisions % decisionsMax === 0) this.#spec = this.#spec.withConstants({})
    const { inspector, variables } = this.#spec
    const fetch = (variable: number): PlainData => this.#value(variables[variable]!, state, other)
    if (inspector.inspections.every((part) => part.check !== decision || inspector.inspect(part, fetch).holds)) return undefined
    const values = Object.fromEntries(variables.map((name, at) => [name, fetch(at)]))
    const cause = causeText(causeIn(this.#spec, decision, [values]))
    return [`server ${state.zab.settings.self} violates ${formulas[decision]} of module PartitionsContract`, ...cause].join("\n")
  }
}

let loaded: Promise<Contract> | undefined

export const loadContract = (): Promise<Contract> => (loaded ??= loadWith(template, {}).then((spec) => new Contract(spec)))

/** The states in which the specification lets an ensemble serve. This file translates a state into values, and selects the module that covers it. */
import type { PlainData } from "../../../packages/tla/src/index.ts"
import { setOf } from "../elections/checks/specification.ts"
import { changesMembers } from "../machine/configurations.ts"
import { shortageUnused } from "../machine/default/judge.ts"
import { loadRules, type Objection } from "../machine/formulas.ts"
import { serverAt, type World } from "../timed/world.ts"
import { historyOf } from "../zab/world/world.ts"
import type { Outage } from "./outages.ts"
import { idsWith, isLinked, type Situation, votersOf } from "./situation.ts"

const partitions = {
  module: "Partitions",
  variables: ["Voter", "links", "history", "s"],
  unused: "Networks FirstLeaders MaxLag MaxChanges MaxWrites MaxHandOvers SyncLimit leader established left".split(" "),
  formulas: { Reaches: "ReachesQuorum(s)", MayLead: "CanLead(s)" },
  omitsCause: true,
}

const shortage = {
  module: "Shortage",
  variables: ["view", "voters"],
  unused: shortageUnused,
  formulas: { Fills: "MayFill(view, voters)", GivesUp: "MayGiveUp(view, voters)" },
  omitsCause: true,
}

/** `due` if the specification lets the ensemble serve, and otherwise the reason why it does not. */
export type Prospect = "due" | Exclude<Outage, "HungInElection">

export type Oracle = (situation: Situation, world: World) => Prospect

const functionOn = (ids: readonly number[], valueOf: (id: number) => PlainData): PlainData => ({
  "#fn": ids.map((id) => [id, valueOf(id)]),
})

const oracleWith =
  (ofPartitions: Objection<"Reaches" | "MayLead">, ofShortage: Objection<"Fills" | "GivesUp">): Oracle =>
  (situation, world) => {
    const { before, after } = votersOf(situation)
    const stateOf = (id: number) => situation.servers[id - 1]!.state
    const running = idsWith(situation, ({ state, mark }) => state !== "down" && state !== "hung" && mark !== "observer")
    const isNew = situation.servers.every((_, at) => serverAt(world, at).disk.current === 0) && situation.start === "first"
    const intact = running.filter((id) => isNew || serverAt(world, id - 1).loss === undefined)
    const lengthOf = (id: number): number => historyOf(serverAt(world, id - 1).disk).length
    const historyAt = (id: number): PlainData => Array.from({ length: lengthOf(id) + 1 }, () => serverAt(world, id - 1).disk.current)

    const holds = (formula: "Reaches" | "MayLead", s: number, among: readonly number[], voters: readonly number[]): boolean => {
      const present = among.filter((id) => voters.includes(id))
      if (!present.includes(s)) return false
      const links = functionOn([s], () => setOf(present.filter((id) => isLinked(situation, s, id))))
      const values: Readonly<Record<string, PlainData>> = { Voter: setOf(voters), links, history: functionOn(present, historyAt), s }
      return ofPartitions(formula, s, (name) => values[name]!) === undefined
    }
    const viewOf = (ids: readonly number[]): PlainData =>
      functionOn(ids, (id) => ({
        state: intact.includes(id) ? "intact" : "lost",
        isCertain: stateOf(id) === "damaged",
        history: lengthOf(id),
        isBackup: false,
        isEmpty: false,
        id: 0,
        voters: setOf(before),
        former: setOf([]),
      }))
    const allows = (formula: "Fills" | "GivesUp", ids: readonly number[]): boolean =>
      ofShortage(formula, 0, (name) => (name === "view" ? viewOf(ids) : setOf(before))) === undefined

    const changes = before.join() !== after.join()
    const isMixed = situation.servers.some(({ mark }) => mark === "apache")
    const reaches = (among: readonly number[]): boolean => among.some((s) => [before, after].some((one) => holds("Reaches", s, among, one)))
    /** The groups of servers that all reach each other, and no other one. Only the modules for intact voters with heartbeats need no such group. */
    const voting = idsWith(situation, ({ state, mark }) => state !== "down" && mark !== "observer")
    const groups = voting
      .map((id) => voting.filter((other) => isLinked(situation, id, other)))
      .filter((group) => group.every((id) => voting.every((other) => isLinked(situation, id, other) === group.includes(other))))
      .map((group) => group.filter((id) => running.includes(id)))

    if (!reaches(running)) return "NoQuorum"
    if (!reaches(intact))
      return groups.some((group) => (!isMixed && !changes && allows("Fills", group)) || allows("GivesUp", group)) ? "due" : "TooFewIntact"
    // A candidate counts by the last configuration in its own log or files. (Spec: CanLead in module Borrowing.)
    const votersFor = (id: number): readonly number[] =>
      stateOf(id) === "relisted" || historyOf(serverAt(world, id - 1).disk).some(changesMembers) ? after : before
    const leadsAmong = (among: readonly number[]): boolean => among.some((s) => holds("MayLead", s, among, votersFor(s)))
    const isInGroup = groups.some((group) => leadsAmong(group.filter((id) => intact.includes(id))))
    if (isMixed) return isInGroup ? "due" : "BesideApache"
    if (situation.start === "first") return isInGroup ? "due" : "PartialPartition"
    return leadsAmong(intact) ? "due" : changes ? "ChangeInProgress" : "PartialPartition"
  }

let loaded: Promise<Oracle> | undefined

export const loadOracle = (): Promise<Oracle> =>
  (loaded ??= Promise.all([loadRules(partitions), loadRules(shortage)]).then((rules) => oracleWith(...rules)))

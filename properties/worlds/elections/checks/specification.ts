/** Loads specifications, and sets their constants for simulated ensembles. */
import { readFileSync } from "node:fs"
import { relative } from "node:path"
import { type Ensemble, isQuorumOf } from "../../../../src/base/ensemble.ts"
import {
  type ConstantValues,
  loadGrammar,
  loadSource,
  type PlainData,
  type ReplacementChecks,
  type Spec,
} from "../../../../packages/tla/src/index.ts"
import { causeIn } from "../../../../src/cli/spec/cause.ts"
import { abstraction, zxidNumber } from "../abstraction/state.ts"
import type { Stage, World } from "../world/world.ts"
import { findModule, specFolder } from "../../../../src/cli/spec/files.ts"
import { listedChecks } from "../../../engine/listed-checks.ts"
import { once } from "../../../engine/plain.ts"
import { replacementsFor } from "../../../traces/controls.ts"

/** The invariants and step properties that the models of the election list. */
export const checks = listedChecks("ElectionProperties", "MCElection")

const withFinals = listedChecks("ElectionProperties", "MCElectionHistory")

/** Further ones for runs that record final votes. (Spec: module ElectionHistory.) */
export const historyChecks = {
  invariants: withFinals.invariants.filter((name) => !checks.invariants.includes(name)),
  properties: withFinals.properties.filter((name) => !checks.properties.includes(name)),
}

type Source = { readonly file: string; readonly text: string }

/** The text of a module in `spec/`; null for other modules. */
export const specSource = (name: string): Source | null => {
  const file = findModule(name)
  return file === undefined ? null : { file: `spec/${relative(specFolder, file)}`, text: readFileSync(file, "utf8") }
}

/** A specification before its constants are set. `config` has further lines of its configuration. */
export type Template = { readonly root: Source; readonly config: string; readonly checks: ReplacementChecks }

/** The most recently used specifications. An exploration or a run is often followed by another one with the same constants. */
const recent = new Map<string, Promise<Spec>>()
const recentMax = 48

/** The templates whose text is parsed. */
const parsed = new WeakMap<Template, Promise<Spec>>()

export const loadWith = (template: Template, constants: ConstantValues): Promise<Spec> => {
  const { root, config, checks: checked } = template
  const load = async (): Promise<Spec> => {
    await loadGrammar()
    return loadSource(root, specSource, { file: "Stage.cfg", text: `${config}\nCHECK_DEADLOCK FALSE\n` }, checked, constants)
  }
  const key = JSON.stringify([root.text, config, checked, constants])
  let spec = recent.get(key) ?? parsed.get(template)?.then((other) => other.withConstants(constants))
  if (spec === undefined) parsed.set(template, (spec = load()))
  recent.delete(key)
  recent.set(key, spec)
  const [oldest] = recent.keys()
  if (recent.size > recentMax && oldest !== undefined) recent.delete(oldest)
  return spec
}

export const setOf = (elements: readonly PlainData[]): PlainData => ({ "#set": elements })

const functionOf = (pairs: readonly (readonly [argument: number, value: PlainData])[]): PlainData => ({ "#fn": pairs })

const voterIds = ({ members }: Ensemble): readonly number[] => members.filter(({ role }) => role === "participant").map(({ id }) => id)

export const votersOf = once((ensemble: Ensemble) => setOf(voterIds(ensemble)))

export const quorumsOf = once((ensemble: Ensemble) => {
  const subsets = voterIds(ensemble).reduce<readonly number[][]>((all, id) => all.flatMap((some) => [some, [...some, id]]), [[]])
  return setOf(subsets.filter((some) => isQuorumOf(ensemble, (id) => some.includes(id))).map(setOf))
})

/** The constants of module Quorums. */
export const membersAsConstants = ({ members }: Ensemble): ConstantValues => {
  const voters = members.filter(({ role }) => role === "participant")
  return {
    Server: setOf(members.map(({ id }) => id)),
    Voter: setOf(voters.map(({ id }) => id)),
    Weight: functionOf(voters.map(({ id, weight }) => [id, weight])),
    Group: functionOf(voters.map(({ id, group }) => [id, group])),
  }
}

/** The specification already names the state that Settles requires at the end of a run. Here, AllPlaced gets such a name, too. */
const templateOf = (module: string, config: string, checked: ReplacementChecks): Template => ({
  root: {
    file: "Stage.tla",
    text: `---- MODULE Stage ----\nEXTENDS ${module}\nEverybodyPlaced == \\A s \\in Server : Placed(s)\n====\n`,
  },
  config,
  checks: checked,
})

const withoutHistory = templateOf("MCElection", "SPECIFICATION Spec", checks)
const withHistory = templateOf("MCElectionHistory", "SPECIFICATION HistorySpec", withFinals)

/** The allowed deviations of the tested implementation. They have names in module VotesMutants. */
export const controlsOf = ({ rules }: Pick<Stage, "rules">): readonly "LowestIdWins"[] =>
  rules.subject?.declared.preferredId === "lowest" ? ["LowestIdWins"] : []

/** Loads the specification for a simulated ensemble, without mutants. All servers are down at the start. */
export const specificationOf = ({ ensemble, disks, ...stage }: Stage): Promise<Spec> => {
  const diskOf = (position: number): PlainData => {
    const disk = disks[position]
    if (disk === undefined) throw new RangeError(`the simulated ensemble has no disk at position ${position}`)
    return { epoch: disk.currentEpoch, accepted: disk.acceptedEpoch, zxid: zxidNumber(disk.lastZxid) }
  }
  const template = stage.history ? withHistory : withoutHistory
  const replacements = replacementsFor(controlsOf(stage))
  return loadWith(replacements === "" ? template : { ...template, config: template.config + replacements }, {
    ...membersAsConstants(ensemble),
    InitialDisk: functionOf(ensemble.members.map(({ id }, position) => [id, diskOf(position)])),
    Late: setOf(ensemble.members.map(({ id }) => id)),
    MaxRound: stage.maxRound,
    MaxEpoch: stage.maxEpoch,
    Budget: { ...stage.budget },
    SendModes: setOf(stage.sendModes === "either" ? ["queue", "replace"] : [stage.sendModes]),
    RemembersLast: stage.remembersLast,
    Timely: stage.timely,
  })
}

/** The part of a property that is false after a step. */
export const causeOf = async (property: string, before: World, after: World) =>
  causeIn(await specificationOf(after.stage), property, [before, after].map(abstraction))

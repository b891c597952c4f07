/** Judges server state machines by the invariants and step properties that the models of Zab and of whole servers list. */
import type { Explained } from "../../../src/cli/spec/cause.ts"
import { FormulaJudge, requireFormula, type Variable, type Variables } from "../../engine/formula-judge.ts"
import { listedChecks, namesOf } from "../../engine/listed-checks.ts"
import { once } from "../../engine/plain.ts"
import { setOf } from "../elections/checks/specification.ts"
import * as Zab from "../zab/checks/invariants.ts"
import { counterLimit, variablesOf as zabVariablesOf } from "../zab/checks/variables.ts"
import { addedVariables, serversOf } from "./abstraction.ts"
import type { Server, Stage, World } from "./world.ts"
import { asZabServer, asZabWorld } from "./zab-state.ts"

const module = "MCCompositionRounds"

const listed = listedChecks("Composition", module)

const checks = {
  invariants: [...new Set([...Zab.checks.invariants, ...listed.invariants])],
  properties: [...new Set([...Zab.checks.properties, ...listed.properties])],
}

export const formulaNames = namesOf(checks)

/** The formulas that can read the election and the roles. The others need only the corresponding state of Zab. */
const ofWholeServers = formulaNames.filter((name) => !Zab.invariantNames.includes(name))

const mapped = <From, To>(record: Readonly<Record<string, From>>, convert: (value: From) => To): Record<string, To> =>
  Object.fromEntries(Object.entries(record).map(([name, value]) => [name, convert(value)]))

const variablesOf = once((stage: Stage): Variables<World, Server> => {
  const zab = zabVariablesOf(stage.zab)
  const { ofPeer, ofExtensions, wire } = addedVariables(stage, counterLimit)
  // No variable depends on the position of a server that is down.
  const inZab = once((server: Server) => asZabServer(stage, 0, server))
  const through = <From, To>(convert: (from: From) => To, { value, source = value }: Variable<To>): Variable<From> => ({
    source: (from) => source(convert(from)),
    value: (from) => value(convert(from)),
  })
  return {
    serversOf,
    ofServer: { ...mapped(zab.ofServer, (one) => through(inZab, one)), ...mapped({ ...ofPeer, ...ofExtensions }, (value) => ({ value })) },
    overServers: zab.overServers,
    ofWorld: { ...mapped(zab.ofWorld, (one) => through(asZabWorld, one)), wire: { value: wire } },
  }
})

let loaded: Promise<Zab.SpecFrom> | undefined

const load = (): Promise<Zab.SpecFrom> => (loaded ??= Zab.loadChecks(module, checks, { MaxRound: 0, Conditions: setOf([]) }))

export type Judges = { readonly ofZab: Zab.Judge; readonly ofServers: FormulaJudge<World, Server> }

/** Starts the judges for the states that follow `first`. With `names`, they ignore all other formulas. */
export type JudgesFrom = (first: World, names?: readonly string[]) => Judges

export const loadFormulas = async (): Promise<JudgesFrom> => {
  const specFrom = await load()
  return (first, names = formulaNames) => {
    const { inspector } = specFrom(asZabWorld(first))
    requireFormula(inspector, formulaNames, names)
    const among = (some: readonly string[]): readonly string[] => some.filter((name) => names.includes(name))
    return {
      ofZab: new FormulaJudge(inspector, zabVariablesOf(first.stage.zab), among(Zab.invariantNames)),
      ofServers: new FormulaJudge(inspector, variablesOf(first.stage), among(ofWholeServers)),
    }
  }
}

export const causeOf = async (property: string, before: World, after: World): Promise<Explained | null> =>
  formulaNames.includes(property)
    ? Zab.causeAfter((await load())(asZabWorld(before)), variablesOf(before.stage), property, [before, after])
    : null

/** Lists the mutants of elections, Zab, server state machines, the tree and the answers to clients, with the checks that find them. */
import { counted } from "../../../src/base/plural.ts"
import type { Model, MutantResult, MutatedProtocol, Stored } from "./mutated-protocol.ts"
import { earlyCommitMutants } from "../../worlds/machine/mutants/early-commit.ts"
import { inputMutants, repairMutants } from "../../worlds/machine/mutants/all.ts"
import { serverMutantNamed, serverMutantNames } from "../../worlds/machine/mutants/server.ts"
import { deviations } from "../../worlds/server/mutants/answers.ts"
import { treeMutants } from "../../worlds/server/mutants/tree.ts"
import type { Listing } from "../../engine/report/listing.ts"
import { count } from "../../engine/report/table.ts"
import { issuesText } from "../../engine/report/listing.ts"

const time = (seconds: number | undefined): string => (seconds === undefined ? "" : `, ${seconds.toFixed(1)} s`)

const modelText = ({ model, expected: { verdict, property, diameter } }: Model): string => {
  const length = diameter === null ? "" : diameter === 1 ? ", at once" : `, ${counted(diameter - 1, "step")}`
  return `${model}: ${property === null ? verdict : `${property}${length}`}`
}

const explorationCell = (result: MutantResult | undefined): string => {
  if (result === undefined) return "not explored"
  if ("survived" in result) return `survives ${count(result.survived.distinct)} states of ${result.survived.bound}`
  const { properties, bound, steps: length, seconds } = result.killed
  return `${bound}: ${properties.join(", ")}, ${counted(length, "step")}${time(seconds)}`
}

const campaignCell = (found: Stored<string>["campaign"][string]): string => {
  if (found === undefined) return "not run"
  if ("survives" in found) return `survives ${count(found.survives.runs)} runs`
  return `${found.property}, ${counted(found.length, "step")}${time(found.seconds)} (--replay ${found.replay} --path ${found.path})`
}

const traceCell = (result: MutantResult | undefined): string => {
  if (result === undefined || "survived" in result) return "control"
  const { rejected, steps: length } = result.killed
  return rejected === null ? "allowed" : `rejected at step ${rejected.step} of ${length}, ${rejected.action}`
}

export const mutantTable = <Name extends string>(
  { about, names, mutantNamed, modelsOf }: MutatedProtocol<Name>,
  { models, exploration, campaign }: Stored<Name>,
): Listing => ({
  about,
  titles: ["reported as", "model checking", "exploration", "campaign", "trace validation"],
  rows: names.map((name) => {
    const { issues, description } = mutantNamed(name)
    return [
      name,
      description,
      issuesText(issues),
      modelsOf(name, models).map(modelText).join("; ") || "no model",
      explorationCell(exploration[name]),
      campaignCell(campaign[name]),
      traceCell(exploration[name]),
    ]
  }),
})

/** The mutants of server state machines. */
export const serverMutantTable = (): Listing => ({
  about: "Server state machines",
  titles: ["exploration"],
  rows: serverMutantNames.map((name) => {
    const { description, breaks, bound, steps: length } = serverMutantNamed(name)
    return [name, description, `${bound}: ${breaks}, ${counted(length, "step")}`]
  }),
})

/** The mutants of the repair. The corpus has a run for each of them. */
export const repairMutantTable = (): Listing => ({
  about: "The repair of lost files",
  titles: ["campaign"],
  rows: Object.entries(repairMutants).map(([name, { description }]) => [name, description, "machine: LeaderIsComplete in a stored run"]),
})

export const inputMutantTable = (): Listing => ({
  about: "Standalone servers and backups",
  titles: ["campaign"],
  rows: Object.entries(inputMutants).map(([name, { description, breaks }]) => [name, description, `invariants: ${breaks}`]),
})

export const earlyCommitMutantTable = (): Listing => ({
  about: "Early commits",
  titles: ["campaign"],
  rows: Object.entries(earlyCommitMutants).map(([name, { description }]) => [name, description, "machine"]),
})

export const treeMutantTable = (): Listing => ({
  about: "The tree",
  titles: ["reported as", "test"],
  rows: Object.entries(treeMutants).map(([name, { description, issues }]) => [
    name,
    description,
    issuesText(issues),
    "test/store/tree/replay.test.ts",
  ]),
})

export const answerMutantTable = (): Listing => ({
  about: "The answers to clients",
  titles: ["audit answers"],
  rows: Object.entries(deviations).map(([name, { description, id }]) => [
    name,
    description,
    id === "generated/" ? "generated conversations" : id,
  ]),
})

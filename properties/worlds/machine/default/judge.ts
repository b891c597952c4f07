/** The formulas of the extensions' modules that judge the decisions of default servers. */
import { loadRules, type Rules } from "../formulas.ts"
import type { Judge } from "./world.ts"

/** The constants and variables of module Shortage, which its rules do not read. */
export const shortageUnused =
  "FirstVoters LastVoters Faults MaxFaults MaxWrites files hidden atLeast configured behind faults hasDropped".split(" ")

const modules: readonly Rules<string>[] = [
  {
    module: "Identity",
    variables: ["Server", "Voter", "id", "stored", "learners", "self"],
    unused: ["MaxIds", "leader", "told", "drawn", "history"],
    formulas: { OneId: "OneId", IdIsRecorded: "MayTell(self)", MayDraw: "MayDraw(self)" },
  },
  {
    module: "StartingAnew",
    variables: ["Voter", "Quorums", "view"],
    unused: ["files", "reports", "removed", "isReplaced"],
    formulas: { MayStartAnew: "MayStartAnew(view)" },
  },
  {
    module: "Shortage",
    variables: ["view", "voters"],
    unused: shortageUnused,
    formulas: { MayGiveUp: "NobodyIsMissing(view, voters) /\\ NothingIsHidden(view)" },
  },
  {
    module: "Bootstrap",
    variables: ["Old", "mode", "history", "first"],
    unused: ["Voter", "Apache", "MaxWrites", "view", "leader"],
    formulas: { StandaloneWritesStay: "StandaloneWritesStay" },
  },
]

/** The properties that the host of a default server checks. */
export const decisionProperties: readonly string[] = [
  ...modules.flatMap(({ formulas }) => Object.keys(formulas)),
  "ConfirmsOnlyLatest",
  "KnowsItsMembers",
]

/** The module defines the names of the properties itself. */
const renamed = (rules: Rules<string>): Rules<string> => ({
  ...rules,
  formulas: Object.fromEntries(Object.entries(rules.formulas).map(([name, formula]) => [`Judged${name}`, formula])),
})

let loaded: Promise<Judge> | undefined

export const loadJudge = (): Promise<Judge> =>
  (loaded ??= Promise.all(modules.map((rules) => loadRules(renamed(rules)))).then(
    (objections) => (property, server, values) =>
      objections[modules.findIndex(({ formulas }) => property in formulas)]!(`Judged${property}`, server, (name) => values[name] ?? 0),
  ))

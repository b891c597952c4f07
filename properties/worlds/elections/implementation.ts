/** The tested implementation of the election: the protocol, a mutant, or a subject that is open in this thread. */
import { type OpenSubject, partOf, subjectIn } from "../../engine/subject/subject.ts"
import { isMutantName, mutantNamed } from "./mutants/election.ts"
import { once } from "../../engine/plain.ts"
import type { Rules } from "./world/quorum-peer.ts"
import { protocol } from "./world/world.ts"
import { checks, historyChecks } from "./checks/specification.ts"
import { electionSubject, type ElectionSubject, optionalFields } from "./world/subject.ts"

const electionOf = once((subject: OpenSubject) => electionSubject(subject.file, partOf(subject.file, "election")))

/** The election of an open subject. @throws UsageError if the subject does not provide it */
export const electionIn = (file: string): ElectionSubject => electionOf(subjectIn(file))

/** The properties that need optional fields. A server that hides them would seem to violate the property. */
const neededFields = { JoinsOnlyLeaders: optionalFields } as const

/** The properties that cannot be checked, because the subject hides fields. */
export const uncheckedIn = ({ shown }: Pick<ElectionSubject, "shown">): readonly string[] =>
  Object.entries(neededFields).flatMap(([property, fields]) => (fields.every((field) => shown.has(field)) ? [] : [property]))

/**
 * The properties that the checks of an implementation include, and the reasons for those that they leave out. `only` are the properties that the
 * user has selected; undefined for all.
 */
export const checkedText = (subject: ElectionSubject, only?: readonly string[]): readonly string[] => {
  const { shown, declared } = subject
  const isSelected = (name: string): boolean => only?.includes(name) ?? true
  const unchecked = uncheckedIn(subject).filter(isSelected)
  const hidden = optionalFields.filter((field) => !shown.has(field))
  const names = [checks, historyChecks].flatMap(({ invariants, properties }) => [...invariants, ...properties])
  const missing = [...(declared.supportsObservers ? [] : ["observers"]), ...(declared.supportsWeights ? [] : ["weights and groups"])]
  return [
    `checked properties: ${names.filter((name) => isSelected(name) && !unchecked.includes(name)).join(", ")}`,
    ...(unchecked.length === 0 ? [] : [`not checked, because the states have no ${hidden.join(", ")}: ${unchecked.join(", ")}`]),
    ...(missing.length === 0
      ? []
      : [`ensembles without ${missing.join(", and without ")}, because ${subject.file} does not declare their support`]),
  ]
}

/** The rules of the protocol, of a mutant, or of another implementation, which must be open in this thread. */
export const rulesOf = (mutant: string | undefined, subject?: string): Rules => {
  if (subject !== undefined) return { ...protocol, subject: electionIn(subject) }
  return mutant !== undefined && isMutantName(mutant) ? mutantNamed(mutant).decorate(protocol) : protocol
}

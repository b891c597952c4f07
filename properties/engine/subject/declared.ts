/** Reads the features that a part of a subject declares. */
import { nearest } from "../../../src/base/typos.ts"
import type { Declared } from "../../../src/protocol/subject.ts"

const allowed: Readonly<Record<keyof Declared, readonly unknown[]>> = {
  supportsObservers: [false, true],
  supportsWeights: [false, true],
  preferredId: ["highest", "lowest"],
  appliesLater: [false, true],
  needsOrderedLinks: [false, true],
  needsBoundedDrift: [false, true],
  deliversOnce: [false, true],
  supportsReads: [false, true],
  supportsTransfers: [false, true],
  supportsMembershipChanges: [false, true],
  stopsRemovedServers: [false, true],
  toleratesFailedSync: [false, true],
  toleratesLostDisk: [false, true],
}

/** Returns the declared values. Missing ones have their defaults. `refuse` gets the description of an invalid field. */
export const declaredIn = (part: unknown, refuse: (problem: string) => never): Required<Declared> => {
  const given = (part ?? {}) as Readonly<Record<string, unknown>>
  // A part can have fields of its own. But a misspelt declaration would silently omit the checks of its feature.
  for (const name of Object.keys(given)) {
    const meant = name in allowed ? null : nearest(name, Object.keys(allowed))
    if (meant !== null) refuse(`${name} is unknown; did you mean ${meant}?`)
  }
  const values = Object.entries(allowed).map(([name, choices]) => {
    const value = given[name] ?? choices[0]
    if (choices.includes(value)) return [name, value] as const
    return refuse(`${name} must be ${choices.map((choice) => JSON.stringify(choice)).join(" or ")}, not ${JSON.stringify(value)}`)
  })
  return Object.fromEntries(values) as Required<Declared>
}

/** The mutants of Zab. */
import { zabMutantNamed, type ZabMutantName, zabMutantNames } from "../../worlds/zab/mutants/zab.ts"
import { specificationOf } from "../../worlds/zab/checks/specification.ts"
import { explore, replay } from "../../worlds/zab/explorer/exploration.ts"
import type { Step } from "../../worlds/zab/report/lines.ts"
import type { Event } from "../../worlds/zab/world/step.ts"
import { abstraction } from "../../worlds/zab/world/abstraction.ts"
import { type Killed, type MutatedProtocol, resultIn } from "./mutated-protocol.ts"

const limits = { maxStates: 20_000_000, timeoutSeconds: Number.POSITIVE_INFINITY }

/** The first step of a run that the specification does not allow. */
export const rejectionOf = async (steps: readonly Step[]): Promise<Killed["rejected"]> => {
  const [first] = steps
  if (first === undefined) return null
  const { oracle } = await specificationOf(first.before)
  for (const [index, { before, action: taken, after }] of steps.entries()) {
    const allowed = oracle.stepsBetween(oracle.state(abstraction(before)), oracle.state(abstraction(after)))
    if (!allowed.some(({ action }) => action === taken)) return { step: index + 1, action: taken }
  }
  return null
}

export const zab: MutatedProtocol<ZabMutantName, Event> = {
  names: zabMutantNames,
  mutantNamed: zabMutantNamed,
  modelsOf: (name, models) =>
    models
      .filter(({ mutant, model }) => mutant === name && model.startsWith("mutant-sync-"))
      .toSorted((a, b) => (a.model < b.model ? -1 : 1)),
  resultOf: async (mutant, callbacks) => {
    const { bound } = zabMutantNamed(mutant)
    const task = { bound, mutant, properties: undefined }
    return resultIn(await explore(task, limits, callbacks), bound, async (path) => {
      const steps = replay(task, path)
      return { trace: steps.map(({ event, action }) => ({ event, action })), rejected: await rejectionOf(steps) }
    })
  },
  explorations: "zab-killed.json",
  campaigns: "zab-campaigns.json",
  about: "Discovery, synchronization and broadcast",
}

/** The mutants of the election. */
import { explore, replay, taskOf, type TaskName, traceOfPath } from "../../worlds/elections/explorer/exploration.ts"
import { mutantNamed, type MutantName, mutantNames } from "../../worlds/elections/mutants/election.ts"
import type { Event } from "../../worlds/elections/world/step.ts"
import { validate } from "../../worlds/elections/checks/validation.ts"
import { type MutatedProtocol, resultIn } from "./mutated-protocol.ts"

const limits = { maxStates: 5_000_000, timeoutSeconds: Number.POSITIVE_INFINITY }

export const election: MutatedProtocol<MutantName, Event> = {
  names: mutantNames,
  mutantNamed,
  modelsOf: (name, models) => {
    const own = models.filter(({ mutant }) => mutant === name)
    return [own.find(({ model }) => model === mutantNamed(name).bound) ?? own[0]].flatMap((model) => model ?? [])
  },
  // Checks the property that the mutant must violate, or all properties for a control, which must violate none.
  resultOf: async (mutant, callbacks) => {
    const { bound, breaks } = mutantNamed(mutant)
    const name: TaskName = { bound, mutant, properties: breaks === undefined ? undefined : [breaks] }
    return resultIn(await explore(name, 1, limits, callbacks), bound, async (path) => {
      const task = taskOf(name)
      const text = traceOfPath(task, path)
      // The trace begins with a header and the starts of the servers.
      const starts = text.trimEnd().split("\n").length - 1 - path.length
      const { steps, rejected } = await validate(text)
      const action = rejected === undefined ? "" : (JSON.parse(rejected) as { readonly action: string }).action
      return {
        trace: replay(task, path).steps.map((step) => ({ event: step.event, action: step.action })),
        rejected: rejected === undefined ? null : { step: steps + 1 - starts, action },
      }
    })
  },
  explorations: "killed.json",
  campaigns: "campaigns.json",
  about: "Elections",
}

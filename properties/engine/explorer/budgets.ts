/** `--more`: raises the budgets of a bound. */
import { UsageError } from "../options.ts"

type Numbers = Readonly<Record<string, number | undefined>>

/** The limits that bounds have in common. `allowance` limits further events, by their tags. */
type Limited = {
  readonly maxFaults?: number
  readonly budget: Numbers
  readonly allowance?: Numbers
  readonly maxRound?: number
  readonly maxEpoch?: number
}

/** The names of the budgets of further events. */
const tags: Readonly<Record<string, string>> = { files: "Replace", confirm: "Confirm", reconfig: "Reconfigure", beats: "Beat" }

const plus = (numbers: Numbers, name: string): Numbers => ({ ...numbers, [name]: (numbers[name] ?? 0) + 1 })

const raised = <B extends Limited>(bound: B, name: string): B | undefined => {
  const { budget, allowance = {}, maxRound, maxEpoch } = bound
  const total = bound.maxFaults === undefined || name === "txns" ? {} : { maxFaults: bound.maxFaults + 1 }
  if (Object.hasOwn(budget, name)) return { ...bound, ...total, budget: plus(budget, name) }
  if (name === "rounds" && maxRound !== undefined) return { ...bound, maxRound: maxRound + 1 }
  if (name === "epochs" && maxEpoch !== undefined) return { ...bound, maxEpoch: maxEpoch + 1 }
  const tag = Object.hasOwn(tags, name) ? tags[name]! : ""
  return tag in allowance ? { ...bound, ...(name === "files" && total), allowance: plus(allowance, tag) } : undefined
}

/** A bound with one more of each named budget. @throws UsageError if it lacks one */
export const withMore = <B extends Limited>(bound: B, more: readonly string[] = []): B =>
  more.reduce((before, name) => {
    const after = raised(before, name)
    if (after !== undefined) return after
    const names = [...Object.keys(bound.budget), "rounds", "epochs", ...Object.keys(tags)].filter((one) => raised(bound, one) !== undefined)
    throw new UsageError(`--more: this bound has no budget "${name}"; choose from ${names.join(", ")}`)
  }, bound)

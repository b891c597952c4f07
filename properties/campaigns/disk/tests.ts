/** The tests of the campaign `disk`: a sequence of operations, and the kind of harm that it meets. */
import type { Threads } from "../../engine/threads.ts"
import type { Attempt, Tried } from "../../worlds/disk/crashes.ts"
import type { DamageAttempt, Damaged, Tests } from "../../worlds/disk/damage.ts"
import { type Operation, randomScript, type ScriptName, scripts } from "../../worlds/disk/script.ts"
import { simulatorOf } from "../../worlds/server/loading/threads.ts"

export const scriptNames = Object.keys(scripts) as readonly ScriptName[]

/** Distance in bytes between the bits that are flipped, one at a time, after fixed and after random sequences. */
const strideUsual = 3
const strideRandom = 13

export const simulator = simulatorOf<Tests>(new URL("../../worlds/disk/damage.ts", import.meta.url))

/** The kinds of tests for a sequence of operations, the fastest first. */
export const kinds = ["one crash", "damage", "two crashes"] as const

/** A test of one sequence: a fixed one, or a random one from the seed. A stored test has its operations, because the generator can change. */
export type Test = {
  readonly kind: (typeof kinds)[number]
  readonly script: ScriptName | "random"
  readonly seed: number
  readonly operations?: readonly Operation[]
}

export const operationsOf = ({ script, seed, operations }: Test): readonly Operation[] =>
  operations ?? (script === "random" ? randomScript(seed) : scripts[script])

export const attemptOf = (test: Test): Attempt | DamageAttempt => {
  const { kind, script, seed } = test
  const given = { script: operationsOf(test), seed }
  return kind === "damage"
    ? { ...given, stride: script === "random" ? strideRandom : strideUsual }
    : { ...given, crashes: kind === "one crash" ? 1 : 2 }
}

export const run = (threads: Pick<Threads<Tests>, "call">, test: Test): Promise<Tried | Damaged> => {
  const given = attemptOf(test)
  return "stride" in given ? threads.call("damage", given) : threads.call("crashes", given)
}

export const fixedTests = (kind: Test["kind"], seed: number): readonly Test[] => scriptNames.map((script) => ({ kind, script, seed }))

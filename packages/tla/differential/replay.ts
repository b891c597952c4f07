/** Asks TLC to confirm the counterexample of a liveness property, by a specification with this behaviour only. */
import type { CheckResult } from "../src/index.ts"
import type { TlcOracle } from "./tlc-oracle.ts"

/** TLC's exit codes. It reports a property of the form `[]P` as an invariant. */
const exitCodes: Readonly<Record<"holds" | "violated", readonly number[]>> = { holds: [0], violated: [12, 13] }

/**
 * Returns undefined if the counterexample is a behaviour of the specification, and violates the property. Otherwise, describes the
 * difference. `config` uses SPECIFICATION.
 */
export const refuteLasso = async (
  oracle: TlcOracle,
  modules: ReadonlyMap<string, string>,
  root: string,
  config: string,
  { outcome, trace, loopsTo }: CheckResult,
): Promise<string | undefined> => {
  if (outcome._tag !== "PropertyViolated" || loopsTo === null) return "no counterexample with a loop"
  const constants = [...config.matchAll(/^CONSTANTS? .*$/gm)].map(([line]) => line)
  // Values can contain the model values of sets such as `Server = {s1, s2}`.
  const modelValues = [...new Set(constants.flatMap((line) => (/\{(.*)\}/.exec(line)?.[1] ?? "").match(/\b[a-z]\w*/gi) ?? []))]
  const names = [...trace[0]!.state.keys()]
  const states = trace.map(({ state }) => `<<${names.map((name) => state.get(name)!.text).join(", ")}>>`)
  const equals = (prime: string): string => names.map((name, i) => ` /\\ ${name}${prime} = Shown[position${prime}][${i + 1}]`).join("")
  const replay = `---- MODULE Replay ----
EXTENDS ${root}, Integers, TLC
${modelValues.length === 0 ? "" : `CONSTANTS ${modelValues.join(", ")}`}
VARIABLE position
Shown == <<${states.join(",\n")}>>
Replayed == <<position, ${names.join(", ")}>>
ReplayInit == position = 1${equals("")}
ReplayNext == position' = (IF position = ${trace.length} THEN ${loopsTo + 1} ELSE position + 1)${equals("'")}
ReplaySpec == ReplayInit /\\ [][ReplayNext]_Replayed /\\ WF_Replayed(ReplayNext)
====
`
  const text = new Map([...modules, ["Replay", replay]])
  const lines = [
    ...constants,
    ...modelValues.map((name) => `CONSTANT ${name} = ${name}`),
    "CHECK_DEADLOCK FALSE",
    "SPECIFICATION ReplaySpec",
  ]
  const ask = async (property: string, wanted: keyof typeof exitCodes): Promise<string | undefined> => {
    const { exit, output } = await oracle.specification(text, "Replay", `${lines.join("\n")}\nPROPERTY ${property}\n`)
    if (exitCodes[wanted].includes(exit)) return undefined
    return `TLC does not confirm that ${property} ${wanted === "holds" ? "allows the counterexample" : "is violated"}: ${output.messages.map((message) => message.text).join("\n")}`
  }
  const specification = /^SPECIFICATION (\w+)/m.exec(config)?.[1]
  if (specification === undefined) return "the configuration has no SPECIFICATION"
  return (await ask(specification, "holds")) ?? (await ask(outcome.name, "violated"))
}

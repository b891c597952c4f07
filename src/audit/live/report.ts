/** The reports of an audit and of a saved history, as text and as JSON. */
import { type Verdict, verdictOf } from "../../base/verdict.ts"
import { counted } from "../../base/plural.ts"
import { formatAddress } from "../../wire/address.ts"
import { type Exercise, extentOf, hardlyExercised } from "./exercise.ts"
import { explain } from "./explanation.ts"
import type { Guarantee, Judgement, Violation } from "./judging/verdict.ts"
import { firstOfEach, guarantees } from "./judging/violation.ts"
import type { LiveReport } from "./run.ts"
import type { JudgedFile } from "./saved-history.ts"

const count = (value: number): string => value.toLocaleString("en-US")

/** A judgement with the extent of its run, and the user's options. */
export type Result = Judgement & {
  readonly exercised: Exercise
  /** The violations of accepted guarantees, which are not in `violations`. */
  readonly accepted?: readonly Violation[]
  /** The guarantees about features that the servers, or the format of the history, do not have. */
  readonly inapplicable: readonly Guarantee[]
} & Partial<Pick<LiveReport, "servers" | "unnamed">>

/** Separates the violations of accepted guarantees from the others. */
export const withAccepted = <A extends Judgement>(found: A, names: ReadonlySet<string>) => ({
  ...found,
  violations: found.violations.filter(({ guarantee }) => !names.has(guarantee)),
  accepted: found.violations.filter(({ guarantee }) => names.has(guarantee)),
})

/** The verdict for each guarantee. */
const verdictsOf = ({ violations, accepted = [], exercised, inapplicable }: Result) => {
  const thin = hardlyExercised(exercised, inapplicable)
  return (Object.keys(guarantees) as readonly Guarantee[]).map((name) => {
    const has = (some: readonly Violation[]): boolean => some.some(({ guarantee }) => guarantee === name)
    const unviolated = thin.includes(name) ? "undecided" : inapplicable.includes(name) ? "inapplicable" : "holds"
    return { name, verdict: has(violations) ? "violated" : has(accepted) ? "accepted" : unviolated, ...extentOf(name, exercised) }
  })
}

const undecidedIn = (result: Result) => verdictsOf(result).filter(({ verdict }) => verdict === "undecided")

/** The verdict of the whole audit. It passes only if it has exercised each guarantee that applies. */
export const liveVerdict = (result: Result): Verdict =>
  verdictOf({ violations: result.violations.length, gaps: [...result.undecided, ...undecidedIn(result).map(({ name }) => name)] })

/** The verdict in one sentence. */
export const summaryOf = (result: Result): string => {
  const { violations, undecided, inapplicable, servers = [], unnamed = 0 } = result
  const names = new Set(violations.map(({ guarantee }) => guarantee))
  if (names.size > 0) return `${counted(violations.length, "violation")} of ${[...names].join(", ")}.`
  if (undecided.length > 0) return "Undecided: not all checks were finished."
  const all = verdictsOf(result).filter(({ verdict }) => verdict !== "inapplicable")
  const [accepted = 0, thin = 0] = ["accepted", "undecided"].map((name) => all.filter(({ verdict }) => verdict === name).length)
  const ofAll = `the ${counted(all.length, "guarantee")}${inapplicable.length === 0 ? "" : all.length === 1 ? " that applies" : " that apply"}`
  if (thin > 0) return `Undecided: no violations, but the run is too short for ${thin} of ${ofAll}.`
  const scope = `${ofAll}${unnamed === 0 ? "" : `, on ${servers.length} of the ${servers.length + unnamed} servers`}`
  return `No violations of ${accepted === 0 ? scope : `${all.length - accepted} of ${scope}; ${accepted} accepted`}.`
}

/** The accepted violations, and the reasons for missing results. Hardly exercised guarantees only matter in a run that would pass otherwise. */
export const remarksOf = (result: Result): readonly (readonly [name: string, text: string])[] => {
  const { violations, accepted = [], undecided } = result
  const thin = violations.length + undecided.length === 0 ? undecidedIn(result) : []
  const reasons = thin.map(({ count: found, needed, of }) => `the run has ${found} of ${needed} necessary ${of}`)
  const namesFor = (reason: string): string => thin.flatMap(({ name }, index) => (reasons[index] === reason ? [name] : [])).join(", ")
  return [
    ...firstOfEach(accepted).map(({ guarantee, what }) => ["accepted", `${guarantee}: ${what}`] as const),
    ...[...undecided, ...[...new Set(reasons)].map((reason) => `${namesFor(reason)}: ${reason}`)].map(
      (text) => ["undecided", text] as const,
    ),
  ]
}

/** The explained violations, the reasons for missing results, and the summary. */
const judgementLines = (result: Result, explanationOf: (violation: Violation) => readonly string[]): readonly string[] => {
  const explained = firstOfEach(result.violations)
  const left = result.violations.length - explained.length
  return [
    "",
    ...explained.flatMap((violation) => [...explanationOf(violation), ""]),
    ...(left > 0 ? [`and ${counted(left, "more violation")} of the same guarantees; --json prints all`, ""] : []),
    ...remarksOf(result).map(([name, text]) => `${name}: ${text}`),
    summaryOf(result),
  ]
}

/** The facts about an audit, as names with values. */
export const factsOf = ({ servers, totals, faults, nodes, unchecked }: LiveReport): readonly (readonly [name: string, value: string])[] => {
  const { answers, events, acknowledged, refused, unknown, sessions, expired } = totals
  const causes = Object.entries(faults).map(([name, times]) => `${name} ${count(times)}`)
  const cause = " (clients also disconnect on purpose)"
  return [
    ["servers", servers.map((server) => `${server.id} (${formatAddress(server)})`).join(", ")],
    ["sessions", `${count(sessions)}, of which ${count(expired)} expired`],
    ["replies", `${count(answers)}, and ${counted(events, "watch event")}`],
    [
      "writes",
      `${count(acknowledged)} acknowledged, ${count(refused)} refused, ${count(unknown)} without a reply${unknown === 0 ? "" : cause}`,
    ],
    ["faults", causes.length === 0 ? "none injected by the audit" : causes.join(", ")],
    ["final tree", nodes === null ? "unknown" : counted(nodes, "node")],
    ...unchecked.map((reason) => ["unchecked", reason] as const),
  ]
}

/** The lines of the text. */
export const liveLines = (report: LiveReport): readonly string[] => {
  const { recorded } = report
  return [
    ...factsOf(report).map(([name, value]) => `${name.padEnd(12)}${value}`),
    ...judgementLines(report, (violation) => explain(violation, recorded.histories, { last: recorded.last })),
  ]
}

/** The lines for a saved history. */
export const checkedLines = (file: JudgedFile): readonly string[] => [
  `history     ${counted(file.entries, "entry", "entries")} in the format of ${file.format}`,
  ...judgementLines(file, file.explain),
]

const jsonOf = (judgement: Result, facts: object): string => {
  const verdict = { holds: "passed", violated: "violations", undecided: "undecided" }[liveVerdict(judgement)]
  const { violations, undecided, accepted = [] } = judgement
  const all = {
    version: 1,
    verdict,
    summary: summaryOf(judgement),
    ...facts,
    violations,
    undecided,
    accepted,
    guarantees: verdictsOf(judgement),
  }
  return `${JSON.stringify(all, undefined, 2)}\n`
}

/** The report as JSON. Later versions only add fields. */
export const liveJson = (report: LiveReport): string => {
  const { servers, unnamed, rounds, totals, faults, nodes, unchecked } = report
  const addresses = servers.map(({ id, host, port }) => ({ host, port, id }))
  return jsonOf(report, { servers: addresses, unnamed, rounds, totals, faults, nodes, unchecked })
}

/** The result for a saved history as JSON. */
export const checkedJson = (file: JudgedFile): string => jsonOf(file, { format: file.format, entries: file.entries })

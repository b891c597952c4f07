/** The result of an audit as plain data: the format of `--json`, which later versions only extend. */
import { exitCodes, verdictOf } from "../base/verdict.ts"
import * as Zxid from "../base/zxid.ts"
import type { Loss } from "../protocol/extensions/repair/state.ts"
import type { Server } from "./data-folders.ts"
import type { Facts } from "./facts.ts"
import type { Shortage } from "./repair.ts"
import { judge, type Rule, type Severity } from "./rule.ts"
import { rules as allRules } from "./rules/index.ts"
import { type Release, releases } from "./server-facts.ts"
import type { Start } from "./start.ts"
import { certainIn, summaryOf } from "./summary.ts"

/**
 * A log or snapshot. In a log, `first` and `last` are the first and the last transaction. For a snapshot, `first` is the zxid in its name,
 * and `last` is the last transaction whose changes it can contain.
 */
export type FileReport = {
  readonly path: string
  readonly first: string | null
  readonly last: string | null
  /** The times of the first and the last transaction, in ms since 1970; null for snapshots. */
  readonly firstMs: number | null
  readonly lastMs: number | null
}

/** The predicted start of a server with its present files. */
export type StartReport =
  | { readonly starts: true; readonly last: string; readonly currentEpoch: number; readonly missing: string | null }
  | { readonly starts: false; readonly file: string | null; readonly reason: string }

export type ServerReport = {
  readonly id: number
  readonly folder: string
  readonly writtenBy: "zoocheck" | "Apache"
  /** The last transaction in the recovered tree. Like the next two fields, null if no tree can be recovered. */
  readonly last: string | null
  readonly nodes: number | null
  readonly sessions: number | null
  readonly snapshots: readonly FileReport[]
  readonly logs: readonly FileReport[]
  readonly starts: Readonly<Record<Release, StartReport>>
  /**
   * The verdict of zoocheck on a member. `possible`: the files look as at a first start or after a restore. `certain`: they are damaged, or
   * logs are missing; `starts` has the reason. Null if the member is intact or refuses to start, and for a standalone server.
   */
  readonly loss: Loss | null
  /** True if the server runs with zoocheck, but counts for no quorum until a leader has repaired it. */
  readonly awaitsRepair: boolean
}

/** The state of an ensemble of zoocheck whose intact servers are no quorum. */
export type ShortageReport = Pick<Shortage, "intact" | "underRepair" | "missing" | "endsByItself" | "continueOn"> & {
  /** The last transaction that remains without the missing servers; null if too few servers remain for a quorum. */
  readonly kept: string | null
  /** The newest transaction after `kept` that has existed, according to the audited files; null if they show none. */
  readonly lostUpTo: string | null
}

export type FindingReport = {
  readonly rule: string
  readonly severity: Severity
  /** The violated property of the protocol. spec/properties.md explains it. */
  readonly property: string
  /** The id of the server; null if the finding concerns several servers. */
  readonly server: number | null
  readonly path: string | null
  readonly offset: number | null
  readonly zxid: string | null
  readonly what: string
  readonly consequence: string
  readonly action: string
  /** The bytes at the offset in hexadecimal and as text; null if there are none to show. */
  readonly bytes: string | null
}

export type Report = {
  readonly version: 1
  readonly verdict: "consistent" | "findings" | "undecided"
  readonly summary: string
  readonly servers: readonly ServerReport[]
  /** The ids of the leaders of the next election, by release; null if there is none. Empty for a single server. */
  readonly leaders: Partial<Readonly<Record<Release, number | null>>>
  /** Null if the intact servers are a quorum, if no server awaits a repair, and for a single server. */
  readonly shortage: ShortageReport | null
  readonly findings: readonly FindingReport[]
}

const startReport = (start: Start): StartReport =>
  start._tag === "Starts"
    ? { starts: true, last: Zxid.format(start.last), currentEpoch: start.epochs.current, missing: start.missing ?? null }
    : { starts: false, file: start.file ?? null, reason: start.what }

const serverReport = ({ source, facts }: Server, id: number, awaitsRepair: boolean): ServerReport => ({
  id,
  folder: source.name,
  writtenBy: facts.writtenBy,
  last: facts.state === undefined ? null : Zxid.format(facts.state.last),
  nodes: facts.state?.nodes ?? null,
  sessions: facts.state?.sessions ?? null,
  snapshots: facts.snapshots.map(({ name, label, reach }) => ({
    path: source.pathOf(name),
    first: Zxid.format(label),
    last: Zxid.format(reach),
    firstMs: null,
    lastMs: null,
  })),
  logs: facts.logs.logs.map(({ name, first, last, times: [firstMs, lastMs] }) => ({
    path: source.pathOf(name),
    first: first === undefined ? null : Zxid.format(first.zxid),
    last: last === undefined ? null : Zxid.format(last.zxid),
    firstMs: first === undefined ? null : firstMs,
    lastMs: last === undefined ? null : lastMs,
  })),
  starts: Object.fromEntries(releases.map((release) => [release, startReport(facts.starts[release])])) as Record<Release, StartReport>,
  loss: facts.loss?.kind ?? null,
  awaitsRepair,
})

const shortageReport = ({ intact, underRepair, missing, endsByItself, continueOn, winner, known }: Shortage): ShortageReport => ({
  intact,
  underRepair,
  missing,
  endsByItself,
  continueOn,
  kept: winner === undefined ? null : Zxid.format(winner.zxid),
  lostUpTo: known === undefined ? null : Zxid.format(known),
})

/** Applies the rules to the facts, and creates the report. */
export const reportOf = (facts: Facts, rules: readonly Rule[] = allRules): Report => {
  const { servers, ids, outcomes, repairs } = facts
  const findings = judge(rules, facts)
  const gaps = findings.flatMap(({ severity, what }) => (severity === "undecided" ? [what] : []))
  const verdict = verdictOf({ violations: certainIn(findings).length, gaps })
  return {
    version: 1,
    verdict: ({ holds: "consistent", violated: "findings", undecided: "undecided" } as const)[verdict],
    summary: summaryOf(facts, findings),
    servers: servers.map((server, position) => serverReport(server, ids[position] ?? 0, repairs.underRepair.includes(position))),
    leaders:
      outcomes === undefined
        ? {}
        : Object.fromEntries(releases.map((release) => [release, ids[outcomes[release].defaultLeader ?? -1] ?? null])),
    shortage: repairs.shortage === undefined ? null : shortageReport(repairs.shortage),
    findings: findings.map(({ rule, severity, property, server, file, folder, offset, zxid, what, consequence, action }) => ({
      rule,
      severity,
      property,
      server: server === undefined ? null : (ids[server] ?? null),
      path: server === undefined || file === undefined ? null : (servers[server]?.source.pathOf(file, folder) ?? null),
      offset: offset ?? null,
      zxid: zxid ?? null,
      what,
      consequence,
      action,
      bytes: null,
    })),
  }
}

/** The exit code of a report: 0 without errors and warnings, 1 with errors or warnings, 2 if the files cannot be judged. */
export const exitCodeOf = ({ verdict }: Report): number =>
  ({ consistent: exitCodes.holds, findings: exitCodes.violated, undecided: exitCodes.undecided })[verdict]

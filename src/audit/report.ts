/** The result of an audit as plain data: the format of `--json`, which later versions only extend. */
import * as Zxid from "../base/zxid.ts"
import type { Server } from "./data-folders.ts"
import { absentMembers, allMembers, areMembersKnown, areQuorum, canElectWithout, withAllAcknowledged } from "./election.ts"
import type { Facts } from "./facts.ts"
import { counted, type Finding, judge, type Rule, serverList, type Severity } from "./rule.ts"
import { rules as allRules } from "./rules/index.ts"
import { type Release, releases } from "./server-facts.ts"
import type { Start } from "./start.ts"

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

/** The predicted start of a server. */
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
  readonly findings: readonly FindingReport[]
}

const startReport = (start: Start): StartReport =>
  start._tag === "Starts"
    ? { starts: true, last: Zxid.format(start.last), currentEpoch: start.epochs.current, missing: start.missing ?? null }
    : { starts: false, file: start.file ?? null, reason: start.what }

const serverReport = ({ source, facts }: Server, id: number): ServerReport => ({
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
})

/** Applies the rules to the facts, and creates the report. */
export const reportOf = (facts: Facts, rules: readonly Rule[] = allRules): Report => {
  const { servers, ids, outcomes } = facts
  const findings = judge(rules, facts)
  const has = (severity: Severity): boolean => findings.some((finding) => finding.severity === severity)
  return {
    version: 1,
    verdict: has("undecided") ? "undecided" : has("error") || has("warning") ? "findings" : "consistent",
    summary: summaryOf(facts, findings),
    servers: servers.map((server, position) => serverReport(server, ids[position] ?? 0)),
    leaders:
      outcomes === undefined
        ? {}
        : Object.fromEntries(releases.map((release) => [release, ids[outcomes[release].defaultLeader ?? -1] ?? null])),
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
export const exitCodeOf = ({ verdict }: Report): number => ({ consistent: 0, findings: 1, undecided: 2 })[verdict]

// Summarizes an audit in one sentence.

const placeText = ({ servers }: Facts, { server, file, folder }: Finding): string => {
  const source = servers[server ?? -1]?.source
  if (source === undefined) return ""
  return `${file === undefined ? source.name : source.pathOf(file, folder)}: `
}

/** The ids of the intact servers, of the others, and of those that have every acknowledged transaction. */
type Groups = { readonly good: readonly number[]; readonly bad: readonly number[]; readonly complete: readonly number[] }

/**
 * Tells an operator how to replace the data of some servers without losing transactions. A server with an empty directory votes as well, so
 * it must not start before the intact servers have a leader.
 */
const replacement = (facts: Facts, { good, bad, complete }: Groups, errors: readonly [Finding, ...Finding[]]): string => {
  const have = (ids: readonly number[]): string => `${serverList(ids)} ${ids.length === 1 ? "has" : "have"}`
  if (canElectWithout(facts, complete))
    return `Copy version-2 of ${serverList(complete.slice(0, 1))} to ${serverList(bad)} before you start any server: only ${have(complete)} everything that was acknowledged, and the others could elect a leader without ${complete.length === 1 ? "it" : "them"}.`
  // Most servers have the same tree, but it is not certain that theirs is the right one.
  const reason = errors.some(({ rule }) => rule === "trees-differ")
    ? `, because ${have(good)} another tree: ${placeText(facts, errors[0])}${errors[0].what}`
    : `; ${have(complete)} everything that was acknowledged`
  return `Start ${serverList(good)} first. When they have a leader, replace the data of ${serverList(bad)}${reason}.`
}

/** Tells an operator how to repair the servers. */
const errorSummary = (facts: Facts, errors: readonly [Finding, ...Finding[]]): string => {
  const { servers, ids } = facts
  const isAlone = servers.length === 1
  const textOf = (error: Finding): string => `${placeText(facts, error)}${error.what}`
  const correction = (error: Finding): string =>
    `Correct this, and run the audit again before you start the server${isAlone ? "" : "s"}: ${textOf(error)}.`
  const damaged = new Set(errors.filter(({ remedy }) => remedy === "replace").map(({ server }) => server))
  const undamaged = errors.find(({ server, remedy }) => remedy === undefined || (remedy === "correct" && !damaged.has(server)))
  if (undamaged !== undefined) return correction(undamaged)

  const text = textOf(errors[0])
  const good = ids.filter((_, position) => !damaged.has(position))
  const complete = withAllAcknowledged(facts, damaged)
  if (!damaged.has(undefined) && areQuorum(allMembers(facts), good) && complete.length > 0)
    return replacement(facts, { good, bad: ids.filter((id) => !good.includes(id)), complete }, errors)
  // An error with the remedy `correct` can be the cause of the others: for example, a log with a wrong name also looks like missing
  // transactions.
  const correctable = errors.find(({ remedy }) => remedy === "correct")
  if (correctable !== undefined) return correction(correctable)
  if (isAlone)
    return servers[0]?.facts.isMember === true
      ? `Replace the data of this server when the others have a leader, or restore a backup: ${text}.`
      : `Restore a backup, or save the data with zoocheck audit rescue: ${text}.`
  const others = absentMembers(facts)
  if (others.ids.length > 0 && areQuorum(others.ensemble, [...good, ...others.ids]))
    return `Also audit the data of ${serverList(others.ids)}, because too few of the audited servers are intact: ${text}.`
  if (!areMembersKnown(facts))
    return `Too few servers are intact. If the ensemble has other members, audit their data as well. Otherwise save the data of these servers with zoocheck audit rescue before you start them: ${text}.`
  return `Too few servers are intact. Save their data with zoocheck audit rescue before you start them: ${text}.`
}

/** Summarizes the findings for an operator, with the most important action if one is necessary. */
const summaryOf = (facts: Facts, findings: readonly Finding[]): string => {
  const { servers, ids, common, outcomes } = facts
  const [first] = findings
  const isAlone = servers.length === 1
  if (first?.severity === "undecided") return `Undecided: ${placeText(facts, first)}${first.what}.`
  const [error, ...errors] = findings.filter(({ severity }) => severity === "error")
  if (error !== undefined) return errorSummary(facts, [error, ...errors])
  const upTo = isAlone ? servers[0]?.facts.state?.last : common?.at
  const consistency = upTo === undefined ? "consistent" : `consistent up to ${Zxid.format(upTo)}`
  if (first?.severity === "warning")
    return `The files are ${consistency}, with ${counted(findings.filter(({ severity }) => severity === "warning").length, "warning")}: ${placeText(facts, first)}${first.what}.`
  if (isAlone && upTo !== undefined && Zxid.equal(upTo, Zxid.zero))
    return "The files contain no transactions, so the server would start with an empty tree."
  if (isAlone) return `The files are ${consistency}, and the server can start.`
  const leader = outcomes?.[servers[0]?.facts.writtenBy === "zoocheck" ? "zoocheck" : "Apache 3.9.4"].leader
  return `The ${servers.length} servers are ${consistency}, and can start${leader === undefined ? "" : `; server ${ids[leader] ?? 0} would lead`}.`
}

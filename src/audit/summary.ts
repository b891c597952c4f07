/** Summarizes an audit in one line, which tells an operator what to do. */
import { counted } from "../base/plural.ts"
import * as Zxid from "../base/zxid.ts"
import {
  capitalized,
  isReplaced,
  lossText,
  pronoun,
  repairsItself,
  shortageAction,
  shortageText,
  startAll,
  toStartFirst,
  usedReleases,
} from "./advice.ts"
import { lacksLogFolder } from "./data-folders.ts"
import { canElectWithout, withAllAcknowledged } from "./election.ts"
import type { Facts } from "./facts.ts"
import { absentMembers, allMembers, areMembersKnown, areQuorum } from "./members.ts"
import { type Finding, serverList } from "./rule.ts"
import { ensembleRules } from "./rules/ensemble.ts"

const placeText = ({ servers }: Facts, { server, file, folder }: Finding): string => {
  const source = servers[server ?? -1]?.source
  if (source === undefined) return ""
  return `${file === undefined ? source.name : source.pathOf(file, folder)}: `
}

/** The ids of the intact servers, of the others, and of those that have every acknowledged transaction. */
type Groups = { readonly good: readonly number[]; readonly bad: readonly number[]; readonly complete: readonly number[] }

/**
 * Tells an operator how to replace the data of some servers without losing transactions. With Apache ZooKeeper and earlier versions of
 * zoocheck, a server with an empty directory votes as well, so it must not start before the intact servers have a leader.
 */
const replacement = (facts: Facts, { good, bad, complete }: Groups, errors: readonly [Finding, ...Finding[]]): string => {
  const have = (ids: readonly number[]): string => `${serverList(ids)} ${ids.length === 1 ? "has" : "have"}`
  if (!repairsItself(facts) && canElectWithout(facts, complete))
    return `Copy version-2 of ${serverList(complete.slice(0, 1))} to ${serverList(bad)} before you start any server: only ${have(complete)} everything that was acknowledged, and the others could elect a leader without ${complete.length === 1 ? "it" : "them"}.`
  // Most servers have the same tree, but it is not certain that theirs is the right one.
  const reason = errors.some(({ rule }) => rule === "trees-differ")
    ? `, because ${have(good)} another tree: ${placeText(facts, errors[0])}${errors[0].what}`
    : `; ${have(complete)} everything that was acknowledged`
  return `Start ${serverList(good)} first. When they have a leader, replace the data of ${serverList(bad)}${reason}.`
}

/** The rules whose findings end with a repair, also if the server keeps its other files. */
const repairedRules: ReadonlySet<string> = new Set([
  "log-lost",
  "epoch-invalid",
  "epoch-behind-log",
  "epoch-order",
  "epoch-lowered",
  "epoch-missing",
])

/** True if an error needs no other action than the start of all servers, or than the advice for a shortage. */
const isRepaired = (facts: Facts, { rule, server, remedy }: Finding): boolean => {
  if (!repairsItself(facts) || remedy === undefined) return false
  const { shortage } = facts.repairs
  if (rule === "quorum-missing") return shortage !== undefined
  if (rule === "acknowledged-endangered") return server === undefined
  const found = facts.servers[server ?? -1]?.facts
  if (found?.loss === undefined) return false
  if (repairedRules.has(rule)) return true
  // Without a quorum, a correction is better than the loss of the files.
  return isReplaced(found) && (remedy === "replace" || shortage === undefined)
}

/** Tells an operator how to start servers of zoocheck that have lost files; undefined if there are none. */
const repairSummary = (facts: Facts): string | undefined => {
  const { servers, ids, repairs } = facts
  const { shortage, underRepair } = repairs
  if (shortage !== undefined) return `${capitalized(shortageText(shortage))}. ${lossText(shortage)} ${shortageAction(facts, shortage)}`
  if (servers.length === 1 && servers[0]?.facts.loss !== undefined) {
    const advice =
      "Start this server: it counts for no quorum until a leader of the others has repaired it. If they have no leader, audit all servers together."
    // A standalone server of zoocheck has epoch files, too.
    const { id, isMember } = servers[0].source
    return id === undefined && isMember === undefined
      ? `${advice} This assumes an ensemble, although there is no myid. For a standalone server, audit its zoo.cfg instead.`
      : advice
  }
  const first = toStartFirst(facts)
  if (underRepair.length === 0)
    return first.length === 0 ? undefined : `${capitalized(startAll(facts))}: without ${pronoun(first)}, they would begin a new ensemble.`
  const idsAt = (positions: readonly number[]): readonly number[] => positions.flatMap((position) => ids[position] ?? [])
  const isFilled = repairs.votes.some(({ position }) => underRepair.includes(position))
  const advice = `${capitalized(startAll(facts))}: the intact ones ${isFilled ? "have every acknowledged write" : "are a quorum"}, and their leader repairs ${serverList(idsAt(underRepair))}.`
  const unknown = underRepair.filter((position) => servers[position]?.facts.isRecorded === false)
  const complete = withAllAcknowledged(facts, new Set(underRepair))
  if (unknown.length === 0 || !canElectWithout(facts, complete)) return advice
  return `${advice} With Apache ZooKeeper or an earlier version of zoocheck, start ${serverList(idsAt(unknown))} only when the others have a leader.`
}

/** Tells an operator how to repair the servers. */
const errorSummary = (facts: Facts, errors: readonly [Finding, ...Finding[]]): string => {
  const { servers, ids } = facts
  const isAlone = servers.length === 1
  const textOf = (error: Finding): string => `${placeText(facts, error)}${error.what}`
  const correction = (error: Finding): string =>
    `Correct this, and run the audit again before you start the server${isAlone ? "" : "s"}: ${textOf(error)}.`
  const remaining = errors.filter((error) => !isRepaired(facts, error))
  const repair = remaining.length === 0 ? repairSummary(facts) : undefined
  if (repair !== undefined) return repair
  const damaged = new Set([
    ...errors.filter(({ remedy }) => remedy === "replace").map(({ server }) => server),
    ...(repairsItself(facts) ? facts.repairs.underRepair : []),
  ])
  const undamaged = remaining.find(({ server, remedy }) => remedy === undefined || (remedy === "correct" && !damaged.has(server)))
  if (undamaged !== undefined) return correction(undamaged)

  const text = textOf(errors[0])
  const good = ids.filter((_, position) => !damaged.has(position))
  const complete = withAllAcknowledged(facts, damaged)
  if (!damaged.has(undefined) && areQuorum(allMembers(facts), good) && complete.length > 0)
    return replacement(facts, { good, bad: ids.filter((id) => !good.includes(id)), complete }, errors)
  // An error with the remedy `correct` can be the cause of the others: for example, a log with a wrong name also looks like missing
  // transactions.
  const correctable = remaining.find(({ remedy }) => remedy === "correct")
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

/** True if an undecided finding is about files that a repair replaces, and so does not change the advice. */
const isWithoutEffect = ({ servers }: Facts, { server }: Finding): boolean => {
  const found = servers[server ?? -1]
  return found !== undefined && isReplaced(found.facts) && !lacksLogFolder(found.facts, found.source)
}

const isComparison = (rule: string): boolean => ensembleRules.some(({ id }) => id === rule)

/**
 * The errors and warnings that do not depend on undecided files. Such a file can cause other findings about its server, and in comparisons
 * with that server, such as a gap in the logs or a missing quorum.
 */
export const certainIn = (findings: readonly Finding[]): readonly Finding[] => {
  const undecided = findings.filter(({ severity, rule }) => severity === "undecided" && !isComparison(rule))
  const isCertain = ({ server, rule }: Finding): boolean => {
    const concernsOthers = server === undefined || isComparison(rule)
    return undecided.every((one) => !concernsOthers && one.server !== server)
  }
  return findings.filter((one) => (one.severity === "error" || one.severity === "warning") && isCertain(one))
}

/** Summarizes the findings for an operator, with the most important action if one is necessary. */
export const summaryOf = (facts: Facts, findings: readonly Finding[]): string => {
  const { servers, ids, common, outcomes } = facts
  const [first] = findings
  const isAlone = servers.length === 1
  const [error, ...errors] = findings.filter(({ severity }) => severity === "error")
  const repair = repairsItself(facts) ? repairSummary(facts) : undefined
  // An error explains why servers cannot be compared, and has the better advice.
  const isExplained = error !== undefined && findings.every(({ severity, rule }) => severity !== "undecided" || isComparison(rule))
  if (first?.severity === "undecided" && !isExplained) {
    const isRepairable = findings.every((one) =>
      one.severity === "undecided" ? isWithoutEffect(facts, one) : one.severity !== "error" || isRepaired(facts, one),
    )
    const advice = repair !== undefined && isRepairable && facts.repairs.shortage === undefined ? ` ${repair}` : ""
    // The usual advice for an error would count the undecided servers as intact.
    const [certain] = certainIn(findings)
    const start =
      certain === undefined ? "Undecided" : `${capitalized(certain.severity)}: ${placeText(facts, certain)}${certain.what}. Also undecided`
    return `${start}: ${placeText(facts, first)}${first.what}.${advice}`
  }
  if (error !== undefined) return errorSummary(facts, [error, ...errors])
  const upTo = isAlone ? servers[0]?.facts.state?.last : common?.at
  const skipped = (common?.skipped ?? []).flatMap((at) => (servers[at]?.facts.state?.isEmpty === true ? [] : (ids[at] ?? [])))
  const exception = skipped.length === 0 ? "" : ` (${serverList(skipped)} could not be compared)`
  const consistency = upTo === undefined ? "consistent" : `consistent up to ${Zxid.format(upTo)}${exception}`
  if (first?.severity === "warning")
    return `The files are ${consistency}, with ${counted(findings.filter(({ severity }) => severity === "warning").length, "warning")}: ${placeText(facts, first)}${first.what}.${repair === undefined ? "" : ` ${repair}`}`
  if (repair !== undefined && !isAlone) return repair
  if (isAlone && upTo !== undefined && Zxid.equal(upTo, Zxid.zero))
    return "The files contain no transactions, so the server would start with an empty tree."
  if (isAlone) return `The files are ${consistency}, and the server can start.`
  const leader = outcomes?.[usedReleases(facts).find((release) => !release.startsWith("Apache")) ?? "Apache 3.9.4"].leader
  return `The ${servers.length} servers are ${consistency}, and can start${leader === undefined ? "" : `; server ${ids[leader] ?? 0} would lead`}.`
}

/** Rules for several servers together. */
import { isQuorumOf } from "../../base/ensemble.ts"
import * as Zxid from "../../base/zxid.ts"
import { idText } from "../../protocol/extensions/identity/state.ts"
import { idRecordName } from "../../store/storage/identity-record.ts"
import { capitalized, lossText, repairsItself, shortageAction, shortageText, startAll, toStartFirst, usedReleases } from "../advice.ts"
import { canRecover } from "../common-state.ts"
import { lacksLogFolder } from "../data-folders.ts"
import { canElectWithout, emptyServers, withAllAcknowledged } from "../election.ts"
import type { Facts } from "../facts.ts"
import { historyOf } from "../history-comparison.ts"
import { absentMembers, areMembersKnown, ensemblesOf } from "../members.ts"
import { type Problem, replaceOutsider, type Rule, serverList } from "../rule.ts"
import { isCut } from "./logs.ts"
import { differenceText } from "./snapshots.ts"

const nameOf = ({ ids }: Pick<Facts, "ids">, position: number): string => `server ${ids[position] ?? position + 1}`

type Divergence = {
  readonly server: number
  readonly other: number
  /** The first difference. `extra`: only `server` has the transaction. `missing`: only `other` has it. */
  readonly difference: { readonly zxid: Zxid.Zxid; readonly kind: "different" | "extra" | "missing" }
  /** The last transaction up to which the histories are equal. */
  readonly shared: Zxid.Zxid
}

/**
 * Finds histories that have different transactions with the same zxid, or that are equal again after a difference. Of two servers with
 * different histories, the one that differs from more servers is reported as wrong. Each server is reported at most once.
 */
export const diverging = (facts: Facts): readonly Divergence[] => {
  const { servers } = facts
  const { others } = ensemblesOf(facts)
  const pairs = facts.pairs.filter(({ first, second }) => others.get(first) === others.get(second))
  const wrong = pairs.filter(({ difference, rejoins }) => difference !== undefined && (rejoins || difference.kind === "different"))
  const count = (position: number): number => wrong.filter(({ first, second }) => first === position || second === position).length
  const found = wrong.flatMap(({ first, second, difference, shared }): readonly Divergence[] => {
    if (difference === undefined) return []
    const isFirst = count(first) > count(second)
    const { zxid, kind } = difference
    const isExtra = (kind === "only first") === isFirst
    const side = { server: isFirst ? first : second, other: isFirst ? second : first, shared }
    return [{ ...side, difference: { zxid, kind: kind === "different" ? kind : isExtra ? "extra" : "missing" } }]
  })
  return servers.flatMap((_, position) => found.find(({ server }) => server === position) ?? [])
}

/** True if two servers have no transaction in common, and their first difference is in epoch 0, in which only standalone servers write. */
const isUnrelated = ({ shared, difference }: Facts["pairs"][number]): boolean =>
  Zxid.equal(shared, Zxid.zero) && difference !== undefined && difference.zxid.epoch === 0

/** True if a server has the id of another ensemble, or no transaction in common with any other server. */
export const isForeign = (facts: Facts, server: number): boolean => {
  if (ensemblesOf(facts).others.has(server)) return true
  const others = facts.pairs.filter(({ first, second }) => first === server || second === server)
  return others.length > 0 && others.every(isUnrelated)
}

/**
 * The servers with data that nothing ties to the others, although the next start would lose one of the two histories: it can belong to
 * another ensemble. A server that has only fallen behind the logs of a compared group is not among them.
 */
export const uncompared = (facts: Facts): readonly number[] => {
  const { servers, common, pairs } = facts
  const lasts = servers.map((server) => (server.facts.state === undefined ? Zxid.zero : historyOf(server).last))
  // Other rules report servers with another history.
  const wrong = new Set(diverging(facts).map(({ server }) => server))
  const withData = [...servers.keys()].filter((at) => !Zxid.equal(lasts[at]!, Zxid.zero) && !wrong.has(at) && !isForeign(facts, at))
  const isAhead = (at: number): boolean => withData.every((other) => other === at || Zxid.compare(lasts[at]!, lasts[other]!) > 0)
  const sharesNothing = (at: number): boolean =>
    pairs.every(({ first, second, shared }) => (first !== at && second !== at) || Zxid.equal(shared, Zxid.zero))
  const isCompared = (at: number): boolean => common?.compared.includes(at) === true
  return withData.length < 2 ? [] : withData.filter((at) => !isCompared(at) && (isAhead(at) || sharesNothing(at)))
}

/** True if the files show all transactions that any member of the ensemble may have acknowledged. */
const areAllKnown = (facts: Facts): boolean =>
  areMembersKnown(facts) &&
  absentMembers(facts).ids.length === 0 &&
  facts.servers.every(
    ({ source, facts: { logs, missingLog } }, server) =>
      source.id !== undefined &&
      missingLog === undefined &&
      !emptyServers(facts).has(server) &&
      logs.logs.every((log) => log.unreadable === undefined && log.end.why._tag !== "Damaged" && !isCut(log, logs)),
  )

/** The action if other files could show that transactions were committed. */
const askOthers = (facts: Facts): string => {
  const { ids } = absentMembers(facts)
  return ids.length > 0
    ? `Also audit the data of ${serverList(ids)}.`
    : "If you need these transactions, save them with `zoocheck audit rescue` before you start the servers."
}

/** Finds servers without data whose votes could elect a leader that lacks acknowledged transactions. */
const endangeredByEmpty = (facts: Facts): readonly Problem[] => {
  const empty = emptyServers(facts)
  const complete = withAllAcknowledged(facts, empty)
  if (complete.length === 0 || !canElectWithout(facts, complete)) return []
  return [...empty].map((server) => ({
    server,
    what: `${nameOf(facts, server)} has no data, and only ${serverList(complete)} ${complete.length === 1 ? "has" : "have"} all transactions that may have been acknowledged`,
    consequence:
      "An empty server votes as well. So the others can elect a leader that lacks these transactions, and then all servers remove them.",
    action: `Copy version-2 of ${serverList(complete.slice(0, 1))} to this server before you start any server. If the other servers already have a leader, just start this server.`,
  }))
}

/** Finds a quorum of servers of zoocheck that cannot tell that they are no new ensemble. */
const endangeredByNew = (facts: Facts): readonly Problem[] => {
  const first = toStartFirst(facts)
  if (first.length === 0) return []
  return [
    {
      what: "the servers without data or without valid epoch files are a quorum",
      consequence: `If they do not reach ${serverList(first)}, they begin a new ensemble, which can lack acknowledged transactions.`,
      action: `${capitalized(startAll(facts))}.`,
    },
  ]
}

/** Reports that the servers of zoocheck wait for intact servers. */
const waitingForIntact = (facts: Facts): readonly Problem[] => {
  const { shortage } = facts.repairs
  return shortage === undefined
    ? []
    : [{ what: shortageText(shortage), consequence: lossText(shortage), action: shortageAction(facts, shortage) }]
}

export const ensembleRules: readonly Rule[] = [
  {
    id: "id-duplicate",
    severity: "error",
    property: "OneLeaderPerEpoch",
    check: ({ servers }) =>
      servers.flatMap(({ source: { id, name } }, server): readonly Problem[] => {
        const first = servers.findIndex(({ source }) => source.id === id)
        if (id === undefined || first === server) return []
        return [
          {
            server,
            file: "myid",
            what: `the servers in ${servers[first]?.source.name ?? ""} and ${name} have the same id, ${id}`,
            consequence: "Two servers with the same id disturb every election.",
            action: "Write the right id into each myid: the number N in the server's line server.N of zoo.cfg.",
          },
        ]
      }),
  },
  {
    id: "histories-diverge",
    severity: "error",
    property: "PrefixAgreement",
    remedy: "replace",
    check: (facts) =>
      diverging(facts).map(({ server, other, difference: { zxid, kind }, shared }) => {
        const text = Zxid.format(zxid)
        const [name, otherName] = [nameOf(facts, server), nameOf(facts, other)]
        const what = {
          different: `${name} and ${otherName} have different transactions with the zxid ${text}`,
          extra: `${name} has the transaction ${text}, which ${otherName} lacks, although both have equal transactions after it`,
          missing: `${name} lacks the transaction ${text}, which ${otherName} has, although both have equal transactions after it`,
        }[kind]
        return {
          server,
          zxid: text,
          what: `${what}; their logs are equal up to ${Zxid.format(shared)}`,
          consequence: "The trees of these servers stay different, and clients read different data.",
          action: replaceOutsider,
        }
      }),
  },
  {
    id: "histories-unrelated",
    severity: "error",
    property: "PrefixAgreement",
    check: (facts) =>
      facts.servers.flatMap((_, server) => {
        if (!isForeign(facts, server)) return []
        const { own, others } = ensemblesOf(facts)
        const id = others.get(server)
        if (id !== undefined)
          return [
            {
              server,
              file: idRecordName(id),
              what: `${nameOf(facts, server)} has the data of ensemble ${idText(id)}, and others that of ensemble ${idText(own)}`,
              consequence:
                "Servers of this version ignore each other, and keep their data. With Apache ZooKeeper or an earlier version, one tree replaces the other.",
              action: "Give the server its own volume. Or rename its folders version-2: it then gets the data from the leader.",
            },
          ]
        return [
          {
            server,
            what: `${nameOf(facts, server)} has no transaction in common with the other servers`,
            consequence:
              "The directory belongs to another ensemble or to a standalone server. If the server joins this ensemble, its data is lost.",
            action: "Remove this server from the ensemble. If you want to keep its data instead, copy its version-2 to all servers.",
          },
        ]
      }),
  },
  {
    id: "trees-differ",
    severity: "error",
    property: "EqualZxidEqualTree",
    remedy: "replace",
    check: (facts) =>
      (facts.common?.different ?? []).map(({ server, other, difference, since }) => {
        const at = facts.common?.at ?? Zxid.zero
        const [name, otherName] = [nameOf(facts, server), nameOf(facts, other)]
        const cause = since === undefined ? "" : `; the first transaction with a different effect is ${Zxid.format(since)}`
        const differences = differenceText(difference, { first: `only on ${otherName}`, second: `only on ${name}` })
        return {
          server,
          zxid: Zxid.format(since ?? at),
          what: `after ${Zxid.format(at)}, the trees of ${name} and ${otherName} differ: ${differences}${cause}`,
          consequence: "Clients read different data from these servers.",
          action: replaceOutsider,
        }
      }),
  },
  {
    id: "acknowledged-lost",
    severity: "error",
    property: "CommittedIsDurable",
    remedy: "replace",
    check: (facts) => {
      const affected = usedReleases(facts).filter((release) => facts.outcomes?.[release].lost !== undefined)
      const outcome = affected[0] === undefined ? undefined : facts.outcomes?.[affected[0]]
      if (outcome?.lost === undefined || outcome.leader === undefined) return []
      const { server, after, last } = outcome.lost
      return [
        {
          server: outcome.leader,
          zxid: Zxid.format(last),
          what: `${nameOf(facts, outcome.leader)} would lead, but it lacks the transactions after ${Zxid.format(after)} up to ${Zxid.format(last)}, which a quorum has`,
          consequence: `With ${affected.join(", ")}, all servers would remove these transactions, although clients were told that they succeeded.`,
          action: `Start the other servers first, including ${nameOf(facts, server)}. When they have a leader, replace the data of ${nameOf(facts, outcome.leader)} before you start it.`,
        },
      ]
    },
  },
  {
    id: "acknowledged-endangered",
    severity: "error",
    property: "LeaderComplete",
    remedy: "replace",
    check: (facts) => {
      const endangered = usedReleases(facts).flatMap((release) => facts.outcomes?.[release].endangered ?? [])[0]
      if (repairsItself(facts) && toStartFirst(facts).length > 0) return endangeredByNew(facts)
      if (endangered === undefined) return repairsItself(facts) ? [] : endangeredByEmpty(facts)
      const { leader, after, last } = endangered
      return [
        {
          server: leader,
          zxid: Zxid.format(last),
          what: `${nameOf(facts, leader)} lacks the transactions after ${Zxid.format(after)} up to ${Zxid.format(last)}, which a quorum has, and would still win an election against some of the others`,
          consequence:
            "If the servers with better votes do not start, this server leads, and acknowledged transactions are removed everywhere.",
          action: "Do not start this server before the others have a leader. Then replace its data.",
        },
      ]
    },
  },
  {
    id: "quorum-missing",
    severity: "error",
    property: "Restartable",
    remedy: "replace",
    check: (facts) => {
      const { ensemble, ids, outcomes } = facts
      const isGiven = isQuorumOf(ensemble, (id) => ids.includes(id))
      const used = usedReleases(facts)
      if (facts.servers.some(({ facts: server, source }) => lacksLogFolder(server, source))) return []
      if (repairsItself(facts) && facts.repairs.shortage !== undefined) return waitingForIntact(facts)
      if (!isGiven || outcomes === undefined || used.some((release) => outcomes[release].leader !== undefined))
        return used.includes("zoocheck") && facts.repairs.shortage?.endsByItself === false ? waitingForIntact(facts) : []
      return [
        {
          what: "too few servers would start for a quorum",
          consequence: "The ensemble cannot serve clients.",
          action: "Save the remaining data with `zoocheck audit rescue`, or use a backup. Copy the result to all servers.",
        },
      ]
    },
  },
  {
    id: "repair-needed",
    severity: "note",
    property: "CommittedIsDurable",
    check: (facts) =>
      (usedReleases(facts).includes("zoocheck") ? facts.repairs.underRepair : []).flatMap((server) => {
        const { loss, isRecorded = false } = facts.servers[server]?.facts ?? {}
        // Other rules report the reason for a certain loss.
        if (loss?.kind !== "possible") return []
        const reason = Zxid.equal(loss.last, Zxid.zero) ? "has no data" : "has no valid epoch files"
        return [
          {
            server,
            what: `${nameOf(facts, server)} ${reason}: it is new, restored or under repair, or it has lost files`,
            consequence: `With this version of zoocheck, it counts for no quorum until a leader has repaired it.${isRecorded ? "" : " Apache ZooKeeper and earlier versions vote at once, and can elect a leader that lacks acknowledged transactions."}`,
            action: isRecorded ? "Nothing." : "If it runs one of these, start it only when the other servers have a leader.",
          },
        ]
      }),
  },
  {
    id: "tail-removed",
    severity: "note",
    property: "CommittedIsDurable",
    check: (facts) => {
      const [release] = usedReleases(facts)
      const outcome = release === undefined ? undefined : facts.outcomes?.[release]
      // Other rules report servers with another history. Their transactions may have been committed.
      const wrong = new Set(diverging(facts).map(({ server }) => server))
      const isSure = areAllKnown(facts)
      const removed = (outcome?.removed ?? []).filter(({ server }) => !wrong.has(server) && !isForeign(facts, server))
      return removed.map(({ server, after, last }) => ({
        server,
        zxid: Zxid.format(last),
        what: `only a minority ${isSure ? "" : "of the audited servers certainly "}has the transactions of ${nameOf(facts, server)} after ${Zxid.format(after)} up to ${Zxid.format(last)}`,
        consequence: isSure
          ? "These transactions were never committed. The next leader removes them."
          : "If no other member had them, these transactions were never committed. The next leader removes them.",
        action: isSure ? "Nothing." : askOthers(facts),
      }))
    },
  },
  {
    id: "tail-revived",
    severity: "note",
    property: "CommittedIsDurable",
    check: (facts) => {
      const [release] = usedReleases(facts)
      const revived = release === undefined ? undefined : facts.outcomes?.[release].revived
      if (revived === undefined) return []
      const { server, after, last } = revived
      const isSure = areAllKnown(facts)
      return [
        {
          server,
          zxid: Zxid.format(last),
          what: `${nameOf(facts, server)} would lead, and only a minority ${isSure ? "" : "of the audited servers certainly "}has its transactions after ${Zxid.format(after)} up to ${Zxid.format(last)}`,
          consequence: `The new leader commits these transactions. ${isSure ? "Their clients may have received a connection loss instead of a result." : "They may have been acknowledged before."}`,
          action: "Nothing.",
        },
      ]
    },
  },
  {
    id: "server-uncompared",
    severity: "undecided",
    property: "PrefixAgreement",
    check: (facts) =>
      uncompared(facts).map((server) => ({
        server,
        what: `the files of ${nameOf(facts, server)} have no state in common with those of the other servers`,
        consequence: "If the directory belongs to another ensemble, the next start loses the data of one of the two.",
        action: "Compare the trees with `zoocheck audit diff`, and check that each server has its own volume.",
      })),
  },
  {
    id: "server-behind",
    severity: "note",
    property: "EqualZxidEqualTree",
    check: (facts) => {
      const { common } = facts
      // Other rules report servers with another history.
      const wrong = new Set([...diverging(facts).map(({ server }) => server), ...uncompared(facts)])
      const skippedServers = (common?.skipped ?? []).filter((server) => !wrong.has(server) && !isForeign(facts, server))
      return skippedServers.map((server) => {
        const skipped = facts.servers[server]
        const isAhead = skipped !== undefined && !canRecover(skipped, common?.at ?? Zxid.zero)
        const name = nameOf(facts, server)
        const behindText =
          skipped !== undefined && Zxid.equal(historyOf(skipped).last, Zxid.zero)
            ? "has no transactions"
            : "is so far behind that the other servers have no snapshot that is old enough for a comparison"
        return {
          server,
          what: `${name} ${isAhead ? "has no snapshot that is old enough for a comparison with the other servers" : behindText}`,
          consequence: "The tree of this server was not compared with the others.",
          action: isAhead ? "Nothing." : "Nothing: after the start, the leader sends a snapshot to this server.",
        }
      })
    },
  },
]

/** The advice for servers that have lost files. It depends on their program: only this version of zoocheck repairs them. */
import * as Zxid from "../base/zxid.ts"
import type { Facts } from "./facts.ts"
import { areIdsKnown, areMembersKnown, areQuorum } from "./members.ts"
import type { Shortage } from "./repair.ts"
import { replaceData, serverList } from "./rule.ts"
import { type Release, releases, type ServerFacts } from "./server-facts.ts"

/**
 * The releases that the server may be running, judging by its newest log. Apache ZooKeeper 3.8.0 never writes a create2 into a multi, so if
 * the logs contain such a multi, a later release has written the files.
 */
export const ownReleases = ({ writtenBy, isRecorded, logs: { create2InMulti } }: ServerFacts): readonly Release[] => {
  if (isRecorded) return ["zoocheck"]
  if (writtenBy === "zoocheck") return ["earlier zoocheck"]
  return releases.filter((release) => release.startsWith("Apache") && (release !== "Apache 3.8.0" || create2InMulti === undefined))
}

/** True if the files show the program of their server. The record of the newest log can be lost together with the epoch files. */
const showsProgram = ({ isRecorded, writtenBy, logs, epochs }: ServerFacts): boolean =>
  isRecorded || (logs.segments.length > 0 && (writtenBy === "Apache" || epochs.accepted !== undefined))

/** The releases that the ensemble may be running. A server whose files do not show its program counts as running that of the others. */
export const usedReleases = ({ servers }: Facts): readonly Release[] => {
  const all = servers.map(({ facts }) => facts)
  const telling = all.some(({ isRecorded }) => isRecorded) ? all.filter(showsProgram) : all
  return releases.filter((release) => telling.some((facts) => ownReleases(facts).includes(release)))
}

/** True if the servers run this version of zoocheck, as far as their files show it. */
export const repairsItself = (facts: Facts): boolean => usedReleases(facts).every((release) => release === "zoocheck")

/** True if zoocheck uses none of the files of a server, and replaces all of them with the leader's data. */
export const isReplaced = ({ loss, missingLog }: ServerFacts): boolean => loss?.kind === "certain" && missingLog === undefined

/** The action for a defect that a repair removes, if the server has a loss. `manual` is the action without a repair. */
export const repairOr = ({ loss, isRecorded }: ServerFacts, manual: string): string => {
  if (loss === undefined) return manual
  const repair = "this server with the others: it counts for no quorum until a leader has repaired it."
  if (isRecorded) return `Start ${repair}`
  return `With this version of zoocheck, start ${repair} Apache ZooKeeper and earlier versions need more. ${manual}`
}

/** The action for logs or snapshots that cannot be corrected. */
export const newData = (facts: ServerFacts): string => (isReplaced(facts) ? repairOr(facts, replaceData) : replaceData)

/** The ids of the servers without which the others would begin a new ensemble. Empty if the order of the starts does not matter. */
export const toStartFirst = ({ servers, ids, repairs: { ensemble } }: Facts): readonly number[] => {
  const idsWith = (has: (facts: ServerFacts) => boolean): readonly number[] =>
    servers.flatMap(({ facts }, position) => (has(facts) ? (ids[position] ?? []) : []))
  const possible = idsWith(({ loss }) => loss?.kind === "possible")
  const empty = idsWith(({ loss }) => loss?.kind === "possible" && Zxid.equal(loss.last, Zxid.zero))
  const others = idsWith(({ loss, starts }) => loss?.kind === "certain" || (loss === undefined && starts.zoocheck._tag === "Starts"))
  if (others.length > 0) return areQuorum(ensemble, possible) ? others : []
  return areQuorum(ensemble, empty) ? possible.filter((id) => !empty.includes(id)) : []
}

/** The advice to start the servers, as a clause in lower case. `all` names them. */
export const startAll = (facts: Facts, all = "all servers"): string => {
  const first = toStartFirst(facts)
  return first.length === 0 ? `start ${all}` : `start ${serverList(first)} first, then the others`
}

const are = (ids: readonly number[]): string => `${serverList(ids)} ${ids.length === 1 ? "is" : "are"}`

/** The word for servers that a sentence has already named. */
export const pronoun = (ids: readonly number[]): string => (ids.length === 1 ? "it" : "them")

/** Makes a clause the beginning of a sentence. */
export const capitalized = (text: string): string => `${text.charAt(0).toUpperCase()}${text.slice(1)}`

/** Names the servers that are under repair or missing, as a clause. */
export const shortageText = ({ underRepair, missing }: Shortage): string =>
  `too few servers are intact for a quorum: ${are(underRepair)} under repair${missing.length === 0 ? "" : `, and ${are(missing)} missing`}`

/** Describes the transactions that are lost if the ensemble continues with the audited servers. */
export const lossText = ({ missing, winner, known }: Shortage): string => {
  if (winner === undefined) return `The ensemble has no quorum without ${serverList(missing)}, even if the servers under repair vote.`
  const history = Zxid.equal(winner.zxid, Zxid.zero)
    ? "an empty tree"
    : `the data of server ${winner.leader}, up to ${Zxid.format(winner.zxid)}`
  const later =
    known === undefined
      ? "Later transactions are then lost; the audited files show none, but acknowledged ones can have existed."
      : `The transactions after ${Zxid.format(winner.zxid)} are then lost, at least up to ${Zxid.format(known)}.`
  return `${missing.length === 0 ? "The" : `Without ${serverList(missing)}, the`} ensemble can continue with ${history}. ${later}`
}

/** The steps that end a shortage. */
export const shortageAction = (facts: Facts, { missing, endsByItself, continueOn, readable }: Shortage): string => {
  const mayLackMembers = !areMembersKnown(facts) || !areIdsKnown(facts)
  const first =
    missing.length > 0
      ? [`Start ${serverList(missing)} as well if you can.`]
      : mayLackMembers
        ? ["If the ensemble has other members, audit their data as well."]
        : []
  const [target] = continueOn
  if (target === undefined && !endsByItself)
    return [...first, "Otherwise save the data with `zoocheck audit rescue`, and restore it on a new ensemble."].join(" ")
  const start = missing.length === 0 ? startAll(facts) : startAll(facts, "the others")
  const command = `run \`zkServer.sh continue zoo.cfg\` on ${serverList(continueOn)}`
  const steps = endsByItself
    ? `${start}: they continue without a command.`
    : readable === undefined
      ? `${start}, and ${command}.`
      : `first try to save the transactions up to ${Zxid.format(readable)} with \`zoocheck audit rescue\`, and restore its snapshot and logs on server ${target}. Then ${start}, and ${command} if ${continueOn.length === 1 ? "it waits" : "they wait"}.`
  const condition = missing.length > 0 ? `To continue without ${pronoun(missing)},` : "Otherwise"
  return first.length === 0 ? capitalized(steps) : `${first.join("")} ${condition} ${steps}`
}

/** Asks the questions of an operator during the faults of a run with the condition `administration`, and compares the answers with the facts. */
import { setTimeout as sleep } from "node:timers/promises"
import { ask } from "../../../../src/audit/live/clients/status.ts"
import type { Random } from "../../../../src/base/random.ts"
import type { LoadReport } from "../../../../src/server/administration/load-report.ts"
import type { SimulatedEnsemble, SimulatedMember } from "../ensemble.ts"
import type { FileTree } from "../system/file-tree.ts"
import type { World } from "../system/world.ts"
import { seconds } from "../troubles.ts"
import type { Voters } from "../voters.ts"
import type { Durability } from "./durability.ts"
import { hasLogged } from "./log.ts"
import type { Violation } from "./properties.ts"
import { violation } from "../../../engine/violation.ts"

export type OperatorAnswersOptions = {
  readonly random: Random
  readonly tree: FileTree
  readonly durability: Durability
  readonly voters: Voters
  readonly isUnderRepair: (id: number) => boolean
  /** True if no fault can have had an effect since this time. */
  readonly isCalmSince: (atMs: number) => boolean
}

/** The time within which a server without faults reports a disk that fills, in ms. */
const warnsWithinMs = 10_000

const reportOf = async ({ clientPort }: SimulatedMember): Promise<LoadReport | undefined> => {
  const answer = await ask(clientPort, "load")
  return answer.endsWith("}\n") ? (JSON.parse(answer) as LoadReport) : undefined
}

/** Creates the check. */
export const operatorAnswers = (world: World, { random, tree, durability, voters, isUnderRepair, isCalmSince }: OperatorAnswersOptions) => {
  const wrong: Violation[] = []
  /** The newest write whose client has received the answer. */
  let acknowledged = 0
  const filled = new Set<number>()

  const askOkToStop = async ({ members }: SimulatedEnsemble, member: SimulatedMember): Promise<void> => {
    const [askedAtMs, written] = [world.now(), acknowledged]
    const isAway = ({ id, process }: SimulatedMember): boolean => !process.isRunning() || isUnderRepair(id)
    const away = members.filter(isAway)
    const answer = (await ask(member.clientPort, "okts")).trim()
    const ids = voters.since(askedAtMs)
    // The limits of a run can refuse the connection.
    if (ids === undefined || answer === "") return
    const others = members.filter((one) => one !== member && ids.includes(one.id))
    const wasAway = (one: SimulatedMember): boolean => away.includes(one) && isAway(one) && one.process.startedAtMs() <= askedAtMs
    const hasWrite = ({ folder }: SimulatedMember): boolean =>
      written === 0 || durability.holds(folder, written) || durability.heldBeforeLoss(folder, written)
    const fit = others.filter((one) => !wasAway(one) && hasWrite(one))
    const begin = `server ${member.id} answers the question of ${seconds(askedAtMs)} with "${answer}"`
    // A server that stays outside promises only that the ensemble is no worse off without it.
    const isOutside = /is no part$|has never reached another voter$/.test(answer)
    if (answer.includes("has no data") && written > 0 && durability.holds(member.folder, written))
      wrong.push(violation("OkToStopIsTrue", `${begin}, but it has the last acknowledged write`, { servers: [member.id] }))
    if (answer.startsWith("yes") && !isOutside && 2 * fit.length <= ids.length)
      wrong.push(
        violation(
          "OkToStopIsTrue",
          `${begin}, but only ${fit.length} other voters have been running and intact since, and have all acknowledged writes`,
          { servers: [member.id] },
        ),
      )
    if (!answer.startsWith("yes") && 2 * others.length > ids.length && written > 0 && isCalmSince(askedAtMs))
      wrong.push(violation("OkToStopIsTrue", `${begin}, although there is no fault`, { servers: [member.id] }))
  }

  /** Sessions and paths divide the same requests. Only paths also get the bytes and the time of events. */
  const askLoad = async (member: SimulatedMember): Promise<void> => {
    const report = await reportOf(member)
    if (report === undefined) return
    const { sessions, paths, duration_ms: duration } = report
    const sum = (lines: LoadReport["paths"], measure: "requests" | "bytes" | "ms"): number =>
      lines.reduce((all, one) => all + one[measure], 0)
    const isRight =
      sum(sessions, "requests") === sum(paths, "requests") &&
      sum(sessions, "bytes") <= sum(paths, "bytes") &&
      sum(paths, "ms") <= duration + 1 &&
      [...sessions, ...paths].every(({ bytes, ms }) => bytes >= 0 && ms >= 0)
    if (!isRight)
      wrong.push(
        violation("ReportsSucceed", `server ${member.id} answers /load with wrong sums: ${JSON.stringify(report)}`, {
          servers: [member.id],
        }),
      )
  }

  /** Lets a disk report little space for a while. */
  const fill = async (ensemble: SimulatedEnsemble, member: SimulatedMember): Promise<void> => {
    const { id, machine } = member
    const [disk, fromMs] = [tree.diskOf(machine.host), world.now()]
    if (filled.has(id)) return
    filled.add(id)
    disk.isNearlyFull = true
    // The second measurement begins after this moment, and lasts longer than the pause between two looks at the disk.
    const reports = [await reportOf(member), await reportOf(member)]
    if (reports[0] !== undefined && (reports[1]?.free_bytes ?? 0) > 2 ** 30)
      wrong.push(
        violation(
          "FullDiskIsAnnounced",
          `server ${id} does not warn of the disk that fills since ${seconds(fromMs)}, and still reports its former space`,
          { servers: [id] },
        ),
      )
    await sleep(warnsWithinMs)
    const isWarned = hasLogged(ensemble, member, "diskFills", { sinceMs: fromMs })
    if (!isWarned && isCalmSince(fromMs))
      wrong.push(
        violation("FullDiskIsAnnounced", `server ${id} does not warn of the disk that fills since ${seconds(fromMs)}`, { servers: [id] }),
      )
    disk.isNearlyFull = false
  }

  return {
    wrong,
    acknowledged: (zxid: number): void => void (acknowledged = Math.max(acknowledged, zxid)),
    ask: (ensemble: SimulatedEnsemble, member: SimulatedMember): Promise<void> => {
      if (random.chance(0.05)) return fill(ensemble, member)
      return random.chance(0.3) ? askLoad(member) : askOkToStop(ensemble, member)
    },
  }
}

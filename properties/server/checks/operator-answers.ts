/** Asks the questions of an operator during the faults of a run with the condition `administration`, and compares the answers with the facts. */
import { ask } from "../../../src/audit/live/clients/status.ts"
import type { SimulatedEnsemble, SimulatedMember } from "../ensemble.ts"
import type { World } from "../system/world.ts"
import { seconds } from "../troubles.ts"
import type { Durability } from "./durability.ts"

export type OperatorAnswersOptions = {
  readonly durability: Durability
  /** The number of voters; undefined if they change during the run. */
  readonly participants: number | undefined
  /** True if no fault can have had an effect since this time. */
  readonly isCalmSince: (atMs: number) => boolean
}

/** Creates the check. */
export const operatorAnswers = (world: World, { durability, participants, isCalmSince }: OperatorAnswersOptions) => {
  const wrong: string[] = []
  /** The newest write whose client has received the answer. */
  let acknowledged = 0

  const askOkToStop = async ({ members }: SimulatedEnsemble, member: SimulatedMember): Promise<void> => {
    const [askedAtMs, written] = [world.now(), acknowledged]
    const down = members.filter(({ process }) => !process.isRunning())
    const answer = (await ask(member.clientPort, "okts")).trim()
    // The limits of a run can refuse the connection.
    if (participants === undefined || answer === "") return
    const others = members.slice(0, participants).filter((one) => one !== member)
    const wasAway = (one: SimulatedMember): boolean => down.includes(one) && one.process.startedAtMs() <= askedAtMs
    const hasWrite = ({ folder }: SimulatedMember): boolean =>
      written === 0 || durability.holds(folder, written) || durability.heldBeforeLoss(folder, written)
    const fit = others.filter((one) => !wasAway(one) && hasWrite(one))
    const begin = `server ${member.id} answers the question of ${seconds(askedAtMs)} with "${answer}"`
    if (answer.startsWith("yes") && 2 * fit.length <= participants)
      wrong.push(`${begin}, but only ${fit.length} other voters have run since, and have all acknowledged writes`)
    if (!answer.startsWith("yes") && 2 * others.length > participants && written > 0 && isCalmSince(askedAtMs))
      wrong.push(`${begin}, although there is no fault`)
  }

  return {
    wrong,
    acknowledged: (zxid: number): void => void (acknowledged = Math.max(acknowledged, zxid)),
    ask: askOkToStop,
  }
}

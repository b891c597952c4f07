/** The end of an ensemble's history when data is given up, and the beginning of the next one. Only properties read these facts. */
import type { ExemptionName } from "../../engine/exemptions.ts"
import { limitOfRepair } from "../machine/loss.ts"
import { readerOf } from "../machine/running.ts"
import type { Ghosts } from "../machine/world.ts"
import { historyOf } from "../zab/world/world.ts"
import { haveAllHeartbeats, isIntact, isQuorumIn, isSettled, learnersOf, workingLeader } from "./predicates.ts"
import { backup } from "../machine/replacements.ts"
import { ghostsOf, type Moment, positionsOf, serverAt, surroundingsOf, surroundingsPlace, type World } from "./world.ts"

/** True if a server has a role after it has stopped waiting, because a membership change has left the intact servers without a quorum. */
const hasGivenUpInChange = (world: World): boolean =>
  positionsOf(world.stage).some((at) => {
    const { peer, disk } = serverAt(world, at)
    if (peer?.repair?._tag !== "Unproven" || peer.repair.atLeast === undefined || peer.zab.role === "LOOKING") return false
    const intact = positionsOf(world.stage).filter((other) => isIntact(world, other))
    return !isQuorumIn(world.stage.configurations.membersAfter(historyOf(disk)), intact)
  })

/** The known limit by which a step ends the history. */
const lossIn = ({ event, after, taken }: Moment): ExemptionName | undefined => {
  const { stage, parts } = after
  if (event._tag === "Replace" && event.other === backup) return "BackupRestored"
  if (event._tag === "Continue" && taken.some(({ outputs }) => outputs.length > 0)) return "DataGivenUp"
  if (ghostsOf(after).committed.length === 0 && taken.some(({ outputs }) => outputs.some(({ _tag }) => _tag === "StartAnew")))
    return "FirstWritesSeemBackup"
  if (stage.constants.spares !== undefined && hasGivenUpInChange(after)) return "DataGivenUp"
  const limit =
    stage.losses === undefined || taken.length === 0 ? undefined : limitOfRepair(readerOf(parts), stage, !haveAllHeartbeats(after))
  // After a commit, some voter has an epoch, and only Apache's servers repeat their first votes.
  return limit === "EmptiedSeemsNew" && ghostsOf(after).committed.length > 0 && haveAllHeartbeats(after) ? undefined : limit
}

/** The history with which an ensemble begins again; undefined until all servers are intact, and serve with one leader. */
const nextHistory = (world: World): Ghosts | undefined => {
  if (!isSettled(world) || positionsOf(world.stage).some((at) => serverAt(world, at).loss !== undefined)) return undefined
  const leader = workingLeader(world)!
  if (learnersOf(world, leader).length < world.stage.count - 1) return undefined
  const { tree, disk } = serverAt(world, leader)
  const history = tree.filter(({ zxid }) => zxid.epoch < disk.current)
  return { initial: [{ epoch: disk.current, leader: leader + 1, history }], committed: tree }
}

/** Notes in the state after a step that the history has ended, or that the next one begins. */
export const withHistory = (moment: Moment): Moment => {
  const { event, after } = moment
  const { stage } = after
  const surroundings = surroundingsOf(after)
  const noted = (givenUp: ExemptionName | undefined, parts = after.parts): Moment => ({
    ...moment,
    after: { stage, parts: parts.with(surroundingsPlace(stage), { ...surroundings, givenUp }) },
  })
  if (surroundings.givenUp === undefined) {
    const loss = lossIn(moment)
    return loss === undefined ? moment : noted(loss)
  }
  const next = event._tag === "Tick" && !event.isLate ? nextHistory(after) : undefined
  return next === undefined ? moment : noted(undefined, after.parts.with(stage.layout.ghosts, next))
}

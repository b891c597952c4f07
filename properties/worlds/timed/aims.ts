/** The steps at which a fault can begin. A failover takes a few milliseconds, so a fault at a random time would rarely fall into it. */
import { handsOver } from "../../../src/protocol/extensions/handover/state.ts"
import { isUnderRepair } from "../../../src/protocol/extensions/repair/state.ts"
import type { Output, Step } from "../../../src/protocol/server/state.ts"
import type { Action } from "../../../src/protocol/zookeeper/peer/state.ts"

const named =
  (...actions: readonly Action[]) =>
  ({ action }: Step): boolean =>
    actions.includes(action)

const putsOut =
  (...tags: readonly Output["_tag"][]) =>
  ({ outputs }: Step): boolean =>
    outputs.some(({ _tag }) => tags.includes(_tag))

export const aims = {
  "a new role": putsOut("AcceptLearners", "Connect"),
  "a promise": named("HearLeaderInfo", "WriteAcceptedEpoch"),
  NEWLEADER: named("HearNewLeader", "WriteCurrentEpoch"),
  "a truncation": named("HearTrunc", "Truncate"),
  "a snapshot": named("HearSnap", "InstallSnapshot"),
  "an established epoch": putsOut("Established"),
  "a proposal": named("HearProposal", "AppendTxn"),
  "the end of a role": putsOut("RoleEnds"),
  "a handover": ({ before, state }: Step) =>
    before?.stop !== state.stop || handsOver(before) !== handsOver(state) || before.end.successor !== state.end.successor,
  "a repair": ({ before, state }: Step) =>
    isUnderRepair(state.repair) && (!isUnderRepair(before?.repair) || before.repair.clearing !== state.repair.clearing),
  "a change of members": putsOut("MembersChanged"),
} as const satisfies Readonly<Record<string, (step: Step) => boolean>>

export type Aim = keyof typeof aims

export const aimNames = Object.keys(aims) as readonly Aim[]

/** The features of the default server, and the actions of their extensions, as the steps of the state machine show them. */
import { usesVotes } from "../../../../src/protocol/extensions/heartbeats/electing.ts"
import { extensionOf, noId } from "../../../../src/protocol/extensions/messages.ts"
import { isUnderRepair } from "../../../../src/protocol/extensions/repair/state.ts"
import type { Output, State, Step } from "../../../../src/protocol/server/state.ts"
import type { Packet } from "../../../../src/protocol/zookeeper/zab/packet.ts"
import type { Output as ZabOutput } from "../../../../src/protocol/zookeeper/zab/state.ts"

type Shows = (step: Step) => boolean

const emits =
  (tag: Output["_tag"]): Shows =>
  ({ outputs }) =>
    outputs.some(({ _tag }) => _tag === tag)

const hasZab = ({ outputs }: Step, is: (output: ZabOutput) => boolean): boolean =>
  outputs.some((output) => output._tag === "Zab" && is(output.output))

const sends = (step: Step, is: (packet: Packet) => boolean): boolean =>
  hasZab(step, (output) => output._tag === "Send" && is(output.packet))

const pings =
  (kind: string, role: string): Shows =>
  (step) =>
    step.state.zab.role === role && sends(step, (packet) => packet._tag === "PING" && extensionOf(packet.zxid)?._tag === kind)

const received = ({ input }: Step): Packet | undefined => (input?._tag === "Received" ? input.packet : undefined)

const repairOf = (state: State | undefined) => (isUnderRepair(state?.repair) ? state.repair : undefined)

const returns = ({ before, input, state }: Step): boolean =>
  input?._tag === "LossCleared" && repairOf(before) !== undefined && state.repair === undefined

const takesId = ({ before, state }: Step): boolean => before?.identity?.id === noId && state.identity?.id !== noId

/** A role that an election has given. A successor needs none. */
const elects =
  (role: string, byVotes: boolean, fills = false): Shows =>
  ({ before, state }) =>
    before?.zab.role === "LOOKING" &&
    state.zab.role === role &&
    !state.isAppointed &&
    (repairOf(state)?.fills === true) === fills &&
    usesVotes(state) === byVotes

const givesUp: Shows = ({ before, outputs }) =>
  before?.zab.phase !== "BROADCAST" && outputs.some((output) => output._tag === "RoleEnds" && output.reason === "Leaderless")

const actions = {
  election: {
    LeadByChoice: elects("LEADING", false),
    FollowChoice: elects("FOLLOWING", false),
    FillByChoice: elects("FOLLOWING", false, true),
    GiveUpRole: givesUp,
  },
  "ZooKeeper's election": {
    LeadByVotes: elects("LEADING", true),
    FollowVotes: elects("FOLLOWING", true),
    FillByVotes: elects("FOLLOWING", true, true),
  },
  repair: {
    BeginRepair: ({ before, state }) => before !== undefined && repairOf(before) === undefined && repairOf(state) !== undefined,
    WithholdAck: ({ before, state }) => (repairOf(state)?.withheld.length ?? 0) > (repairOf(before)?.withheld.length ?? 0),
    RequestFresh: (step) => repairOf(step.state) !== undefined && emits("RequestTransaction")(step),
    Return: (step) => returns(step) && repairOf(step.before)?.fills !== true,
    ReturnAsFiller: (step) => returns(step) && repairOf(step.before)?.fills === true,
    StopWaiting: ({ before, state }) => repairOf(before) !== undefined && state.repair?._tag === "Unproven",
    RefuseLostFollower: (step) => received(step)?._tag === "FOLLOWERINFO" && hasZab(step, ({ _tag }) => _tag === "Close"),
  },
  identity: {
    Draw: (step) => takesId(step) && step.state.identity?.id === step.state.identity?.newId,
    Adopt: (step) => takesId(step) && step.state.zab.role === "LEADING" && step.state.identity?.id !== step.state.identity?.newId,
    Tell: pings("EnsembleId", "LEADING"),
    Learn: (step) => takesId(step) && step.state.zab.role === "FOLLOWING",
    RefuseForeign: ({ input, state }) => input?._tag === "Notified" && state.identity?.refused[input.notification.from] !== undefined,
    RecognizeCopy: ({ before, state }) => before?.identity?.isUnrecorded === true && repairOf(state) !== undefined,
    StartAnew: emits("StartAnew"),
  },
  bootstrap: { AskStandalone: emits("AskStandalone"), AwaitStandalone: emits("AwaitStandalone") },
  "early commit": {
    Announce: pings("Notice", "LEADING"),
    CommitEarly: ({ before, state: { earlyCommit } }) =>
      earlyCommit?.shown.epoch !== 0 && earlyCommit !== undefined && earlyCommit.shown !== before?.earlyCommit?.shown,
    RefuseUnproven: (step) =>
      received(step)?._tag === "ACKEPOCH" &&
      (step.state.earlyCommit?.unproven?.length ?? 0) > 0 &&
      hasZab(step, ({ _tag }) => _tag === "Close"),
    CommitNoticed: (step) => received(step)?._tag === "ACKEPOCH" && hasZab(step, ({ _tag }) => _tag === "Deliver"),
  },
  leases: { Echo: pings("Confirmation", "FOLLOWING"), ConfirmLead: emits("LeadConfirmed") },
  holds: {
    TruncateAcrossEpochs: (step) => {
      const report = received(step)
      // ZooKeeper's leader truncates only to a transaction of the learner's last epoch, or to its own last one.
      return (
        report?._tag === "ACKEPOCH" &&
        sends(
          step,
          (packet) =>
            packet._tag === "TRUNC" && packet.zxid.epoch < report.lastZxid.epoch && step.state.zab.processed.epoch > report.lastZxid.epoch,
        )
      )
    },
  },
  "late learners": {
    SendTree: (step) => sends(step, (packet) => packet._tag === "PROPOSAL" && packet.isRepeated === true),
  },
  "membership change": {
    ChangeMembers: ({ before, state }) => before !== undefined && state.members?.inTree?.version !== before.members?.inTree?.version,
  },
} as const satisfies Readonly<Record<string, Readonly<Record<string, Shows>>>>

export type Feature = keyof typeof actions | "timing commands"

const all = Object.values(actions).flatMap((own) => Object.entries<Shows>(own))

const commands = ["endRole", "newRound", "nominate", "appoint", "nameSuccessor"]

/** The actions above, and the commands of the timing extensions. */
export const actionNames = [...all.map(([name]) => name), ...commands]

export const actionsOf = (feature: Feature): readonly string[] => (feature === "timing commands" ? commands : Object.keys(actions[feature]))

export const actionsIn = (step: Step): readonly string[] => all.flatMap(([name, shows]) => (shows(step) ? [name] : []))

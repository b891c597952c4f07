/**
 * Runs another implementation of Zab, or of its learner, in the simulated ensemble. The state of the simulated server is the observed one, and
 * has the state of the implementation beside it.
 */
import type { FollowerRecovered, ZabPartInput, ZabPartOutput } from "../../../../src/protocol/subject.ts"
import { isVoter } from "../../../../src/base/ensemble.ts"
import { learnerVersion } from "../../../../src/protocol/zookeeper/zab/packet.ts"
import type { State } from "../../../../src/protocol/zookeeper/zab/state.ts"
import { arrayOf } from "../../../../src/protocol/zookeeper/zab/txn-list.ts"
import type { Tested } from "../../../engine/replay.ts"
import type { CheckedPart } from "../../../engine/subject/checked-part.ts"
import { type OpenSubject, subjectIn } from "../../../engine/subject/subject.ts"
import { isZabMutantName, zabMutantNamed, type ZabMutantName } from "../mutants/zab.ts"
import { UsageError } from "../../../engine/options.ts"
import type { Input, Machine, StepResult } from "../world/machine.ts"
import { protocol, type Rules } from "../world/world.ts"
import { observed } from "./observed.ts"

/**
 * A simulated server. `own` is the state of the implementation, which only the implementation reads; undefined before its start. `isClosed` is true
 * after it has refused a TRUNC, and thereby closed the connection to its leader.
 */
type Hosted = State & { readonly own?: unknown; readonly isClosed?: true }

/** The content of the disk. A server without a role has applied its complete log, so its state has the same content. */
const recoveredFrom = ({ acceptedEpoch, currentEpoch, processed, base, window, barred }: State): FollowerRecovered => ({
  acceptedEpoch,
  currentEpoch,
  lastZxid: processed,
  base,
  window: arrayOf(window),
  barred,
})

/** Takes a step, or the first two calls: `own` is undefined before the start. */
const stepped = (part: CheckedPart, state: Hosted, own: unknown, recovered: object, input: ZabPartInput): StepResult => {
  const { settings, isClosed = false } = state
  // The simulated leader has sent these packets before it notices the end of the connection.
  if (isClosed && input._tag === "Received") return { state, outputs: [], action: "Ignore" }
  const begun = own === undefined ? part.start<unknown, ZabPartOutput>(settings, recovered) : { state: own, outputs: [] }
  const next = part.step<unknown, ZabPartOutput>(settings, begun.state, input)
  const outputs = begun.outputs.length === 0 ? next.outputs : [...begun.outputs, ...next.outputs]
  const { state: seen, action } = observed(state, input, outputs)
  const after: Hosted = { ...seen, own: next.state }
  if (action === "RefuseTrunc") return { state: { ...after, isClosed: true } as Hosted, outputs, action }
  if (!isClosed || seen.role === "FOLLOWING") return { state: after, outputs, action }
  const { isClosed: _, ...open } = after
  return { state: open, outputs, action }
}

/** False for the inputs that only server processes have. */
const isOfParts = (input: Input): input is ZabPartInput => input._tag !== "WindowExtended" && input._tag !== "TruncationImpossible"

/** Runs an implementation of Zab in all roles. */
const hostedZab =
  (part: CheckedPart): Machine =>
  (state: Hosted, input) => {
    if (!isOfParts(input)) return { state, outputs: [], action: "Ignore" }
    const { barred: _, ...recovered } = recoveredFrom(state)
    return stepped(part, state, state.own, recovered, input)
  }

/** The same input, with the protocol version of zoocheck's learners. The leader would protect others from faults that the checks must find. */
const fromOurLearner = (input: Input): Input =>
  input._tag === "Received" && "protocolVersion" in input.packet
    ? { ...input, packet: { ...input.packet, protocolVersion: learnerVersion } }
    : input

/**
 * Runs an implementation of the learner while a server follows a leader. `ours` takes all other steps, and those of observers if the
 * implementation does not support them. Each time that the server follows a leader, the implementation starts again with the content of the
 * disk.
 */
const hostedFollower =
  (part: CheckedPart, ours: Machine): Machine =>
  (state: Hosted, input) => {
    const { ensemble, self } = state.settings
    if (!part.declared.supportsObservers && !isVoter(ensemble, self)) return ours(state, input)
    if (input._tag === "Follow" && state.role === "LOOKING") return stepped(part, state, undefined, recoveredFrom(state), input)
    if (state.role !== "FOLLOWING" || !isOfParts(input)) return ours(state, fromOurLearner(input))
    const { own, isClosed: _, ...following } = state
    return input._tag === "LeaveLeader" ? ours(following, input) : stepped(part, state, own, {}, input)
  }

/** The values that no check can see. */
export const hidden = "the recent commits in NoGaps, because the implementation does not show them"

/** The rules of servers that run a subject: its Zab, or only its learner. @throws UsageError unless it provides exactly one of them */
const rulesWith = ({ file, parts }: OpenSubject): Rules => {
  const { zab, follower } = parts
  if (zab !== undefined && follower !== undefined)
    throw new UsageError(`${file} provides both zab and follower, but a server runs only one of them; give each part a file of its own`)
  if (zab !== undefined)
    return { ...protocol, around: () => hostedZab(zab), subject: { file, declared: zab.declared, playsAllRoles: true } }
  if (follower !== undefined) {
    const { declared } = follower
    return { ...protocol, around: (ours) => hostedFollower(follower, ours), subject: { file, declared, playsAllRoles: false } }
  }
  throw new UsageError(`${file} provides neither the part zab nor follower, but only ${Object.keys(parts).join(", ")}`)
}

/** The mutants in the value of `--mutant`, which can combine several names by plus signs. */
export const mutantsIn = (names: string | undefined): readonly ZabMutantName[] =>
  (names?.split("+") ?? []).map((name) => {
    if (!isZabMutantName(name)) throw new RangeError(`there is no mutant ${name}`)
    return name
  })

/** The rules of the tested servers. An implementation must be open in this thread. */
export const rulesFor = ({ mutant, subject }: Tested): Rules =>
  subject === undefined
    ? mutantsIn(mutant).reduce((rules, name) => zabMutantNamed(name).decorate(rules), protocol)
    : rulesWith(subjectIn(subject))

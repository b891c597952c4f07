/** The mutants of the extension *early commit*. Module EarlyCommitMutants has most of them, too, and leases.ts those of the service. */
import * as Zxid from "../../../../src/base/zxid.ts"
import { type EarlyCommit, earlyCommitOf } from "../../../../src/protocol/extensions/early-commit/early-commit.ts"
import { extendedPing, noticeIn } from "../../../../src/protocol/extensions/messages.ts"
import type { Input, Server, State } from "../../../../src/protocol/server/state.ts"
import { sendPacket } from "../../../../src/protocol/zookeeper/peer/state.ts"

type Step = Server["step"]

const isNotice = (input: Input): boolean => input._tag === "Received" && noticeIn(input.packet) !== undefined

/** Lets a follower read each notice with a wrong view of its state. */
const misreadsState =
  (wrong: (state: State) => State) =>
  (step: Step): Step =>
  (state, input) => {
    if (!isNotice(input)) return step(state, input)
    const result = step(wrong(state), input)
    return { ...result, state: { ...state, earlyCommit: result.state.earlyCommit } }
  }

/** Lets a leader read each ACKEPOCH with a wrong view of its notices. */
const misreadsReport =
  (wrong: (state: State, from: number, reported: Zxid.Zxid) => Partial<EarlyCommit>) =>
  (step: Step): Step =>
  (state, input) => {
    if (input._tag !== "Received" || input.packet._tag !== "ACKEPOCH" || state.zab.role !== "LEADING") return step(state, input)
    const result = step({ ...state, earlyCommit: { ...earlyCommitOf(state), ...wrong(state, input.from, input.packet.lastZxid) } }, input)
    return { ...result, state: { ...result.state, earlyCommit: result.state.earlyCommit && state.earlyCommit } }
  }

export const earlyCommitMutants: Readonly<Record<string, { readonly description: string; readonly around: (step: Step) => Step }>> = {
  CommitsWithoutNotice: {
    description: "a follower commits each proposal that it has logged, without its leader's notice",
    around: (step) => (state, input) =>
      input._tag === "Logged" && state.zab.role === "FOLLOWING"
        ? step({ ...state, earlyCommit: { ...earlyCommitOf(state), notice: state.zab.heard } }, input)
        : step(state, input),
  },
  CommitsBeforeFlush: {
    description: "a follower takes a notice for a commit, although its own log lacks the transaction",
    around: misreadsState((state) => ({ ...state, zab: { ...state.zab, lastLogged: state.zab.heard } })),
  },
  NoticeWithoutQuorum: {
    description: "a leader also sends notices to followers with which it is no quorum",
    around: (step) => (state, input) => {
      const result = step(state, input)
      const { settings, learners, lastLogged } = state.zab
      if (input._tag !== "NoticeRequested" || result.outputs.length > 0 || state.rolePhase._tag !== "Active") return result
      const serving = settings.ensemble.members.filter((_, at) => learners[at]?.progress === "SERVING")
      return { ...result, outputs: serving.map(({ id }) => sendPacket(id, extendedPing("Notice", lastLogged.counter))) }
    },
  },
  TruncatesEarlyCommit: {
    description: "a leader synchronizes a returning follower at once, and so truncates its early commits",
    around: (step) => (state, input) =>
      step({ ...state, earlyCommit: state.earlyCommit && { ...state.earlyCommit, announced: {} } }, input),
  },
  NeedsWholeNotice: {
    description: "a leader commits nothing for a returning follower that has logged only a part of the announced proposals",
    around: misreadsReport((state, from, reported) =>
      Zxid.compare(reported, earlyCommitOf(state).announced[from] ?? Zxid.zero) < 0 ? { announced: {} } : {},
    ),
  },
  CommitsUnannounced: {
    description: "a leader commits what it and a returning follower have logged, also without a notice",
    around: misreadsReport(({ zab }, from) => ({ announced: { [from]: zab.lastLogged } })),
  },
  LostReportCounts: {
    description: "a leader commits the announced proposals that a follower under repair reports",
    around: misreadsReport(() => ({ unproven: [] })),
  },
  LostCommitsEarly: {
    description: "a follower under repair counts its own log for an early commit",
    around: misreadsState((state) => ({ ...state, repair: undefined })),
  },
}

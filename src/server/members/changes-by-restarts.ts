/** Warns of a membership change by restarts that a dead member keeps from ending. */
import type { ServerId } from "../../base/ensemble.ts"
import type { Clock } from "../../platform/clock.ts"
import { unchangedVoters } from "../../protocol/extensions/identity/former-voters.ts"
import { peerOf } from "../../protocol/extensions/peers.ts"
import { serversText } from "../../protocol/extensions/repair/texts.ts"
import { viewOf } from "../../protocol/server/facts.ts"
import type { State, Step } from "../../protocol/server/state.ts"
import { servesInRole } from "../../protocol/zookeeper/peer/roles.ts"
import type { Log } from "../log/log.ts"

type Voters = readonly ServerId[]

/** The time after which an absent member no longer looks like one that restarts, in ms. */
const deadAfterMs = 30_000

const repeatMs = 600_000

/** The absent voters for which the record of the former voters stays. */
const absentVoters = (state: State): Voters =>
  state.identity?.former === undefined || !servesInRole(state)
    ? []
    : unchangedVoters(viewOf(state), state.identity).filter(
        (id) => id !== state.election.settings.self && peerOf(state.peers, id).connection !== "open",
      )

const unfinishedText = ({ identity }: State, absent: Voters): string => {
  const [servers, record] = [serversText(absent), ["voters-before", ...(identity?.former ?? [])].join("-")]
  return `a membership change is unfinished, because the lines of ${servers} may differ from the leader's; while the file ${record} stays, one more lost disk can stop the ensemble; start ${servers} with the new lines, or remove ${absent.length === 1 ? "it" : "them"} from them`
}

export type ChangeWarnings = {
  /** Must be called after every step. Logs each warning, and repeats it while it holds. */
  readonly step: (step: Step) => void
  readonly texts: () => readonly string[]
}

/** Creates the warnings of one server. */
export const changeWarningsOf = (clock: Clock, log: Log): ChangeWarnings => {
  let absentSinceMs = new Map<ServerId, number>()
  /** The present warnings, with the time at which each was last logged. */
  let loggedAtMs = new Map<string, number>()
  return {
    step: ({ input, state }) => {
      if (input !== undefined && input._tag !== "HalfTick") return
      const nowMs = clock.now()
      absentSinceMs = new Map(absentVoters(state).map((id) => [id, absentSinceMs.get(id) ?? nowMs]))
      const dead = [...absentSinceMs].flatMap(([id, sinceMs]) => (nowMs - sinceMs >= deadAfterMs ? id : []))
      const texts = dead.length === 0 ? [] : [unfinishedText(state, dead)]
      loggedAtMs = new Map(texts.map((text) => [text, loggedAtMs.get(text) ?? Number.NEGATIVE_INFINITY]))
      for (const [text, atMs] of loggedAtMs) {
        if (nowMs - atMs < repeatMs) continue
        loggedAtMs.set(text, nowMs)
        log("WARN", text)
      }
    },
    texts: () => [...loggedAtMs.keys()],
  }
}

/** The effects of events on default servers. */
import { whole } from "../../../engine/explorer/cached.ts"
import type { Draft } from "../../../engine/explorer/drafts.ts"
import { contentOf } from "../../../engine/explorer/parts.ts"
import { type Event, positionsOf } from "../events.ts"
import { applyFault, replaceFiles, takeTurn } from "../step.ts"
import { reset } from "./port.ts"
import { DefaultTurn, sentBy } from "./turn.ts"
import { type Allowance, type Commanded, fileFaults, files, hasHeartbeats, type Rest, type Stage } from "./world.ts"

const spend = (draft: Draft, { layout }: Stage, tag: keyof Allowance): void => {
  const rest: Rest = draft.read(layout.rest, whole)
  const { Replace = 0, Command = 0, Confirm = 0, Reconfigure = 0, Beat = 0 } = rest.spent ?? {}
  const spent = { Replace, Command, Confirm, Reconfigure, Beat }
  const after: Rest = { ...rest, spent: { ...spent, [tag]: spent[tag] + 1 } }
  draft.write(layout.rest, after)
}

/** Ends the connections of the election port that a fault hits. */
const resetLinks = (draft: Draft, stage: Stage, { _tag, server, other }: Event): void => {
  if (!hasHeartbeats(stage) || _tag === "Heal") return
  if (_tag === "Cut") reset(draft, stage, server, other)
  for (const at of _tag === "Cut" ? [other] : positionsOf(stage)) if (at !== server) reset(draft, stage, at, server)
}

/** Applies an event that is possible. Returns the name of its action, and those of the extensions' actions in it, joined by `+`. */
export const applyEvent = (stage: Stage, event: Event, draft: Draft): string => {
  const { _tag, server: at, other } = event
  if (_tag === "Replace" || _tag === "StartAnew") {
    const { of } = fileFaults[_tag === "Replace" ? other : files.gone]!
    replaceFiles(draft, stage, at, (server) => ({ ...of(server), inFiles: server.inFiles }), sentBy)
    resetLinks(draft, stage, event)
    if (_tag === "Replace") spend(draft, stage, _tag)
    return _tag
  }
  if (applyFault(stage, event, draft, stage.constants.keepsUnread)) {
    resetLinks(draft, stage, event)
    return _tag
  }
  const turn = new DefaultTurn(stage, draft, at)
  const before = turn.server.peer
  switch (_tag) {
    case "Command": {
      const { name, give } = stage.commands[other]!
      const input: Commanded = { _tag, give }
      turn.feed(input as never)
      // A command without an effect would only double the states.
      if (contentOf(turn.server.peer) === contentOf(before)) break
      turn.taken.add(name)
      spend(draft, stage, _tag)
      break
    }
    case "Confirm":
      turn.confirm()
      spend(draft, stage, _tag)
      break
    case "Reconfigure":
      if (turn.reconfigure(stage.targets[other]!)) spend(draft, stage, _tag)
      break
    case "Beat":
      turn.beat()
      spend(draft, stage, _tag)
      break
    case "Dial":
      turn.linked(other)
      break
    case "Heartbeat":
      turn.readHeartbeat(other)
      break
    case "LosePeer":
      turn.hangUp(other)
      takeTurn(turn, event)
      break
    default:
      takeTurn(turn, event)
  }
  turn.end()
  return [...new Set([turn.action ?? _tag, ...turn.taken])].join("+")
}

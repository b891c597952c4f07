/**
 * Finds servers whose member lists disagree about a role. Each notification contains its sender's list. A server takes its own role from its
 * own list, so the others may count on the vote of an observer, and then tolerate fewer failures than they believe. Apache's servers do not
 * report this.
 */
import type { Ensemble, Member, ServerId } from "../../base/ensemble.ts"
import { isMember } from "../../protocol/extensions/peers.ts"
import type { State, Step } from "../../protocol/server/state.ts"
import { isInitial } from "../../protocol/zookeeper/reconfiguration/membership.ts"

export type RoleConflicts = {
  /** Must be called after every step. Returns the conflicts to log: each once, when it has lasted for half a tick. */
  readonly step: (step: Step) => readonly string[]
  /** The first lasting conflict with a connected server, and its remedy; undefined if there is none. */
  readonly first: () => string | undefined
}

export const sameLinesRemedy = "give all servers the same server.N lines, and restart those that you change"

const roleTexts: Readonly<Record<Member["role"], string>> = { participant: "a participant", observer: "an observer" }

const differences = (sender: ServerId, theirs: Ensemble, own: Ensemble): readonly string[] =>
  theirs.members.flatMap(({ id, role }) => {
    const ownRole = own.members[own.positions.get(id) ?? -1]?.role ?? role
    const subject = id === sender ? "itself" : `server ${id}`
    return ownRole === role
      ? []
      : `server ${sender} lists ${subject} as ${roleTexts[role]}, but this server lists it as ${roleTexts[ownRole]}; ${sameLinesRemedy}`
  })

/** The conflicts between this server's list and those of other servers. */
const conflictsOf = ({ election, members, reader }: State, lists: ReadonlyMap<ServerId, string>): readonly string[] => {
  const { self, configuration } = election.settings
  const own = reader?.inText(configuration)
  if (own === undefined) return []
  const others = [...lists].flatMap(([sender, text]) => {
    const theirs = text === configuration ? undefined : reader?.inText(text)
    return theirs === undefined ? [] : { sender, theirs }
  })
  // A reconfiguration replaces the lists of all servers. Until then, the list of a server that joins is only a guess.
  const isProvisional = !isInitial(own) || others.some(({ theirs }) => !isInitial(theirs) || !theirs.ensemble.positions.has(self))
  if (members !== undefined && isProvisional) return []
  return others.flatMap(({ sender, theirs }) => differences(sender, theirs.ensemble, own.ensemble))
}

const none: readonly string[] = []

/** Creates the comparison for one server. */
export const roleConflictsOf = (): RoleConflicts => {
  /** The list in the last notification of each connected member. */
  const lists = new Map<ServerId, string>()
  /** This server's list at the last comparison; undefined if another list has changed since then. */
  let compared: string | undefined
  let found = none
  let lasting = none

  const note = (sender: ServerId, text: string | undefined): void => {
    if (lists.get(sender) === text) return
    if (text === undefined) lists.delete(sender)
    else lists.set(sender, text)
    compared = undefined
  }

  const review = (state: State): readonly string[] => {
    const [foundBefore, logged] = [found, lasting]
    const { configuration } = state.election.settings
    if (compared !== configuration) found = conflictsOf(state, lists)
    compared = configuration
    // A server that joins can get the notification of another such server before those of the members.
    lasting = found.filter((text) => foundBefore.includes(text))
    return lasting.filter((text) => !logged.includes(text))
  }

  return {
    step: ({ input, state }) => {
      if (input === undefined) return none
      const { _tag } = input
      if (_tag === "HalfTick") return review(state)
      if (_tag === "PeerDisconnected") note(input.peer, undefined)
      else if (_tag === "Notified") {
        const { from, notification } = input.notification
        const counts = isMember(state, from) && state.identity?.refused[from] === undefined
        note(from, counts ? notification.configuration : undefined)
      }
      return none
    },
    first: () => lasting[0],
  }
}

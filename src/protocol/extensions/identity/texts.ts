/** The lines of the log about servers that this one ignores. */
import type { ServerId } from "../../../base/ensemble.ts"
import { noId } from "../messages.ts"
import { peerOf } from "../peers.ts"
import { idText, type Refusal, type State } from "./state.ts"

/** Explains why this server ignores another one, and what an operator can do. */
const refusalText = ({ identity }: State, server: ServerId, refusal: Refusal): string =>
  refusal._tag === "EmptyLeader"
    ? `server ${server} leads an empty tree, and this server has restored data, which it keeps; start all servers with the same server lines, and they take this data`
    : `server ${server} has the data of ensemble ${idText(refusal.id)}, and this server that of ensemble ${idText(identity?.id ?? noId)}, so they ignore each other; check the address and the volume of both; to replace the data of a server, stop it, rename its folders version-2, and start it`

/** A line for each connected server that this server ignores. */
export const refusalTexts = (state: State): readonly string[] =>
  Object.entries(state.identity?.refused ?? {}).flatMap(([id, refusal]) =>
    refusal !== undefined && peerOf(state.peers, Number(id)).connection === "open"
      ? refusalText(state, Number(id), refusal)
      : [],
  )

const noLines: readonly string[] = []

/** A line for each server that this server has begun to ignore in a step. */
export const newRefusalTexts = ({
  before,
  state,
}: {
  readonly before: State | undefined
  readonly state: State
}): readonly string[] =>
  before?.identity?.refused === state.identity?.refused
    ? noLines
    : Object.entries(state.identity?.refused ?? {}).flatMap(([id, refusal]) =>
        refusal !== undefined && before?.identity?.refused[Number(id)]?._tag !== refusal._tag
          ? refusalText(state, Number(id), refusal)
          : [],
      )

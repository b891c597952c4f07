/** The election of zoocheck as a JavaScript module that campaigns test like another implementation. */
import { createElection, type ElectionPart, initialElection, type ElectionState, rules } from "../../src/protocol/index.ts"

export const election: ElectionPart<ElectionState> = {
  start: (settings) => ({ state: initialElection(settings), outputs: [] }),
  step: createElection(rules.election),
  supportsObservers: true,
  supportsWeights: true,
}

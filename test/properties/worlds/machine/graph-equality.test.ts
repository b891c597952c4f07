/**
 * Within a bound, server state machines with the settings and inputs of a process take the steps of module CompositionRounds: both have the same
 * initial state, the same states, and the same steps between them, with the same action names and parameters. A step of the code is an action,
 * together with the urgent steps that follow it in the specification. The same holds for ZooKeeper's peer alone, and module Peer.
 */
import { describe, it } from "vitest"
import { expectEqualGraphs, type Row } from "./equal-graphs.ts"

describe("the state graph of server state machines", { timeout: 3_600_000 }, () => {
  it.each<Row>([
    ["peer-crash", "Broadcasts"],
    ["servers-crash", "Stop"],
  ])("is equal to that of the model %s, and has the action %s", expectEqualGraphs)
})

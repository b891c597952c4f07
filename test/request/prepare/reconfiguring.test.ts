/** Reconfiguration: the transaction that changes the members, and the required permission. */
import { describe, expect, it } from "vitest"
import type { PrepareSettings, ReconfigRequest } from "../../../src/request/prepare/draft.ts"
import { errorCode } from "../../../src/request/error-code.ts"
import { stateAt } from "../../../src/store/tree/node-state.ts"
import { leaderWith } from "./leader.ts"

const request: ReconfigRequest = { _tag: "reconfig", joiningServers: null, leavingServers: "3", newMembers: null, curConfigId: -1n }
const reconfigure: PrepareSettings["reconfigure"] = (_asked, { epoch, counter }) => Buffer.from(`version=${epoch}-${counter}`)
const superUser = [{ scheme: "super", id: "" }]

describe("a reconfig request", () => {
  it("becomes a transaction with the new configuration and version -1", () => {
    const leader = leaderWith({ reconfigure })
    const data = Uint8Array.from(Buffer.from("version=1-1"))
    expect(leader.ask(request, { identities: superUser })).toEqual({ _tag: "reconfig", path: "/zookeeper/config", data, version: -1 })
    const { digestHigh, digestLow } = leader.tree
    expect(leader.apply()).toMatchObject([{ _tag: "Applied" }])
    expect(stateAt(leader.tree, "/zookeeper/config")).toMatchObject({ version: -1, mzxidHigh: 1, mzxidLow: 1, dataLength: data.length })
    // Nodes below /zookeeper are not counted.
    expect([leader.tree.digestHigh, leader.tree.digestLow]).toEqual([digestHigh, digestLow])
  })

  it("needs write permission for the configuration, after its arguments were checked", () => {
    expect(leaderWith({ reconfigure }).ask(request)).toEqual({ _tag: "error", err: errorCode.noAuth })
    const refusing = leaderWith({ reconfigure: () => errorCode.badArguments })
    expect(refusing.ask(request)).toEqual({ _tag: "error", err: errorCode.badArguments })
  })
})

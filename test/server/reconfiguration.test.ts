/** A change of several participants needs several configurations, between which no other change is accepted. */
import { describe, expect, it } from "vitest"
import { nodeFiles } from "../../src/platform/files.ts"
import type { ReconfigRequest } from "../../src/request/prepare/draft.ts"
import { preparationOf } from "../../src/request/prepare/prepare.ts"
import { isStep } from "../../src/request/prepare/reconfiguring.ts"
import { errorCode } from "../../src/request/error-code.ts"
import { membershipAfter } from "../../src/server/members/members.ts"
import { reconfigurationOf } from "../../src/server/members/reconfiguration.ts"
import { membersStep } from "../../src/protocol/zookeeper/reconfiguration/membership.ts"
import { isMalformed } from "../../src/wire/jute.ts"
import { decodeTxn } from "../../src/store/tree/txn-codec.ts"
import { settings } from "../request/prepare/requests.ts"
import { standIn } from "./administration/stand-in.ts"

const removing = (leavingServers: string, curConfigId = -1n): ReconfigRequest => ({
  _tag: "reconfig",
  joiningServers: null,
  leavingServers,
  newMembers: null,
  curConfigId,
})

const superUser = [{ scheme: "super", id: "" }]

/** Server 1 leads the participants 1, 2 and 3 and the observer 4. */
const leader = () => {
  const { config, replica, ensemble } = standIn({ id: 1, mode: "leader", lines: ["reconfigEnabled=true", "standaloneEnabled=false"] })
  const leading = ensemble?.state() ?? expect.fail("the server does not lead")
  let state = leading
  const logged: string[] = []
  const { tree } = replica()
  const reconfiguration = reconfigurationOf({
    files: nodeFiles,
    config: config.own === null ? expect.fail("the server is not a member") : config,
    tree: () => tree,
    log: (_level, text) => void logged.push(text),
    state: () => state,
    known: () => known,
    isOwnHost: async () => true,
    moved: () => undefined,
  })
  let known = reconfiguration.first
  const preparation = preparationOf(() => tree, { ...settings, reconfigure: reconfiguration.reconfigure })
  let counter = 10
  /** The members after a request, or its error code. */
  const ask = (request: ReconfigRequest, identities = superUser): { readonly ids: string; readonly isLast: boolean } | number => {
    counter += 1
    const zxid = { epoch: 1, counter }
    const payload = preparation.prepare({ session: 7n, cxid: 3, request, identities }, zxid, 0)
    const configuration = reconfiguration.reader.inTxn({ zxid, payload })
    known = membersStep(known, { _tag: "DiskTaskGiven", task: "Append", configuration })
    const record = decodeTxn(payload)
    if (isMalformed(record) || record.txn._tag === "error")
      return "txn" in record && "err" in record.txn ? record.txn.err : expect.fail("no transaction")
    const members = membershipAfter({ zxid, payload })?.servers ?? []
    return { ids: members.map(({ id }) => id).join(), isLast: !isStep(payload) }
  }
  return {
    ask,
    logged,
    version: () => reconfiguration.members().version,
    loseAll: () => {
      state = { ...leading, zab: { ...leading.zab, learners: leading.zab.learners.map(() => undefined) } }
    },
  }
}

describe("a request that removes two of three participants", () => {
  it("needs two transactions, between which other changes are rejected", () => {
    const { ask, version } = leader()
    const request = removing("2,3", version())
    expect(ask(request)).toEqual({ ids: "1,3,4", isLast: false })
    expect(ask(removing("4"))).toBe(errorCode.reconfigInProgress)
    expect(ask(request)).toEqual({ ids: "1,4", isLast: true })
    expect(ask(removing("4"))).toEqual({ ids: "1", isLast: true })
  })

  it("ends if the next configuration has no quorum, and then other changes are accepted", () => {
    const { ask, logged, loseAll } = leader()
    const request = { ...removing("2,3"), joiningServers: "server.5=127.0.0.1:5:15;25,server.2=127.0.0.1:42612:42622;2" }
    expect(ask(request)).toEqual({ ids: "1,2,4", isLast: false })
    loseAll()
    expect(ask(request)).toBe(errorCode.newConfigNoQuorum)
    expect(logged.at(-1)).toMatch(
      "a reconfiguration ended halfway, with the members 1, 2, 4 (observer): no quorum of 1, 2, 4 (observer), 5",
    )
    expect(ask(removing("2"))).toEqual({ ids: "1,4", isLast: true })
  })

  it("does not block other changes if the client is not authorized", () => {
    const { ask } = leader()
    expect(ask(removing("2,3"), [])).toBe(errorCode.noAuth)
    expect(ask(removing("4"))).toEqual({ ids: "1,2,3", isLast: true })
  })
})

describe("the reason for a refused request", () => {
  it("is logged only if the client is authorized, so that other clients cannot fill the log", () => {
    const { ask, logged } = leader()
    expect([ask(removing("none"), []), logged]).toEqual([errorCode.badArguments, []])
    expect([ask(removing("none")), logged]).toEqual([errorCode.badArguments, [expect.stringContaining("refused a reconfiguration: ")]])
  })
})

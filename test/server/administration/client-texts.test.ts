/** Texts of clients in reports and metrics: none of them may add a line, a field or a metric. */
import { describe, expect, it } from "vitest"
import { prometheusText } from "../../../src/server/administration/prometheus.ts"
import type { Request } from "../../../src/request/request.ts"
import { openAcl } from "../../../src/store/tree/acl.ts"
import { alone } from "../../service/alone.ts"
import { answered, asking, begun, connecting } from "../../service/talking.ts"
import { commandText, type StandIn, standIn, wordText } from "./stand-in.ts"

/** A server that has answered these requests without an error. */
const after = (...requests: readonly Request[]): StandIn => {
  const { connect, service, tree } = alone()
  const client = connect([])
  client.say(connecting())
  begun(client)
  for (const request of requests) client.say(asking(1, request))
  expect(answered(client).map(({ err }) => err)).toEqual(requests.map(() => 0))
  const status = standIn({})
  return { ...status, service: service.status, replica: () => ({ ...status.replica(), tree }) }
}

const create = (path: string, flags = 0, data = ""): Request => ({
  _tag: "create",
  path,
  data: Buffer.from(data),
  acl: openAcl,
  flags,
  ttl: -1n,
})

/** Creates a child of the root with a quota. */
const withQuota = (name: string): readonly Request[] => [
  create(`/${name}`),
  create(`/zookeeper/quota/${name}`),
  create(`/zookeeper/quota/${name}/zookeeper_limits`, 0, "count=5,bytes=-1"),
]

describe("paths", () => {
  const path = "/a\n0x1\r\t/b\u001b\u0085\u2028"
  const watching = (): StandIn => after({ _tag: "addWatch", path, mode: 0 })

  it("of watches stay in one line of wchc and wchp", () => {
    expect(wordText("wchc", watching())).toMatch(/^0x\w+\n\t\/a\?0x1\?\?\/b\?\?\?\n\n$/)
    expect(wordText("wchp", watching())).toMatch(/^\/a\?0x1\?\?\/b\?\?\?\n\t0x\w+\n\n$/)
  })

  it("of watches are exact in the JSON of the AdminServer", () => {
    expect(Object.keys(JSON.parse(commandText("wchp", watching())).path_to_session_ids)).toEqual([path])
    expect(Object.values(JSON.parse(commandText("wchc", watching())).session_id_to_watched_paths)).toEqual([[path]])
  })

  it("of watches cannot pass for a session in wchp", () => {
    expect(wordText("wchp", after({ _tag: "addWatch", path: "\t0x1", mode: 0 }))).toMatch(/^\?0x1\n\t0x\w+\n\n$/)
  })

  it("of ephemeral nodes stay in one line of dump", () => {
    expect(wordText("dump", after(create("/e\u2028f\u2029g", 1)))).toContain("\n\t/e?f?g\n")
  })
})

describe("names of children of the root", () => {
  it.each([
    ["znode_count 0 ", "znode_count_x0020_0_x0020_"],
    ['a{key="b"}', "a_x007b_key_x003d__x0022_b_x0022__x007d_"],
    ["a\u2028b\u00a0c", "a_x2028_b_x00a0_c"],
    ["a_x0020_b", "a_x005f_x0020_b"],
    ["my-app_1.x:données@eu", "my-app_1.x:données@eu"],
  ])("are one word in mntr and monitor: %s", (name, word) => {
    const status = after(...withQuota(name))
    const text = wordText("mntr", status) ?? ""
    expect(text).toContain(`\nzk_${word}_quota_count_limit_per_namespace\t5\n`)
    expect(text).toContain(`\nzk_cnt_${word}_write_per_namespace\t1\n`)
    expect(JSON.parse(commandText("mntr", status))).toMatchObject({ [`cnt_${word}_write_per_namespace`]: 1 })
  })

  it("give no two metrics the same name", () => {
    const names = ["a b", "a_b", "a_x0020_b", "a_x0020 b", "a x0020_b", "a  b", "a_x0020_x0020_b", "a_x0020__x0020_b"]
    const lines = wordText("mntr", after(...names.map((name) => create(`/${name}`))))?.match(/^zk_cnt_a.*_write_per_namespace\t/gm)
    expect(new Set(lines).size).toBe(names.length)
  })

  it("are one label for Prometheus", () => {
    const text = prometheusText(after(...withQuota('a\\",b="c"} 1')), false, () => true)
    expect(text).toContain('\nquota_count_limit_per_namespace{key="a\\\\\\",b=\\"c\\"} 1"} 5\n')
    expect(text).toContain('\nwrite_per_namespace_count{key="a\\\\\\",b=\\"c\\"} 1"} 1\n')
  })

  it("have no metrics of reads and writes if they are longer than 255 bytes", () => {
    const { service } = after(create(`/${"a".repeat(255)}`), create(`/${"b".repeat(256)}`))
    expect([...service.counters.writeTraffic.byName.keys()]).toEqual(["a".repeat(255)])
  })
})

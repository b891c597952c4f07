/** The effect of reconfig requests on the members. */
import { describe, expect, it } from "vitest"
import type { ReconfigRequest } from "../../../src/request/prepare/draft.ts"
import { configurationText, type Membership } from "../../../src/server/config/membership.ts"
import { membersAfter } from "../../../src/server/config/reconfiguring.ts"
import { haveSameAddresses, membershipIn } from "../../../src/server/members/members.ts"

const line = (id: number, role = "participant"): string => `server.${id}=zoo${id}:2888:3888:${role};0.0.0.0:2181`
const textOf = (lines: readonly string[], version = "0"): string => [...lines, `version=${version}`].join("\n")
const three = membershipIn(textOf([1, 2, 3].map((id) => line(id)))) ?? expect.fail("the text names members")

const after = (change: Partial<ReconfigRequest>, before: Membership = three, isTlsOnly = false): string => {
  const request = { _tag: "reconfig", joiningServers: null, leavingServers: null, newMembers: null, curConfigId: -1n, ...change } as const
  const result = membersAfter(before, request, 0x1_0000_0007n, isTlsOnly)
  return "wrong" in result ? `refused: ${result.wrong}` : configurationText(result)
}

describe("a reconfig request", () => {
  it.each([
    ["can add a server", { joiningServers: line(4) }, [1, 2, 3, 4].map((id) => line(id))],
    [
      "one joins, by its id alone, and what is said last counts",
      { joiningServers: `4=a:1:2;3,${line(4).slice(7)}` },
      [1, 2, 3, 4].map((id) => line(id)),
    ],
    ["can remove a server, and ignores unknown ids", { leavingServers: "2, 9" }, [line(1), line(3)]],
    [
      "reads the ids as numbers",
      { leavingServers: "02,003", joiningServers: `server.01=b:1:2;3,${line(4)},04=c:1:2;3` },
      ["server.1=b:1:2:participant;0.0.0.0:3", "server.4=c:1:2:participant;0.0.0.0:3"],
    ],
    ["can turn a participant into an observer", { joiningServers: line(2, "observer") }, [line(1), line(2, "observer"), line(3)]],
    [
      "one leaves and comes back elsewhere",
      { leavingServers: "1", joiningServers: "server.1=b:1:2;3" },
      ["server.1=b:1:2:participant;0.0.0.0:3", line(2), line(3)],
    ],
    ["can replace all members", { newMembers: [line(7), line(5, "observer")].join(",") }, [line(5, "observer"), line(7)]],
    [
      "all are given, with groups",
      { newMembers: [line(1), line(2), "group.1=1:2", "weight.1=2"].join("\n") },
      [line(1), line(2), "group.1=1:2", "weight.1=2", "weight.2=1"],
    ],
  ] as const)("%s", (_, change, lines) => {
    expect(after(change)).toBe(textOf(lines, "100000007"))
  })

  it.each([
    ["an invalid entry", { joiningServers: "some thing" }, /^refused: /],
    ["a server without a port for clients", { joiningServers: "server.4=a:1:2" }, /server\.4 has no port for clients/],
    ["an address of another server", { joiningServers: "server.4=zoo1:2888:3888;2181" }, /zoo1 port 2888 is already used by server\.1/],
    ["an invalid id", { leavingServers: "two" }, /two is not a server id/],
    ["another key", { newMembers: `${line(1)},tickTime=1` }, /tickTime is not allowed/],
  ] as const)("is rejected with %s", (_, change, why) => {
    expect(after(change)).toMatch(why)
  })

  it("needs no plain port for clients in an ensemble that has only TLS", () => {
    expect(after({ joiningServers: "server.4=a:1:2" }, three, true)).toContain("server.4=a:1:2:participant\n")
  })

  it("can repeat the line of a server without a port for clients in another form", () => {
    const before = membershipIn(textOf(["server.1=a:1:2", line(2)])) ?? expect.fail("the text names members")
    expect(after({ newMembers: ["server.1=a:1:2", line(2), line(3)].join(",") }, before)).toBe(
      textOf(["server.1=a:1:2:participant", line(2), line(3)], "100000007"),
    )
  })

  it("must name all members if there are groups", () => {
    const grouped = membershipIn(textOf([line(1), line(2), "group.1=1:2"])) ?? expect.fail("the text names members")
    expect(after({ leavingServers: "2" }, grouped)).toMatch(/the ensemble has groups or weights/)
  })

  it("is not possible with a text without participants", () => {
    for (const text of ["", "version=0", line(1), textOf([line(1, "observer")]), textOf([line(1)], "x"), textOf(["server.1=a"])])
      expect(membershipIn(text)).toBeUndefined()
  })
})

describe("two configurations have the same addresses", () => {
  it.each([
    ["server.1=a:2888:3888;2181", true],
    ["server.1=a:2888:3888:observer;2182", true],
    ["server.1=0.0.0.0:2888:3888;2181", true],
    ["server.3=b:2889:3889;2181", true],
    ["server.1=b:2888:3888;2181", false],
    ["server.1=a:2889:3888;2181", false],
    ["server.1=a:2888:3889;2181", false],
  ])("if one has server.1=a:2888:3888;2181 and the other %s: %s", (other, expected) => {
    const texts = [textOf(["server.1=a:2888:3888;2181", line(2)]), textOf([other, line(2)])] as const
    expect([haveSameAddresses(texts[0], texts[1]), haveSameAddresses(texts[1], texts[0])]).toEqual([expected, expected])
  })
})

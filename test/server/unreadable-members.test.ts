/** The configurations beside which a server must not go on. */
import { expect, it } from "vitest"
import { whyUnreadable } from "../../src/server/members/members.ts"

const textOf = (version: string, rest: string): string => `server.1=a:2888:3888:participant;2181${rest}\nversion=${version}`

it.each([
  ["a readable change", textOf("100000005", ""), 0n, false],
  ["an unreadable change", textOf("100000005", ";1;2"), 0n, true],
  ["an unreadable change after an earlier one", textOf("100000005", ";1;2"), 0x1_0000_0004n, true],
  ["an unreadable change beside an initial list of a later epoch", textOf("100000005", ";1;2"), 0x2_0000_0000n, true],
  ["an unreadable change that the server's files replace", textOf("100000005", ";1;2"), 0x1_0000_0005n, false],
  ["an unreadable initial list, which is only a copy of a server's files", textOf("100000000", ";1;2"), 0n, false],
  ["the empty text of a leader without reconfiguration", "", 0n, false],
])("%s", (_, text, version, isRefused) => {
  expect(whyUnreadable(text, { version })?.startsWith("version 100000005 of the configuration cannot be read: server.1 ") ?? false).toBe(
    isRefused,
  )
})

it("takes the version of a transaction without one from its zxid", () => {
  expect(whyUnreadable("members: 1, 2", { version: 0n }, 0x1_0000_0005n)).toContain("version 100000005 of the configuration cannot be read")
})

import { describe, expect, it } from "vitest"
import { readConnectResponse } from "../../../src/request/connect.ts"
import { passwordOf } from "../../../src/service/registry/password.ts"
import { isMalformed, readerOf } from "../../../src/wire/jute.ts"
import { clientStreams } from "../../request/client-streams.ts"

const hexOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString("hex")

/** Sessions and passwords of Apache's servers. */
const given = clientStreams.flatMap(({ messages }) =>
  messages.flatMap(({ fromClient, bytes }, index) => {
    const isResponse = !fromClient && (messages[index - 1]?.bytes.length ?? 0) >= 28 && (bytes.length === 36 || bytes.length === 37)
    const response = isResponse ? readConnectResponse(readerOf(bytes)) : undefined
    return response === undefined || isMalformed(response) || response.passwd.length !== 16 || response.timeOut === 0 ? [] : [response]
  }),
)

describe("the public password of a session", () => {
  it("is equal to ZooKeeper's", () => {
    expect(hexOf(passwordOf(0x0100_0015_4a38_0000n))).toBe("bac24484bf3647b428b5967fa05a6f00")
    expect(given.length).toBeGreaterThan(10)
    for (const { sessionId: id, passwd } of given) expect(hexOf(passwordOf(id))).toBe(hexOf(passwd))
  })
})

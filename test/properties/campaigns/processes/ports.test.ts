/** The listener that reserves a block of ports keeps no connection, because other tests count the sockets of their process. */
import { once } from "node:events"
import { connect } from "node:net"
import { expect, it } from "vitest"
import { freePorts } from "../../../../properties/campaigns/processes/real/ports.ts"

it("a stray connection to the port that reserves a block is closed", async () => {
  // So many ports need a block of their own, which begins just before them.
  const [first = 0] = await freePorts(119)
  const stray = connect(first - 1, "127.0.0.1").resume()
  expect(await once(stray, "close")).toEqual([false])
})

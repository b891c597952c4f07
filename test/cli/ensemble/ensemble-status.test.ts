/** The status of an ensemble and its display. */
import fc from "fast-check"
import { describe, expect, it } from "vitest"
import type { Screen } from "../../../src/cli/check-model/progress.ts"
import { connectString, ensembleDisplay, type ShownServer } from "../../../src/cli/ensemble/display.ts"
import { initialStatus, type LeaderEvent, parseStatus, type ServerStatus, updateStatus } from "../../../src/cli/ensemble/status.ts"

const serves = (mode: string, epoch: number, connections = 0): ServerStatus => ({
  _tag: "Serves",
  mode,
  epoch,
  zxid: `0x${epoch.toString(16)}00000001`,
  connections,
  nodes: 5,
})
const looking: ServerStatus = { _tag: "Looking" }
const down: ServerStatus = { _tag: "Down" }

/** The events of three servers whose status is updated once a second. */
const eventsOf = (...updates: readonly (readonly ServerStatus[])[]): readonly LeaderEvent[] => {
  let status = initialStatus(3)
  return updates.flatMap((servers, index) => {
    const next = updateStatus(status, servers, 1000 * index)
    status = next.status
    return next.events
  })
}

describe("updateStatus", () => {
  it("reports the first leader without a failover time", () => {
    expect(eventsOf([looking, looking, looking], [serves("follower", 1), looking, serves("leader", 1)])).toEqual([
      { event: "leads", server: 3, epoch: 1, withoutLeaderMs: null },
    ])
  })

  it("measures a failover from the loss of the leader to the next leader", () => {
    const first = [serves("follower", 1), serves("follower", 1), serves("leader", 1)]
    const last = [serves("follower", 2), serves("leader", 2), looking]
    expect(eventsOf(first, [looking, looking, down], [looking, looking, down], last).slice(1)).toEqual([
      { event: "lost", server: 3 },
      { event: "leads", server: 2, epoch: 2, withoutLeaderMs: 2000 },
    ])
  })

  it("selects the leader of the newest epoch while a former leader still reports that it leads", () => {
    const both = [serves("leader", 2), looking, serves("leader", 1)]
    expect(eventsOf([looking, looking, serves("leader", 1)], both, both).slice(1)).toEqual([
      { event: "lost", server: 3 },
      { event: "leads", server: 1, epoch: 2, withoutLeaderMs: 0 },
    ])
  })

  it("counts a failover for each change of the epoch, and reports the loss of the previous leader before it", () => {
    const server = fc.constantFrom(looking, down, serves("follower", 1), serves("leader", 1), serves("leader", 2), serves("leader", 3))
    fc.assert(
      fc.property(fc.array(fc.tuple(server, server, server), { maxLength: 12 }), (updates) => {
        let status = initialStatus(3)
        const events: string[] = []
        const epochs: number[] = []
        for (const [index, servers] of updates.entries()) {
          const next = updateStatus(status, servers, index)
          status = next.status
          epochs.push(...next.events.flatMap((one) => (one.event === "leads" ? [one.epoch] : [])))
          events.push(...next.events.map(({ event }) => event))
          expect(status.leader === null).toBe(!servers.some((one) => one._tag === "Serves" && one.mode === "leader"))
        }
        expect(status.failOvers).toBe(epochs.slice(1).filter((epoch, before) => epoch !== epochs[before]).length)
        expect(events.every((event, index) => event === (index % 2 === 0 ? "leads" : "lost"))).toBe(true)
      }),
    )
  })
})

describe("parseStatus", () => {
  it("reads the answer to srvr, and does not count the connection of the request", () => {
    const answer = "Zookeeper version: 3.8.0\nReceived: 3\nConnections: 3\nOutstanding: 0\nZxid: 0x100000003\nMode: leader\nNode count: 7\n"
    expect(parseStatus(answer, 1)).toEqual({ _tag: "Serves", mode: "leader", epoch: 1, zxid: "0x100000003", connections: 2, nodes: 7 })
  })

  it("takes a server without a mode for one that looks for a leader", () => {
    for (const answer of ["", "This ZooKeeper instance is not currently serving requests\n"])
      expect(parseStatus(answer, 1)).toEqual(looking)
  })
})

describe("the display of an ensemble", () => {
  const layouts: readonly ShownServer[] = [1, 2].map((id) => ({
    id,
    folder: `/e/server-${id}`,
    config: `/e/server-${id}/zoo.cfg`,
    clientPort: 2180 + id,
    adminPort: 8080 + id,
  }))
  const status = { ...initialStatus(2), servers: [serves("leader", 2, 1), down], leader: 1, epoch: 2, failOvers: 1, lastFailOverMs: 310 }
  const outputOf = (live: boolean, json: boolean): string => {
    let text = ""
    const screen: Screen = { write: (piece) => void (text += piece), live, columns: 60 }
    const display = ensembleDisplay(screen, json)
    display.begin(layouts, "/e", false)
    display.draw(status, 1000)
    display.report({ event: "leads", server: 1, epoch: 2, withoutLeaderMs: 310 }, status, 2000)
    display.close()
    return text
  }

  it("prints the connect string and, without a terminal, one line per event", () => {
    expect(connectString(layouts)).toBe("127.0.0.1:2181,127.0.0.1:2182")
    expect(outputOf(false, false)).toBe(
      "connect string: 127.0.0.1:2181,127.0.0.1:2182\n" +
        "configurations, data and logs: /e (removed at the end)\n" +
        "   2.0 s  server 1 leads epoch 2, after 0.31 s without a leader\n",
    )
  })

  it("redraws its lines on a terminal, cuts them to its width, and erases them at the end", () => {
    const text = outputOf(true, false)
    const lines = ["server 1  127.0.0.1:2181  leader    epoch 2  zxid 0x20000000", "server 2  127.0.0.1:2182  down"]
    for (const line of lines) expect(text).toContain(`${line.slice(0, 59)}\n`)
    expect(text).toContain("1 failover, the last one took 0.31 s  up 1 s")
    expect(text.endsWith("\u001b[3A\u001b[J")).toBe(true)
  })

  it("prints one JSON object per event with --json", () => {
    const [first, second] = outputOf(true, true)
      .trimEnd()
      .split("\n")
      .map((line): unknown => JSON.parse(line))
    expect(first).toMatchObject({ event: "begins", connect: "127.0.0.1:2181,127.0.0.1:2182", kept: false })
    expect(second).toMatchObject({
      event: "leads",
      server: 1,
      withoutLeaderMs: 310,
      failOvers: 1,
      servers: [
        { server: 1, state: "serves", mode: "leader", epoch: 2, connections: 1 },
        { server: 2, state: "down" },
      ],
    })
  })
})

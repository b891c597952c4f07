/** The time after which a follower gives up a silent leader. Server 1 of three follows server 3. */
import { describe, expect, it } from "vitest"
import { afterBeat, afterMessage, linkOf } from "../../../src/protocol/extensions/heartbeats/links.ts"
import { type Heartbeat, heartbeatVersion } from "../../../src/protocol/extensions/messages.ts"
import type { Input, State } from "../../../src/protocol/server/state.ts"
import { says, voteFor } from "../zookeeper/election/conversation.ts"
import { heartbeat, leading, logged, looking, propose, type Run, run, tags } from "./leading.ts"

const beat: Input = { _tag: "Beat", busyMs: 0 }
const beats = (count: number): readonly Input[] => Array.from({ length: count }, () => beat)

const following = (version: number): State => {
  const vote = (from: number): Input => {
    const notification = { ...says(from === 3 ? "LEADING" : "FOLLOWING", voteFor(3), 1), version }
    return { _tag: "Notified", notification: { _tag: "Received", from, notification } }
  }
  return run(looking, vote(2), vote(3), beat).state
}

const ofLeader = (fields: Partial<Heartbeat> = {}): Input => heartbeat(3, { state: "LEADING", ...fields })
const agrees = heartbeat(2, { doubts: true, isFree: true })

/** The number of beats without the leader until the role ends; undefined if it lasts for 50. */
const beatsUntilEnd = (first: State, ofOther: Input): number | undefined => {
  let state = first
  for (let count = 1; count <= 50; count += 1) {
    const next = run(state, beat, ofOther)
    if (tags(next).includes("RoleEnds")) return count
    state = next.state
  }
  return undefined
}

const healthy = run(following(heartbeatVersion), ofLeader()).state

it("a follower leaves after four beats if another one has lost the leader, too", () => {
  expect(beatsUntilEnd(healthy, agrees)).toBe(4)
})

it("it stays if only its own link is broken", () => {
  expect(beatsUntilEnd(healthy, heartbeat(2, {}))).toBeUndefined()
})

it("it leaves for a later epoch, but not for that of its leader, which has not heard it yet", () => {
  const joining = run(healthy, ofLeader({ epoch: 5, silentBeats: 20 })).state
  expect(tags(run(joining, heartbeat(2, { epoch: 5 })))).not.toContain("RoleEnds")
  expect(tags(run(joining, heartbeat(2, { epoch: 6 })))).toContain("RoleEnds")
})

it("it sends no heartbeats to servers that have not announced them, and does not miss theirs", () => {
  expect(tags(run(following(2), ...beats(20)))).not.toContain("Heartbeat")
  expect(beatsUntilEnd(following(2), agrees)).toBeUndefined()
})

it("a leader answers the heartbeats of a learner that is no member, although it has not remembered its notifications", () => {
  const { state } = run(leading, beat, { _tag: "LearnerConnected", learner: 9, role: "observer" })
  expect(run(state, heartbeat(9, { asks: true })).outputs).toContainEqual(expect.objectContaining({ _tag: "Heartbeat", to: 9 }))
})

it("it waits longer for a leader that expects long steps", () => {
  expect(beatsUntilEnd(run(healthy, ofLeader({ busyMs: 2000 })).state, agrees)).toBe(14)
})

it("it waits longer after a delay of the link, but not after an outage or its own pause", () => {
  expect(beatsUntilEnd(run(healthy, ...beats(5), ofLeader()).state, agrees)).toBe(12)
  expect(beatsUntilEnd(run(healthy, ...beats(25), ofLeader()).state, agrees)).toBe(4)
  expect(beatsUntilEnd(run(healthy, ofLeader({ silentBeats: 10 }), ofLeader()).state, agrees)).toBe(4)
})

it("an outage does not raise the limit of a link that was watched only at its beginning", () => {
  const addedMsAfter = (unwatched: number): number => {
    const watching = Array.from({ length: 4 + unwatched }, (_, index) => index < 4)
    return afterMessage(watching.reduce(afterBeat, linkOf(healthy.heartbeats, healthy.zab.leader))).addedMs
  }
  expect(addedMsAfter(5)).toBeGreaterThan(0)
  expect(addedMsAfter(40)).toBe(0)
})

it("an outage does not raise the limit if the other end has stopped counting its silence", () => {
  const outage = beats(34).flatMap((one) => [ofLeader({ silentBeats: 4 }), one])
  const { state } = run(healthy, ...outage, ofLeader())
  expect(linkOf(state.heartbeats, healthy.zab.leader).addedMs).toBe(0)
})

const lastSent = ({ outputs }: Run) => outputs.findLast((output) => output._tag === "Heartbeat")?.heartbeat

it("a server stays electable however long a healthy follower waits for a dead leader", () => {
  const waits = Array.from({ length: 30 }, () => [beat, agrees]).flat()
  expect(lastSent(run(looking, beat, ofLeader({ isFree: true }), ...waits))).toMatchObject({ state: "LOOKING", isFit: true })
})

it("a server whose role has ended is not intact while its disk hangs", () => {
  const notification = { ...says("FOLLOWING", voteFor(1), 1), version: heartbeatVersion }
  const announces: Input = { _tag: "Notified", notification: { _tag: "Received", from: 3, notification } }
  const { state } = run(leading, beat, announces, propose, { _tag: "ConnectionLost", other: 2, why: "closed", isReplaced: false })
  const asks = heartbeat(3, { asks: true })
  expect(lastSent(run(state, ...beats(7), asks))).toMatchObject({ state: "LEADING", isIntact: true })
  const hung = run(state, ...beats(8), asks)
  expect(lastSent(hung)).toMatchObject({ state: "LEADING", isIntact: false })
  expect(lastSent(run(hung.state, logged({ epoch: 3, counter: 1 })))).toMatchObject({ state: "LOOKING", isIntact: true })
})

it("a server greets a new member again if their connection ends before any notification", () => {
  const changed = { ...leading, peers: {}, next: { ensemble: leading.zab.settings.ensemble, text: "" } }
  const greetings = (...inputs: readonly Input[]): number =>
    run(changed, ...inputs).outputs.filter((one) => one._tag === "Election" && one.output._tag === "Send" && one.output.to === 3).length
  expect(greetings(beat, beat)).toBe(1)
  expect(greetings(beat, { _tag: "PeerConnected", peer: 3 }, { _tag: "PeerDisconnected", peer: 3 }, beat, beat)).toBe(2)
})

it("a server with a role calls a member that it has never heard at each slow beat, until they are connected", () => {
  const calls = (...inputs: readonly Input[]): number =>
    run({ ...leading, peers: {} }, ...inputs).outputs.filter((one) => one._tag === "Call" && one.peer === 3).length
  expect([calls(...beats(20)), calls({ _tag: "PeerConnected", peer: 3 }, ...beats(20))]).toEqual([2, 0])
})

const ofFollower = { ...says("FOLLOWING", voteFor(1), 1), version: heartbeatVersion }
const withHeartbeats = run(leading, { _tag: "Notified", notification: { _tag: "Received", from: 2, notification: ofFollower } }).state

it("a leader that has announced a long step does not depose itself after such a pause", () => {
  const linked = run(withHeartbeats, { _tag: "Beat", busyMs: 2000 }, heartbeat(2, { epoch: 3 })).state
  const cutOffs = (silentBeats: number) =>
    run(linked, heartbeat(2, { epoch: 3, silentBeats })).outputs.filter(({ _tag }) => _tag === "CutOff")
  expect([cutOffs(13), cutOffs(14)]).toEqual([[], [{ _tag: "CutOff", isCutOff: true }]])
})

describe("the backoff", () => {
  const announcements = [2, 3].map((from): Input => {
    const notification = { ...says(from === 3 ? "LEADING" : "FOLLOWING", voteFor(3), 1), version: heartbeatVersion }
    return { _tag: "Notified", notification: { _tag: "Received", from, notification } }
  })
  /** Server 3 falls silent, and is elected again. */
  const deposed = (first: State): Run => {
    const silence = Array.from({ length: beatsUntilEnd(first, agrees) ?? 0 }, () => [beat, agrees]).flat()
    return run(
      first,
      ...silence,
      { _tag: "TimePassed", timer: "role" },
      { _tag: "PeerDisconnected", peer: 3 },
      ...announcements,
      ofLeader(),
    )
  }
  const once = deposed(healthy)
  const twice = deposed(once.state)

  it("begins after the second silent leader, and reaches syncLimit after the third", () => {
    expect([once, twice, deposed(twice.state)].map(({ state }) => beatsUntilEnd(state, agrees))).toEqual([4, 29, undefined])
  })

  it("is explained in the log", () => {
    expect([once, twice].map(({ lines }) => lines.filter((line) => line.includes("in a row")))).toEqual([
      [],
      [
        expect.stringMatching(
          /^2 leaders in a row have fallen silent, so the next one gets 5000 ms more; check the leaders for CPU limits/,
        ),
      ],
    ])
  })

  it("also applies if only the leader knows of the silent ones", () => {
    expect(beatsUntilEnd(run(healthy, ofLeader({ silentLeaders: 2 })).state, agrees)).toBe(29)
  })

  it("does not count the pause of a follower that then finds a later epoch", () => {
    const resumed = run(once.state, heartbeat(2, {}), ofLeader({ epoch: 5, silentBeats: 20 }), heartbeat(2, { epoch: 6 }))
    expect([tags(resumed).includes("RoleEnds"), lastSent(resumed)?.silentLeaders]).toEqual([true, 1])
  })

  it("does not count the pause of a follower that then reads its leader's old reports of that silence", () => {
    // Its overdue beat can fall between the reports.
    for (const before of [[], [ofLeader({ silentBeats: 3 }), beat]]) {
      const resumed = run(once.state, agrees, ...before, ofLeader({ silentBeats: 20 }))
      expect([tags(resumed).includes("RoleEnds"), lastSent(resumed)?.silentLeaders]).toEqual([true, 1])
    }
  })

  it("counts a leader that has not heard a running follower", () => {
    const unheard = run(once.state, agrees, ofLeader({ silentBeats: 3 }), beat, ofLeader({ silentBeats: 4 }))
    expect([tags(unheard).includes("RoleEnds"), lastSent(unheard)?.silentLeaders]).toEqual([true, 2])
  })

  it("outlasts the connection to the silent leader", () => {
    expect(beatsUntilEnd(run(twice.state, { _tag: "PeerDisconnected", peer: 3 }).state, agrees)).toBe(29)
  })

  it("ends after a minute in a working role, at a beat that uses all links anyway", () => {
    const heartbeats = { ...twice.state.heartbeats!, beats: 5 }
    const reported = (count: number) => {
      const working = Array.from({ length: count }, () => [heartbeat(2, { epoch: 3 }), beat]).flat()
      return lastSent(run({ ...withHeartbeats, heartbeats }, ...working))?.silentLeaders
    }
    expect([reported(304), reported(305)]).toEqual([2, 0])
  })
})

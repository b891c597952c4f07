/** The leader's check of its voters, on states that are set by hand, and the question of a learner. */
import fc from "fast-check"
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest"
import { ensembleOf, isQuorum, majority } from "../../../src/base/ensemble.ts"
import { zero } from "../../../src/base/zxid.ts"
import { nodeClock } from "../../../src/platform/clock.ts"
import { afterMessage, linkOf, withLink } from "../../../src/protocol/extensions/heartbeats/links.ts"
import { ownStatus } from "../../../src/protocol/extensions/heartbeats/reach.ts"
import { noHeartbeats } from "../../../src/protocol/extensions/heartbeats/state.ts"
import { asSent } from "../../../src/protocol/extensions/heartbeats/status.ts"
import { viewOf } from "../../../src/protocol/server/facts.ts"
import type { State } from "../../../src/protocol/server/state.ts"
import type { LearnerProgress } from "../../../src/protocol/zookeeper/zab/state.ts"
import { runAwaitedCommand } from "../../../src/server/administration/commands.ts"
import { failureTolerance, toleranceOf } from "../../../src/server/extensions/ok-to-stop/failure-tolerance.ts"
import { fourLetterWord } from "../../../src/server/administration/four-letter-words.ts"
import { stopCheckOf } from "../../../src/server/extensions/ok-to-stop/ok-to-stop.ts"
import type { WirePacket } from "../../../src/wire/quorum-packet-contents.ts"
import { standIn } from "./stand-in.ts"

const stateIn = (id: number, mode: "leader" | "follower" | undefined): State => standIn({ id, mode }).ensemble?.state() as State
const [leading, following, looking] = [stateIn(3, "leader"), stateIn(1, "follower"), stateIn(1, undefined)]
const old = { epoch: 1, counter: 3 }

/** Server 3 leads. `logging` has the voters that acknowledge the next transaction, and `progress` those that are not synchronized. */
type Given = {
  readonly logging: readonly number[]
  readonly voters?: readonly number[]
  readonly progress?: Readonly<Record<number, LearnerProgress | undefined>>
  readonly notIntact?: number
}

const leaderState = ({ logging, voters = [1, 2, 3], progress = {}, notIntact }: Given, proposals: number): State => {
  const [hasProposed, fresh] = [proposals > 0, { ...old, counter: old.counter + proposals }]
  const ensemble = majority(voters, [9])
  const reached = (id: number) => (hasProposed && logging.includes(id) ? fresh : old)
  const learners = ensemble.members.map(({ id }) => {
    const at = id in progress ? progress[id] : "SERVING"
    return id === 3 || at === undefined ? undefined : { progress: at, told: reached(id) }
  })
  const heartbeat = { ...asSent(ownStatus(viewOf({ ...following, stop: "closing" }))), asks: false, silentBeats: 0, busyMs: 0 }
  const settings = { ...leading.zab.settings, ensemble }
  const processed = hasProposed && 2 * logging.length > voters.length ? fresh : old
  const window = [{ zxid: processed, payload: null }]
  const pending = hasProposed && processed === old ? [{ zxid: fresh, payload: null }] : []
  return {
    ...leading,
    heartbeats: notIntact === undefined ? undefined : withLink(noHeartbeats, notIntact, afterMessage(linkOf(undefined, 0), heartbeat)),
    zab: { ...leading.zab, settings, learners, lastLogged: reached(3), processed, window, pending },
  }
}

/** The checks of the leader and of a learner, which are connected. */
const ensembleWith = (given: Given, learnerId = 1) => {
  const counts = { proposals: 0 }
  const leader = stopCheckOf({
    clock: nodeClock,
    state: () => leaderState(given, counts.proposals),
    connectionWith: (id) => (id === learnerId ? connection : undefined),
    propose: (): void => leader.compared({ ...old, counter: old.counter + (counts.proposals += 1) }, "matches"),
    roleConflict: () => undefined,
    staysOutside: () => false,
  })
  const send = (packet: WirePacket): void => void learner.received({ peer: 3, send: () => undefined }, packet)
  const connection = { peer: learnerId, send }
  const learner = learnerWith((packet) => leader.received(connection, packet), {
    ...following,
    heartbeats: leaderState(given, 0).heartbeats,
  })
  return { leader, learner, counts }
}

const learnerWith = (toLeader: (packet: WirePacket) => void, state = following, isOutside = false) => {
  const connection = { peer: 3, send: toLeader }
  return stopCheckOf({
    clock: nodeClock,
    state: () => state,
    connectionWith: () => connection,
    propose: () => undefined,
    roleConflict: () => undefined,
    staysOutside: () => isOutside,
  })
}

const settled = async <A>(answer: Promise<A>): Promise<A> => {
  await vi.runAllTimersAsync()
  return answer
}

describe("ok-to-stop", () => {
  beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "performance"] }))
  afterEach(() => void vi.useRealTimers())
  const largeId = 2 ** 53 - 1

  it.each<readonly [string, Given, number, string]>([
    ["all voters log", { logging: [1, 2, 3] }, 1, "yes"],
    ["only this server does not log", { logging: [2, 3] }, 1, "yes"],
    ["an observer asks, and one voter is gone", { logging: [1, 3], progress: { 2: undefined } }, 9, "yes"],
    ["one of five is gone", { voters: [1, 2, 3, 4, 5], logging: [1, 2, 3, 4], progress: { 5: undefined } }, 1, "yes"],
    ["a follower seems fine, but logs nothing", { logging: [1, 3] }, 1, "not yet: wait for server 2, which has not logged"],
    ["the leader's disk hangs", { logging: [1, 2] }, 1, "not yet: wait for server 3, which has not logged"],
    ["a follower is gone", { logging: [1, 3], progress: { 2: undefined } }, 1, "not yet: wait for server 2, which is not connected"],
    ["a follower gets its data", { logging: [1, 3], progress: { 2: "SYNCING" } }, 1, "not yet: wait for server 2, which is still getting"],
    [
      "a follower logs, but is about to stop",
      { logging: [1, 2, 3], notIntact: 2 },
      1,
      "not yet: wait for server 2, which is about to stop",
    ],
    ["an id has 53 bits", { voters: [1, 3, largeId], logging: [1, 3] }, 1, `not yet: wait for server ${largeId}, `],
    ["two servers vote", { voters: [1, 3], logging: [1, 3] }, 1, "no: the ensemble has no quorum without this server"],
  ])("on a learner, if %s", async (_, given, id, expected) => {
    const { verdict, reason } = await settled(ensembleWith(given, id).learner.ask())
    expect(`${verdict}: ${reason}`.slice(0, expected.length)).toBe(expected)
  })

  it("does not count the leader that asks", async () => {
    expect(await settled(ensembleWith({ logging: [1, 3] }).leader.ask())).toMatchObject({ reason: expect.stringContaining("server 2") })
    expect(await settled(ensembleWith({ logging: [1, 2] }).leader.ask())).toMatchObject({ verdict: "yes" })
  })

  it("needs two transactions for many questions, and none for a known defect", async () => {
    const [healthy, damaged] = [ensembleWith({ logging: [1, 2, 3] }), ensembleWith({ logging: [1, 3], progress: { 2: undefined } })]
    await settled(Promise.all([healthy, damaged].flatMap(({ leader, learner }) => [leader.ask(), learner.ask(), learner.ask()])))
    expect([healthy.counts.proposals, damaged.counts.proposals]).toEqual([2, 0])
  })

  it("does not count a follower while its digest differs from this leader's, but lets it stop", async () => {
    const { leader, learner } = ensembleWith({ logging: [1, 2, 3] })
    const verdicts = async () => (await settled(Promise.all([leader.ask(), learner.ask()]))).map(({ verdict }) => verdict)
    learner.compared({ epoch: 0, counter: 9 }, "differs")
    expect(await verdicts()).toEqual(["yes", "yes"])
    learner.compared(old, "differs")
    expect(await verdicts()).toEqual(["not yet", "yes"])
    learner.compared(old, "matches")
    expect(await verdicts()).toEqual(["yes", "yes"])
  })

  it("proposes a digest of its own if a client's write has none", async () => {
    const { leader, counts } = ensembleWith({ logging: [1, 2, 3] })
    const answer = leader.ask()
    counts.proposals += 1
    expect([(await settled(answer)).verdict, counts.proposals]).toEqual(["yes", 3])
  })

  it("does not take a late answer for that of the next question", async () => {
    const sent: WirePacket[] = []
    const learner = learnerWith((packet) => sent.push(packet))
    await settled(learner.ask())
    const next = learner.ask()
    const send = (packet: WirePacket): void => void learner.received({ peer: 3, send }, packet)
    ensembleWith({ logging: [1, 2, 3] }).leader.received({ peer: 1, send }, sent[0] as WirePacket)
    expect(await settled(next)).toEqual({ verdict: "not yet", reason: expect.stringContaining("does not answer this server") })
  })

  it("is unknown if the leader takes the question for a session, and not yet without a leader", async () => {
    const learner = learnerWith((packet) => {
      if (packet._tag === "REVALIDATE")
        learner.received({ peer: 3, send: () => undefined }, { ...packet, body: { sessionId: packet.body.sessionId, valid: false } })
    })
    expect(await settled(learner.ask())).toMatchObject({ verdict: "unknown" })
    expect(await settled(learnerWith(() => undefined, looking).ask())).toMatchObject({ verdict: "not yet" })
  })

  it("lets a server that stays outside stop if it has no data, or hears a working leader", async () => {
    const verdictIn = async (state: State, isOutside: boolean) => (await learnerWith(() => undefined, state, isOutside).ask()).verdict
    const empty: State = { ...looking, repair: { _tag: "Unproven", atLeast: undefined }, zab: { ...looking.zab, processed: zero } }
    const status = { ...asSent(ownStatus(viewOf(leading))), asks: false, silentBeats: 0, busyMs: 0, epoch: 1 }
    const hearing = (isFree: boolean): State => ({
      ...looking,
      heartbeats: withLink(noHeartbeats, 3, afterMessage(linkOf(undefined, 0), { ...status, isFree })),
    })
    const states = [empty, hearing(false), hearing(true), looking]
    expect(await Promise.all(states.map((state) => verdictIn(state, true)))).toEqual(["yes", "yes", "not yet", "not yet"])
    expect(new Set(await Promise.all(states.map((state) => verdictIn(state, false))))).toEqual(new Set(["not yet"]))
  })

  it.each([
    [[1, 2], "yes"],
    [[1], "yes"],
    [[], "not yet"],
  ])("on a leader whose followers reach the successors %j, says %s", async (reached, expected) => {
    let proposals = 0
    const status = { ...asSent(ownStatus(viewOf(following))), asks: false, silentBeats: 0, busyMs: 0 }
    const heartbeats = [1, 2].reduce((all, id) => withLink(all, id, afterMessage(linkOf(undefined, 0), status)), noHeartbeats)
    const followerOf = (peer: number) => ({
      peer,
      send: ({ zxid }: WirePacket & { readonly zxid?: typeof zero }): void => {
        if (zxid !== undefined && reached.includes(zxid.counter)) leader.received(followerOf(peer), { _tag: "PING", zxid })
      },
    })
    const leader = stopCheckOf({
      clock: nodeClock,
      state: () => ({ ...leaderState({ logging: [1, 2, 3] }, proposals), heartbeats }),
      connectionWith: followerOf,
      propose: (): void => leader.compared({ ...old, counter: old.counter + (proposals += 1) }, "matches"),
      roleConflict: () => undefined,
      staysOutside: () => false,
    })
    expect((await settled(leader.ask())).verdict).toBe(expected)
  })

  it("leaves a client's session with such an id to the service", () => {
    const packet = { _tag: "REVALIDATE", zxid: zero, body: { sessionId: 1n - 2n ** 63n, timeoutMs: 4000 } } as const
    expect(ensembleWith({ logging: [] }).leader.received({ peer: 1, send: () => undefined }, packet)).toBe(false)
  })

  it("needs no entry in the whitelist, and is refused with status 503 over HTTP", async () => {
    const status = standIn({ id: 1, mode: undefined, lines: ["4lw.commands.whitelist=ruok"] })
    expect(await fourLetterWord("okts", status)).toBe("not yet: wait for server 2\n")
    const answer = await runAwaitedCommand("ok_to_stop", standIn({}))
    expect([answer?.status, JSON.parse([...(answer?.body ?? [])].join(""))]).toEqual([503, expect.objectContaining({ verdict: "no" })])
  })
})

describe("the failure tolerance", () => {
  it("leaves out voters that are gone, or have stalled", () => {
    const five = { voters: [1, 2, 3, 4, 5], logging: [] }
    const healthy = leaderState(five, 0)
    const stalled = { ...healthy, stalls: { ...healthy.stalls, followers: { 1: { zxid: old, ms: 3000 } } } }
    const states = [healthy, stalled, leaderState({ ...five, progress: { 1: undefined }, notIntact: 2 }, 0)]
    expect(states.map((state) => failureTolerance(state))).toEqual([2, 1, 0])
  })

  it("is one less than the fewest failures that end the quorum, also with weights and groups", () => {
    const member = fc.record({ weight: fc.integer({ min: 0, max: 3 }), group: fc.integer({ min: 1, max: 4 }), runs: fc.boolean() })
    const property = fc.property(fc.array(member, { minLength: 1, maxLength: 8 }), (given) => {
      fc.pre(given.some(({ weight }) => weight > 0))
      const ensemble = ensembleOf(given.map((one, id) => ({ ...one, id, role: "participant" })))
      const runs = (id: number): boolean => given[id]?.runs === true
      const subsets = Array.from({ length: 2 ** given.length }, (_, bits) => [...given.keys()].filter((id) => (bits >> id) % 2 === 1))
      const fatal = subsets.filter((failed) => !isQuorum(ensemble, (id) => runs(id) && !failed.includes(id)))
      expect(toleranceOf(ensemble, runs)).toBe(Math.min(...fatal.map(({ length }) => length)) - 1)
    })
    fc.assert(property, { numRuns: 500 })
  })
})

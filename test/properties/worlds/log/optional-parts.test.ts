// The optional parts keep the rules of docs/replicated-logs.md, and each of their guarantees can fail.
import { describe, expect, it } from "vitest"
import { lines, repetitions } from "../../../../properties/campaigns/log/report.ts"
import { logWalk } from "../../../../properties/campaigns/log/walk.ts"
import { runFaultFreePhase, stepsFrom } from "../../../../properties/engine/walk/walk.ts"
import { missedGoal } from "../../../../properties/worlds/log/progress.ts"
import { judges } from "../../../../properties/worlds/log/guarantees.ts"
import { take } from "../../../../properties/worlds/log/step.ts"
import { missingVoter, uninformedIn } from "../../../../properties/worlds/log/voters.ts"
import { type Event, serverIn, type World } from "../../../../properties/worlds/log/world.ts"
import { Random } from "../../../../src/base/random.ts"
import type { FullLogOutput } from "../../../../src/protocol/log-part.ts"
import { after, append, filesOf, inputsOf, onPropose, propose, reboot, slowly, worldOf } from "./scripted.ts"

const read = (server: number): Event => ({ _tag: "Read", server })
const reconfigure = (server: number, ...voters: number[]): Event => ({ _tag: "Reconfigure", server, voters })
const kill = (server: number): Event => ({ _tag: "PowerLoss", server, seed: 0 })
const transfer: Event = { _tag: "Transfer", server: 1, leader: 2 }
const failDisk: Event = { _tag: "FailDisk", server: 1 }
const loseDisk: Event = { _tag: "LoseDisk", server: 1 }
const deliver = (value: number): FullLogOutput => ({ _tag: "Deliver", value })
const reply = (id: number, ...values: number[]): FullLogOutput => ({ _tag: "Reply", id, values })
const verdictOf = async (world: World) => (await judges(world, undefined))()(world)

it.each([read(1), transfer, reconfigure(1, 1, 2), failDisk, loseDisk])("$_tag needs a declaration", (event) => {
  expect(take(worldOf(onPropose()), event)).toBeUndefined()
})

describe("Linearizable", () => {
  /** Each request causes the outputs at its position. */
  const replying = (outputs: readonly (readonly FullLogOutput[])[]) =>
    worldOf((input) => outputs[("id" in input ? input.id : "value" in input ? input.value : 0) - 1] ?? [], undefined, {
      supportsReads: true,
    })
  const confirmed = [deliver(1), reply(1, 1)]

  it.each<[string, boolean, Event[], FullLogOutput[][]]>([
    ["a current read", true, [propose(1), read(2)], [confirmed, [reply(2, 1)]]],
    ["a read that misses a confirmed value", false, [propose(1), read(2)], [confirmed, [reply(2)]]],
    ["a read that misses an unconfirmed value", true, [propose(1), read(2)], [[deliver(1)], [reply(2)]]],
    ["a read that misses the result of a read", false, [propose(1), read(1), read(2)], [[deliver(1)], [reply(2, 1)], [reply(3)]]],
    ["a read that began before the confirmation", true, [read(1), propose(1)], [[], [deliver(2), reply(2, 2), reply(1)]]],
    ["a read of an uncommitted value", false, [propose(1), read(1)], [[], [reply(2, 1)]]],
    ["the reply for another proposal", false, [propose(1), propose(1)], [[], [deliver(1), reply(2, 1)]]],
    ["a reply at another server", true, [propose(1), read(1), read(2)], [confirmed, [], [reply(2)]]],
    ["a reply after a restart", true, [propose(1), read(1), reboot(), read(1)], [confirmed, [], [reply(2)]]],
  ])("for %s: %s", async (_, holds, events, outputs) => {
    expect(await verdictOf(after(replying(outputs), ...events))).toBe(holds ? undefined : "Linearizable")
  })

  it("names the reply that makes a read stale", () => {
    const steps = stepsFrom(logWalk.step, replying([confirmed, [reply(2)]]), [propose(1), read(2)])
    expect(lines(steps)[1]).toContain("REPLIES to read 2: [], STALE: a reply before this request had [1]")
  })

  it("has no verdict for a reply without a request", () => {
    expect(() => after(replying([[reply(7)]]), read(1))).toThrow("replies to 7, which is no request")
  })

  it("has no verdict for a delivered read", () => {
    expect(() => after(replying([[deliver(1)]]), read(1))).toThrow("delivers 1, which nobody has proposed")
  })
})

it.each([
  [true, "AtMostOnce"],
  [false, undefined],
])("a repeated value with deliversOnce %s violates %s", async (deliversOnce, expected) => {
  expect(await verdictOf(after(worldOf(onPropose(deliver(1), deliver(1)), undefined, { deliversOnce }), propose(1)))).toBe(expected)
})

it.each([
  [true, 70],
  [false, 0],
])("with needsBoundedDrift %s, a timeout advances another clock by %d ms", (needsBoundedDrift, nowMs) => {
  const first = worldOf(onPropose(), () => [{ _tag: "SetTimer", timer: "tick", afterMs: 70 }], { needsBoundedDrift })
  expect(inputsOf(after(first, { _tag: "Timeout", server: 1 }, propose(2)), 2)).toEqual([{ _tag: "Propose", value: 1, nowMs }])
})

it("AtMostOnce alone has no verdict without its declaration", async () => {
  await expect(judges(worldOf(onPropose()), "AtMostOnce")).rejects.toThrow("needs the declaration deliversOnce")
})

describe("a disk", () => {
  const writing = (...more: FullLogOutput[]) =>
    worldOf(
      onPropose(append("a", "1"), { _tag: "Sync" }, ...more),
      ({ hasLostDisk }) => (hasLostDisk === true ? [append("lost", "!"), { _tag: "Sync" }] : []),
      {
        toleratesFailedSync: true,
        toleratesLostDisk: true,
        supportsMembershipChanges: true,
      },
    )

  it("discards the changes of a failed sync, and tells the adapter", () => {
    const world = after(writing(), failDisk, propose(1), { _tag: "RepairDisk", server: 1 }, propose(1))
    expect([filesOf(world), inputsOf(world, 1).map(({ isDiskFailing }) => isDiskFailing)]).toEqual([{ a: "1" }, [true, undefined]])
  })

  it("does not begin to fail during a sync", () => {
    expect(take(after(writing(), slowly(propose(1))), failDisk)).toBeUndefined()
  })

  it("excuses Fail only after a failed sync", () => {
    const crashed = after(writing({ _tag: "Fail", why: "error" }), failDisk, propose(1))
    expect(serverIn(crashed, 1)).toMatchObject({ process: undefined, failure: undefined })
    expect(serverIn(after(crashed, { _tag: "Start", server: 1 }, propose(1)), 1).failure).toBe("error")
  })

  it("does not excuse a wrong value before Fail", async () => {
    const stops = (value: number): FullLogOutput[] => (value === 2 ? [{ _tag: "Sync" }, { _tag: "Fail", why: "error" }] : [])
    const first = worldOf((input) => ("value" in input ? [deliver(input.value), ...stops(input.value)] : []), undefined, {
      toleratesFailedSync: true,
    })
    expect(await verdictOf(after(first, propose(2), failDisk, propose(1)))).toBe("PrefixAgreement")
  })

  it("is lost at most once, and never with membership changes", () => {
    const lost = after(writing(), propose(1), loseDisk, { _tag: "Start", server: 1 }, reboot())
    expect(filesOf(lost)).toEqual({ lost: "!" })
    const others = [
      take(lost, { ...loseDisk, server: 2 }),
      take(lost, reconfigure(2, 1, 2)),
      take(after(writing(), reconfigure(2, 1, 2)), loseDisk),
    ]
    expect(others).toEqual([undefined, undefined, undefined])
  })
})

describe("Progress", () => {
  const voting = (outgoing: readonly number[] = []) =>
    worldOf((input) => ("voters" in input ? [{ _tag: "Voters", voters: input.voters, outgoing }] : []), undefined, {
      supportsMembershipChanges: true,
    })

  it.each<[string, World, Event[], number | undefined]>([
    ["one of three voters", voting(), [], undefined],
    ["a removed server", voting(), [reconfigure(1, 1, 2)], undefined],
    ["one of two voters", voting(), [reconfigure(1, 1, 3)], 3],
    ["one of two outgoing voters", voting([1, 3]), [reconfigure(1, 1, 2)], 3],
  ])("starts %s only if a quorum needs it", (_, first, events, expected) => {
    expect(missingVoter(after(first, ...events, kill(3)))?.id).toBe(expected)
  })

  it.each([
    [true, []],
    [false, ["Progress"]],
  ])("with stopsRemovedServers %s, a removal that lasts violates %j", (stopsRemovedServers, expected) => {
    const first = worldOf(
      (input) => ("value" in input ? [{ _tag: "Lead", epoch: 1 }, deliver(input.value)] : []),
      () => [{ _tag: "Voters", voters: [1, 2] }],
      { supportsMembershipChanges: true, stopsRemovedServers },
    )
    const removed = after(first, reconfigure(1, 1, 2))
    expect(take(removed, reconfigure(1, 1, 2, 3)) === undefined).toBe(stopsRemovedServers)
    expect(runFaultFreePhase(logWalk, removed, new Random(1), (world, event) => logWalk.step(world, event).world).violated).toEqual(
      expected,
    )
  })

  it("accepts a transfer to another server if the first target leads already", () => {
    const first = worldOf(
      (input, earlier) => {
        if ("message" in input) return [deliver(Number(input.message))]
        if ("value" in input) return [1, 2, 3].map((to) => ({ _tag: "Send", to, message: `${input.value}` }))
        const isServer3 = earlier.every(({ _tag }) => _tag !== "Compact")
        const leads = input._tag === "Compact" || ("leader" in input && input.leader === 3 && isServer3)
        return leads ? [{ _tag: "Lead", epoch: earlier.length }] : []
      },
      () => [{ _tag: "Voters", voters: [1, 2] }],
      { supportsTransfers: true },
    )
    const late = after(first, transfer, { _tag: "Compact", server: 2 }, { _tag: "Compact", server: 1 })
    expect(runFaultFreePhase(logWalk, late, new Random(1), (world, event) => logWalk.step(world, event).world).violated).toEqual([])
  })

  it("shows the step in which a server fails, also among repeated ones", () => {
    const first = worldOf((_, earlier) => (earlier.length === 2 ? [{ _tag: "Fail", why: "full" }] : []))
    expect(repetitions(stepsFrom(logWalk.step, first, [1, 1, 1].map(propose)), 10).at(-1)).toMatch(/^ +13 +Propose.*FAILS: full/)
  })

  it("counts on the vote of a promoted server only if it has heard from no leader since the command", () => {
    const first = worldOf(
      (input) => {
        if ("voters" in input) return [{ _tag: "Voters", voters: input.voters }]
        return input._tag === "Propose"
          ? [
              { _tag: "Lead", epoch: 1 },
              { _tag: "Send", to: 3, message: "Entries" },
            ]
          : []
      },
      undefined,
      { supportsMembershipChanges: true },
    )
    const demoted = after(first, reconfigure(1, 1, 2), reconfigure(2, 1, 2), reconfigure(3, 1, 2))
    // The second command finds the first change pending, so only `promoted` knows who has missed it.
    const adopted = after(demoted, reconfigure(1, 1, 2, 3), reconfigure(2, 1, 2, 3))
    const promoted: World = { ...adopted, change: { adopted: [1, 2], reached: [] } }
    const entries: Event = { _tag: "Receive", server: 3, from: 1, text: "Entries", newer: 0 }
    const worlds = [promoted, after(promoted, propose(1)), after(promoted, propose(1), entries), adopted].map((one) => after(one, kill(1)))
    expect(worlds.map((world) => missingVoter(world, uninformedIn(world))?.id)).toEqual([undefined, 1, 1, 1])
  })

  it("has no verdict for an unknown voter", () => {
    expect(() => after(voting(), reconfigure(1, 0, 1))).toThrow("reports the voter 0")
  })

  /** The goal that zoocheck's peer misses after these events, if it gets no further event of one kind. */
  const goalWithout = (ignored: Event["_tag"] | undefined, events: readonly Event[]) => {
    let world = logWalk.beginning({ servers: 3, variant: 0, progressMs: 5000 }, { mutant: undefined })
    const walk: typeof logWalk = { ...logWalk, settle: (phase) => [missedGoal(phase) ?? "none"] }
    const settle = () =>
      runFaultFreePhase(
        walk,
        world,
        new Random(1),
        (before, event) => (world = event._tag === ignored ? before : logWalk.step(before, event).world),
      )
    settle()
    world = after(world, ...events)
    return settle().violated[0]
  }

  it.each<[Event, string]>([
    [read(1), "a read gets a reply"],
    [transfer, "a transfer makes server 1 the leader"],
    [reconfigure(3, 2, 3), "membership changes make all servers voters again"],
  ])("demands that $_tag works", (event, goal) => {
    expect([goalWithout(event._tag, [event]), goalWithout(undefined, [event])]).toEqual([goal, "none"])
  })
})

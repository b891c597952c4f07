/** The simulation of the full server: it repeats itself, passes, and finds losses. */
import { afterAll, describe, expect, it } from "vitest"
import { replayOf } from "../../../../properties/campaigns/server/former-runs.ts"
import type { ObservedPlan as Plan } from "./player.ts"
import { playerOf } from "./player.ts"

const plan: Plan = { seed: 61, seconds: 0, leftOut: [], skipsSyncs: false }

describe("a simulated run", () => {
  const players = [playerOf(undefined), playerOf(undefined)] as const
  afterAll(() => {
    for (const player of players) player.close()
  })

  /** The first run from this seed on that counts each of these coverage points `timesMin` times. A change of the server can change what a seed does. */
  const firstWith = async (from: Plan, points: readonly RegExp[], timesMin = 1) => {
    for (let run = from; run.seed < from.seed + 50; run = { ...run, seed: run.seed + 1 }) {
      const outcome = await players[0].play(run)
      expect(outcome.wrong, replayOf(run)).toEqual([])
      const counted = Object.entries(outcome.counts).flatMap(([name, times]) => (times >= timesMin ? name : []))
      if (points.every((point) => counted.some((name) => point.test(name)))) return { run, outcome }
    }
    return expect.fail(`no run has ${points.join(" and ")}`)
  }

  it("is determined by its seed, also after other runs", async () => {
    const [one, other] = players
    const first = await one.play(plan)
    const second = await one.play({ ...plan, seed: 80 })
    expect(first.steps).toBeGreaterThan(1000)
    expect(first.acknowledged).toBeGreaterThan(0)
    expect(second.fingerprint).not.toBe(first.fingerprint)
    expect(await other.play({ ...plan, seed: 80 })).toEqual(second)
    expect(await one.play(plan)).toEqual(first)
  })

  it("uses the tickTime of its plan", async () => {
    const [usual, short] = [await players[0].play(plan), await players[0].play({ ...plan, tickTimeMs: 400 })]
    expect(short.acknowledged).toBeGreaterThan(0)
    expect(short.simulatedMs).toBeLessThan(usual.simulatedMs)
  })

  it.each([80, 133])("with the seed %i finds nothing wrong", async (seed) => {
    const outcome = await players[0].play({ ...plan, seed })
    expect(outcome.wrong).toEqual([])
    expect(outcome.epochs).toBeGreaterThan(0)
  })

  it("with the clients of the campaign service finds nothing wrong, reaches rare coverage points, and repeats itself", async () => {
    const { run, outcome } = await firstWith({ ...plan, seed: 894229031, subject: "service" }, [
      /^session moved$/,
      /^write without its client$/,
    ])
    expect((await players[1].play(run)).fingerprint).toBe(outcome.fingerprint)
  })

  it("lets servers change to TLS while clients write, finds nothing wrong, and repeats itself", async () => {
    const { run, outcome } = await firstWith(
      { ...plan, seed: 15, seconds: 8, subject: "service", conditions: ["tls"] },
      [/restarted for TLS/],
      2,
    )
    expect(await players[1].play(run)).toEqual(outcome)
  })

  it.each(["sessions", "disturbances", "neighbours", "crowds"] as const)(
    "with the clients of the condition %s finds nothing wrong",
    async (condition) => {
      const outcome = await players[0].play({ ...plan, seed: 1, seconds: 8, subject: "service", conditions: [condition] })
      expect(outcome.wrong).toEqual([])
      expect(Object.keys(outcome.counts)).toContainEqual(expect.stringMatching(`^${condition}: `))
    },
  )

  const conditions = [
    ["amounts", 301, "snapshots written"],
    ["standalone", 214, "standalone servers awaited by new ones"],
    ["credentials", 705, "starts"],
    ["kerberos", 13, "faults of Kerberos"],
    ["minority", 801, "starts"],
  ] as const

  it.each(conditions)("with the condition %s finds nothing wrong", async (condition, seed, counted) => {
    await firstWith({ ...plan, seed, conditions: [condition] }, [new RegExp(`^${counted}$`)])
  })

  it.each(conditions)("with the condition %s repeats itself, and changes no later run", async (condition, seed, counted) => {
    const [one, other] = players
    const usual = await one.play({ ...plan, seed })
    const { run, outcome } = await firstWith({ ...plan, seed, conditions: [condition] }, [new RegExp(`^${counted}$`)])
    expect(outcome.fingerprint).not.toBe(usual.fingerprint)
    expect((await other.play(run)).fingerprint).toBe(outcome.fingerprint)
    expect((await one.play({ ...plan, seed })).fingerprint).toBe(usual.fingerprint)
  })

  it("with the condition aimed begins faults at events, and finds nothing wrong", async () => {
    await firstWith({ ...plan, seed: 8, conditions: ["aimed"] }, [/^faults aimed at /])
  })

  it("finds writes that are acknowledged before they are durable", async () => {
    const { wrong } = await players[0].play({ ...plan, skipsSyncs: true })
    expect(wrong[0]).toMatch(
      /^AdvertisedIsDurable: server \d sends [A-Z]+ .*, but after a power loss its (?:accepted|current)Epoch can be 0$/,
    )
  })
})

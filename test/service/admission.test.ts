/** fast-check drives the admission alone, with clients of any sizes and speeds, and judges only what they and the memory show. */
import fc from "fast-check"
import { expect, it } from "vitest"
import { usualSizes } from "../../src/base/sizes.ts"
import * as Admission from "../../src/service/admission.ts"
import { admissionWith } from "./alone.ts"

const smallBytes = 10
const sizes = { ...usualSizes.service, smallWriteBytes: smallBytes, busyOutstandingBytes: 2000, outstandingShareBytes: 100 }

type Request = { readonly isWrite: boolean; readonly bytes: number }

/** Speeds are bytes in each step. From `failsAt` on, the client is frozen, or has left. */
type Plan = {
  readonly requests: readonly Request[]
  readonly speed: number
  readonly beginsAt: number
  readonly failure: "freezes" | "leaves" | undefined
  readonly failsAt: number
}

type Run = { readonly plans: readonly Plan[]; readonly room: number; readonly commitSpeed: number; readonly outstandingMax: number }

const costOf = ({ isWrite, bytes }: Request): Admission.Cost =>
  isWrite ? { isOrdered: true, bytes, answerBytes: 0 } : { isOrdered: false, bytes: 1, answerBytes: bytes > smallBytes ? bytes : 0 }

const play = ({ plans, room, commitSpeed, outstandingMax }: Run) => {
  let [step, isReviewDue, credit, peakBytes] = [0, false, 0, 0]
  const lines = new Set<string | undefined>()
  const admission = admissionWith({
    sizes,
    outstandingMax,
    outstandingBytesMax: room / 10,
    readAheadBytesMax: 100,
    smallOutputBytesMax: 100,
    roomBytes: () => room,
    nowMs: () => step * Admission.reviewMs,
    planReview: () => void (isReviewDue = true),
  })
  const proposed: { readonly bytes: number; readonly commit: () => void }[] = []

  const clients = plans.map((plan) => {
    const client = { plan, left: [...plan.requests], stored: 0, unsent: 0, waits: false, end: undefined as string | undefined, doneAt: -1 }
    const pending: Admission.Cost[] = []
    const setUnsent = (bytes: number): void => Admission.unsent(ticket, (client.unsent = client.end === undefined ? bytes : 0))
    const close = (why: string): void => {
      client.end ??= why
      client.stored = 0
      Admission.leave(ticket)
      setUnsent(0)
    }
    // A waiting client asks again only after this call, so a missing one leaves it waiting for ever.
    const ticket = Admission.ticketOf(admission, { changed: () => void (client.waits = false), close })
    const commit = (): void => {
      do {
        const cost = pending.shift()!
        Admission.dequeued(ticket, cost, true)
        setUnsent(client.unsent + cost.answerBytes)
      } while (pending[0]?.isOrdered === false)
    }
    const send = (cost: Admission.Cost, speed: number): boolean => {
      if (client.stored === 0 && speed > 0) Admission.stored(ticket, (client.stored = Math.min(cost.bytes, smallBytes)))
      if (client.stored === 0) return false
      if (client.stored < cost.bytes) {
        if ((client.waits = !Admission.mayReceive(ticket, cost.bytes))) return false
        Admission.stored(ticket, (client.stored = Math.min(client.stored + speed, cost.bytes)))
        Admission.arrived(ticket, client.stored)
        if (client.stored < cost.bytes) return false
      }
      Admission.received(ticket)
      if (client.unsent > 0) {
        Admission.decline(ticket)
        Admission.stored(ticket, client.stored)
        return false
      }
      if ((client.waits = !Admission.mayHandle(ticket, cost))) return false
      if (cost.isOrdered) proposed.push({ bytes: cost.bytes, commit })
      if (cost.isOrdered || pending.length > 0) {
        pending.push(cost)
        Admission.queued(ticket, cost)
      } else setUnsent(cost.answerBytes)
      Admission.stored(ticket, (client.stored = 0))
      return true
    }
    const act = (): void => {
      const failure = step >= plan.failsAt ? plan.failure : undefined
      if (failure === "leaves") close("left")
      if (client.end !== undefined || step < plan.beginsAt) return
      const speed = failure === undefined ? plan.speed : 0
      setUnsent(Math.max(client.unsent - speed, 0))
      while (!client.waits && client.left.length > 0 && send(costOf(client.left[0]!), speed)) client.left.shift()
      lines.add(ticket.line)
      if (client.doneAt < 0 && client.left.length + pending.length + client.unsent === 0) client.doneAt = step
    }
    return Object.assign(client, { act, close })
  })

  const healthy = clients.filter(({ plan }) => plan.failure === undefined)
  for (; step < 100_000 && healthy.some(({ doneAt, end }) => doneAt < 0 && end === undefined); step += 1) {
    for (const { act } of clients) act()
    const sizesInMemory = [...clients.map(({ stored, unsent }) => stored + unsent), ...proposed.map(({ bytes }) => bytes)]
    peakBytes = Math.max(
      peakBytes,
      sizesInMemory.reduce((sum, bytes) => sum + bytes, 0),
    )
    credit = proposed.length === 0 ? 0 : credit + commitSpeed
    for (; proposed.length > 0 && proposed[0]!.bytes <= credit; proposed.shift()!.commit()) credit -= proposed[0]!.bytes
    if (!isReviewDue) continue
    isReviewDue = false
    Admission.review(admission)
  }
  const ends = healthy.map(({ doneAt, end }) => end ?? (doneAt < 0 ? "starves" : "served"))
  for (const { close } of clients) close("the run is over")
  for (const { commit } of proposed) commit()
  return { ends, peakBytes, admission, clients, lines }
}

const plans = (bytesMax: number) =>
  fc.array(
    fc.record({
      requests: fc.array(
        fc.record({ isWrite: fc.boolean(), bytes: fc.oneof(fc.constant(smallBytes), fc.integer({ min: 1, max: bytesMax })) }),
      ),
      speed: fc.constantFrom(50, 200, 100_000),
      beginsAt: fc.nat(5),
      failure: fc.constantFrom(undefined, undefined, undefined, "freezes", "leaves"),
      failsAt: fc.nat(30),
    }),
    { maxLength: 80, size: "max" },
  )

it.each([1000, 20_000])("each client that keeps sending and reading is served within the memory, with sizes up to %i", (bytesMax) => {
  const lines = new Set<string | undefined>()
  const run = fc.record({
    plans: plans(bytesMax),
    room: fc.constantFrom(2000, 10_000),
    commitSpeed: fc.constantFrom(100, 100_000),
    outstandingMax: fc.constantFrom(1, 10, 1000),
  })
  const property = fc.property(run, (drawn) => {
    const { ends, peakBytes, admission, ...seen } = play(drawn)
    for (const line of seen.lines) lines.add(line)
    expect(ends.filter((end) => end !== "served")).toEqual([])
    // One upload, one write and two answers can exceed their limits.
    expect(peakBytes).toBeLessThanOrEqual(1.2 * drawn.room + 4 * bytesMax + drawn.plans.length * smallBytes)
    const { waiting, claimedBytes, slowBytes, count, largeBytes, excessBytes, uploading, behind } = admission
    const left = [
      Admission.usedBytes(admission),
      waiting,
      claimedBytes,
      slowBytes,
      count,
      largeBytes,
      excessBytes,
      uploading.size,
      behind.size,
    ]
    expect(left.filter((value) => value !== 0)).toEqual([])
  })
  fc.assert(property, { seed: 1, numRuns: bytesMax > 1000 ? 20 : 200 })
  expect([...lines]).toEqual(expect.arrayContaining(["requests", "own", "window", "answers", bytesMax > 1000 ? "slow" : "small"]))
})

it("a quick write passes slow uploads that need several times the memory", () => {
  const upload = { requests: [{ isWrite: true, bytes: 10_000 }], failure: undefined, failsAt: 0 }
  const slow = Array.from({ length: 60 }, () => ({ ...upload, speed: 40, beginsAt: 0 }))
  const { clients, ends, lines } = play({
    plans: [{ ...upload, speed: 10_000, beginsAt: 50 }, ...slow],
    room: 200_000,
    commitSpeed: 100_000,
    outstandingMax: 1000,
  })
  expect([clients[0]?.doneAt, new Set(ends), lines.has("slow")]).toEqual([51, new Set(["served"]), true])
})

it("a moderate upload is not interrupted for slow ones", () => {
  const upload = { requests: [{ isWrite: true, bytes: 10_000 }], failure: undefined, failsAt: 0 }
  const slow = Array.from({ length: 60 }, () => ({ ...upload, speed: 40, beginsAt: 0 }))
  const moderate = { ...upload, speed: 1000, beginsAt: 50 }
  const { clients } = play({ plans: [moderate, ...slow], room: 200_000, commitSpeed: 100_000, outstandingMax: 1000 })
  expect(clients[0]?.doneAt).toBe(60)
})

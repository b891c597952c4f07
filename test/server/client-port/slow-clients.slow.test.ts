import { setImmediate as nextTurn } from "node:timers/promises"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { call, framed, openPort } from "./harness.ts"

const kib = 1024

/** A request for an answer of this size in KiB. */
const request = (count: number): Uint8Array => framed(Uint8Array.of(count >> 8, count & 0xff))

const answering = {
  answer: (line: { readonly send: (bytes: Uint8Array) => void }, frame: Uint8Array): void =>
    line.send(framed(new Uint8Array(kib * (((frame[0] ?? 0) << 8) | (frame[1] ?? 0))))),
}

describe("a client that does not read", () => {
  it("pauses only its own requests", async () => {
    const port = await openPort(answering)
    const slow = call(port)
    slow.socket.pause()
    const requests = 200
    slow.send(Buffer.concat(Array.from({ length: requests }, () => request(256))))
    const { frames } = await port.guest(0)
    await frames.until((all) => all.length > 0)
    const friend = call(port)
    for (let round = 0; round < 20; round += 1) {
      friend.send(request(1))
      await friend.frame()
    }
    // All answers together have 50 MiB. The system buffers a part of them, and the port one more answer.
    expect(frames.entries.length).toBeLessThan(requests / 2)
    slow.socket.resume()
    await slow.bytes(requests * (256 * kib + 4))
    expect(frames.entries.length).toBe(requests)
  })

  it("is disconnected when too many bytes wait, but clients with few waiting bytes are not", async () => {
    const port = await openPort({ ...answering, poolBytes: 64 * kib * kib })
    const [slow, friend] = [call(port), call(port)]
    await port.guest(1)
    const [line, other] = port.guests.entries.map((guest) => guest.line).toSorted((a) => (a.port === slow.socket.localPort ? -1 : 1))
    slow.socket.pause()
    const event = new Uint8Array(kib * kib)
    for (let count = 0; count < 100; count += 1) line?.send(event.fill(count))
    expect(port.refusals.entries).toEqual([{ reason: "too_slow", why: expect.stringContaining("events and answers wait") }])
    const guest = port.guests.entries.find((one) => one.line === line)
    await guest?.ended.until((entries) => entries.length === 1)
    other?.send(framed(Uint8Array.of(1)))
    expect(await friend.frame()).toEqual(Uint8Array.of(1))
  })

  it("shows signs of life by sending requests, also behind many others", async () => {
    const port = await openPort(answering)
    const slow = call(port)
    slow.socket.pause()
    slow.send(request(60 * kib))
    const { frames, signs } = await port.guest(0)
    await frames.until((all) => all.length === 1)
    for (let count = 1; count <= 5; count += 1) {
      slow.send(request(1))
      await signs.until((all) => all.length === count)
    }
    // A ping can follow many requests, so the port reads all of these.
    slow.send(Buffer.concat(Array.from({ length: 100_000 }, () => request(0))))
    while (slow.socket.writableLength > 0) await new Promise(setImmediate)
    await signs.until((all) => all.length >= 5 + 600_000 / 65_536)
    expect(frames.entries.length).toBe(1)
    slow.socket.resume()
    await slow.bytes(60 * kib * kib + 4)
    await slow.bytes(5 * (kib + 4) + 100_000 * 4)
    expect(frames.entries.length).toBe(100_006)
  })

  it("shows signs of life by reading, while its requests stay in the socket", async () => {
    const port = await openPort({ ...answering, poolBytes: 100 * kib })
    const slow = call(port)
    slow.socket.pause()
    slow.send(Buffer.concat([request(60 * kib), ...Array.from({ length: 100_000 }, () => request(0))]))
    const { frames, signs } = await port.guest(0)
    await frames.until((all) => all.length === 1)
    await signs.until((all) => all.length > 0)
    const before = signs.entries.length
    slow.socket.resume()
    await slow.bytes(30 * kib * kib)
    expect(signs.entries.length).toBeGreaterThan(before)
  })

  it("cannot exhaust the memory with incomplete requests", async () => {
    const port = await openPort({ ...answering, poolBytes: 1_000_000, settings: { sessionlessTimeoutMs: 300_000 } })
    const begun = (count: number): Uint8Array => {
      const bytes = Buffer.alloc(count)
      bytes.writeInt32BE(1_000_000)
      return bytes
    }
    const little = call(port)
    little.send(request(1).subarray(0, -1))
    const much = [call(port), call(port)]
    for (const client of much) client.send(begun(600_000))
    await port.refusals.until((all) => all.length === 1)
    expect(port.refusals.entries).toEqual([{ reason: "too_slow", why: expect.stringContaining("not continued its request") }])
    await Promise.race(much.map((client) => client.rest()))
    const friend = call(port)
    friend.send(request(1))
    expect((await friend.frame()).length).toBe(kib)
    expect(little.socket.readyState).toBe("open")
  })

  it("does not prevent closing the port", async () => {
    const port = await openPort({ ...answering, flushTimeoutMs: 100 })
    const slow = call(port)
    slow.socket.pause()
    slow.send(request(20 * kib))
    const { frames } = await port.guest(0)
    await frames.until((all) => all.length === 1)
    await port.close()
  })
})

describe("large requests that exceed the memory together", () => {
  const poolBytes = 4096 * kib
  const large = (kibs: number): Uint8Array => framed(new Uint8Array(kibs * kib))

  it("all arrive, with any sizes and speeds", async () => {
    const sender = fc.record({
      kibs: fc.array(fc.integer({ min: 1, max: 1000 }), { minLength: 1, maxLength: 3 }),
      pieceKibs: fc.integer({ min: 8, max: 60 }),
    })
    const property = fc.asyncProperty(fc.array(sender, { minLength: 15, maxLength: 20 }), async (senders) => {
      const port = await openPort({ poolBytes, answer: (line, frame) => line.send(framed(new Uint8Array(frame.length / kib))) })
      const sending = senders.map(async ({ kibs, pieceKibs }) => {
        const client = call(port)
        const bytes = Buffer.concat(kibs.map(large))
        for (let at = 0; at < bytes.length; at += pieceKibs * kib) {
          client.send(bytes.subarray(at, at + pieceKibs * kib))
          await nextTurn()
        }
        for (const length of kibs) expect(await client.frame()).toHaveLength(length)
      })
      await Promise.all(sending)
    })
    await fc.assert(property, { seed: 1, numRuns: 10, endOnFailure: true })
  })

  it("get the room of clients that stall", async () => {
    const port = await openPort({ ...answering, poolBytes, settings: { sessionlessTimeoutMs: 300_000 } })
    for (let client = 0; client < 6; client += 1) call(port).send(large(1000).subarray(0, -1))
    await port.refusals.until((all) => all.length > 0)
    const friend = call(port)
    friend.send(large(1000))
    expect(await friend.frame()).toHaveLength(0)
  })
})

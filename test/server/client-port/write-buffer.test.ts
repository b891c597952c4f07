import { EventEmitter } from "node:events"
import type { Socket } from "node:net"
import fc from "fast-check"
import { describe, expect, it } from "vitest"
import { sharedOutgoing, type Outgoing, writeBuffer } from "../../../src/server/client-port/write-buffer.ts"
import { usualServerSizes } from "../../../src/server/system/sizes.ts"

const socketBufferBytes = 65_536

/** A simulated socket whose client reads everything immediately, or nothing until `read(true)`. */
const client = (outgoing: Outgoing) => {
  const written: Buffer[] = []
  let isReading = true
  let waiting = 0
  const socket = Object.assign(new EventEmitter(), {
    destroyed: false,
    cork: () => undefined,
    uncork: () => undefined,
    write: (bytes: Buffer) => {
      // Waiting bytes are read later from the same memory. Others are copied now.
      written.push(isReading ? Buffer.from(bytes) : bytes)
      waiting += isReading ? 0 : bytes.length
      return waiting + bytes.length < socketBufferBytes
    },
  })
  Object.defineProperty(socket, "writableLength", { get: () => waiting })
  const heard = { caughtUp: 0, progressed: 0, tooSlow: 0 }
  const output = writeBuffer(socket as unknown as Socket, outgoing, {
    caughtUp: () => void (heard.caughtUp += 1),
    progressed: () => void (heard.progressed += 1),
    tooSlow: () => void (heard.tooSlow += 1),
  })
  return {
    output,
    heard,
    written,
    all: () => Buffer.concat(written),
    read: (reads: boolean) => {
      isReading = reads
      if (!reads) return
      waiting = 0
      socket.emit("drain")
    },
  }
}

const inOneTurn = ({ turn }: Outgoing, work: () => void): void => {
  turn.begin()
  work()
  turn.end()
}

describe("the write buffer of a client", () => {
  it("combines all data of a turn into one write", () => {
    const outgoing = sharedOutgoing(() => 2 ** 20, usualServerSizes)
    const [one, other] = [client(outgoing), client(outgoing)]
    inOneTurn(outgoing, () => {
      const answer = new Uint8Array(20)
      for (let count = 0; count < 1000; count += 1) {
        answer.fill(count)
        one.output.send(answer)
        if (count < 3) other.output.send(answer)
      }
    })
    expect([one.written.length, other.written.length]).toEqual([1, 1])
    expect([one.all().length, one.all()[999 * 20]]).toEqual([20_000, 999 & 0xff])
    expect([...other.all()]).toEqual([0, 1, 2].flatMap((byte) => Array.from({ length: 20 }, () => byte)))
  })

  it("writes data outside of a turn when the current call stack is finished", async () => {
    const { output, all, written } = client(sharedOutgoing(() => 2 ** 20, usualServerSizes))
    output.send(Uint8Array.of(1))
    output.send(Uint8Array.of(2))
    expect(written).toEqual([])
    await new Promise((resolve) => process.nextTick(resolve))
    expect([written.length, ...all()]).toEqual([1, 1, 2])
  })

  it("delivers all data in order, and counts no waiting bytes in the end", () => {
    const size = fc.oneof(fc.nat({ max: 100 }), fc.nat({ max: 5000 }), fc.nat({ max: 200_000 }))
    const step = fc.record({ who: fc.nat({ max: 2 }), sizes: fc.array(size, { maxLength: 8 }), reads: fc.boolean() })
    fc.assert(
      fc.property(fc.array(step, { maxLength: 30 }), (steps) => {
        const outgoing = sharedOutgoing(() => Number.POSITIVE_INFINITY, usualServerSizes)
        const clients = [client(outgoing), client(outgoing), client(outgoing)]
        const sent: Buffer[][] = [[], [], []]
        let next = 0
        for (const { who, sizes, reads } of steps) {
          inOneTurn(outgoing, () => {
            for (const length of sizes) {
              next += 1
              const bytes = Buffer.alloc(length, next)
              sent[who]?.push(Buffer.from(bytes))
              clients[who]?.output.send(bytes)
              bytes.fill(0)
            }
          })
          clients[who]?.read(reads)
        }
        for (const [who, one] of clients.entries()) {
          one.read(true)
          expect(one.all().equals(Buffer.concat(sent[who] ?? []))).toBe(true)
          expect(one.output.isBehind()).toBe(false)
        }
        expect([outgoing.behind, outgoing.behindBytes]).toEqual([0, 0])
      }),
    )
  })

  it("disconnects the client with the most waiting bytes when the common limit is exceeded", () => {
    const outgoing = sharedOutgoing(() => 1_000_000, usualServerSizes)
    const [much, little] = [client(outgoing), client(outgoing)]
    for (const one of [much, little]) one.read(false)
    inOneTurn(outgoing, () => {
      little.output.send(new Uint8Array(100_000))
      for (let count = 0; count < 9; count += 1) much.output.send(new Uint8Array(100_000))
    })
    expect([much.heard.tooSlow, little.heard.tooSlow]).toEqual([0, 0])
    little.output.send(new Uint8Array(100_000))
    expect(little.heard.tooSlow).toBe(0)
    much.output.send(new Uint8Array(100_000))
    expect(much.heard.tooSlow).toBe(1)
  })
})

import { EventEmitter } from "node:events"
import type { Socket } from "node:net"
import fc from "fast-check"
import { describe, expect, it } from "vitest"
import { sharedOutgoing, type Outgoing, writeBuffer } from "../../../src/server/client-port/write-buffer.ts"
import { usualServerSizes } from "../../../src/server/system/sizes.ts"
import { type Admission, ticketOf, usedBytes } from "../../../src/service/admission.ts"
import { admissionWith } from "../../service/alone.ts"

const socketBufferBytes = 65_536

/** A simulated socket whose client reads everything immediately, or nothing until `read(true)`. */
const client = (outgoing: Outgoing, admission: Admission = admissionWith()) => {
  const callbacks: (() => void)[] = []
  const written: Buffer[] = []
  let isReading = true
  let waiting = 0
  const socket = Object.assign(new EventEmitter(), {
    destroyed: false,
    cork: () => undefined,
    uncork: () => undefined,
    write: (bytes: Buffer, sent?: () => void) => {
      if (sent !== undefined) callbacks.push(sent)
      // Waiting bytes are read later from the same memory. Others are copied now.
      written.push(isReading ? Buffer.from(bytes) : bytes)
      waiting += isReading ? 0 : bytes.length
      return waiting + bytes.length < socketBufferBytes
    },
  })
  Object.defineProperty(socket, "writableLength", { get: () => waiting })
  const heard = { tooSlow: 0 }
  const ticket = ticketOf(admission, { changed: () => undefined, close: () => void (heard.tooSlow = 1) })
  const output = writeBuffer(socket as unknown as Socket, outgoing, ticket, { caughtUp: () => undefined, hasRead: () => undefined })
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
      for (const sent of callbacks.splice(0)) sent()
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
    const outgoing = sharedOutgoing(usualServerSizes)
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

  it("does not reuse a buffer whose bytes the operating system has not taken yet", () => {
    const outgoing = sharedOutgoing(usualServerSizes)
    const [slow, other] = [client(outgoing), client(outgoing)]
    slow.read(false)
    inOneTurn(outgoing, () => slow.output.send(Uint8Array.of(1)))
    inOneTurn(outgoing, () => other.output.send(Uint8Array.of(2)))
    expect([...slow.all(), ...other.all()]).toEqual([1, 2])
  })

  it("keeps no more memory than it counts for a client that is behind", () => {
    const outgoing = sharedOutgoing(usualServerSizes)
    const { output, written, read } = client(outgoing)
    read(false)
    for (const length of [100_000, 100, 100_001, 20_000, 100_002]) inOneTurn(outgoing, () => output.send(new Uint8Array(length)))
    output.finish()
    const buffers = new Set(written.map(({ buffer }) => buffer))
    expect([...buffers].reduce((sum, { byteLength }) => sum + byteLength, 0)).toBe(320_103)
  })

  it("writes data outside of a turn when the current call stack is finished", async () => {
    const { output, all, written } = client(sharedOutgoing(usualServerSizes))
    output.send(Uint8Array.of(1))
    output.send(Uint8Array.of(2))
    expect(written).toEqual([])
    await new Promise((resolve) => process.nextTick(resolve))
    expect([written.length, ...all()]).toEqual([1, 1, 2])
  })

  it("delivers all data in order, and counts no waiting bytes in the end", () => {
    const size = fc.oneof(fc.nat({ max: 100 }), fc.nat({ max: 5000 }), fc.nat({ max: 200_000 }), fc.constant(100_000))
    const step = fc.record({ who: fc.nat({ max: 2 }), sizes: fc.array(size, { maxLength: 8 }), reads: fc.boolean() })
    fc.assert(
      fc.property(fc.array(step, { maxLength: 30 }), (steps) => {
        const outgoing = sharedOutgoing(usualServerSizes)
        const admission = admissionWith()
        const clients = [0, 1, 2].map(() => client(outgoing, admission))
        const sent: Buffer[][] = [[], [], []]
        let next = 0
        for (const { who, sizes, reads } of steps) {
          inOneTurn(outgoing, () => {
            for (const length of sizes) {
              next += 1
              const bytes = Buffer.alloc(length, next % 2).fill(next, 0, Math.min(length, 20))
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
        expect([outgoing.bodies.size, usedBytes(admission)]).toEqual([0, 0])
      }),
    )
  })

  it("keeps one copy of a node that many slow clients read", () => {
    const [outgoing, admission] = [sharedOutgoing(usualServerSizes), admissionWith()]
    const clients = Array.from({ length: 10 }, () => client(outgoing, admission))
    for (const [xid, { read, output }] of clients.entries()) {
      read(false)
      output.send(new Uint8Array(1_000_000).fill(xid, 4, 8))
    }
    expect(usedBytes(admission)).toBeLessThan(2_000_000)
    for (const { output } of clients) output.forget()
    expect(usedBytes(admission)).toBe(0)
  })

  it("disconnects only the client with most events when they exceed the memory", () => {
    const [outgoing, admission] = [sharedOutgoing(usualServerSizes), admissionWith({ roomBytes: () => 3_000_000 })]
    const [much, little] = [client(outgoing, admission), client(outgoing, admission)]
    for (const one of [much, little]) one.read(false)
    for (let count = 0; count < 4000 && much.heard.tooSlow === 0; count += 1)
      inOneTurn(outgoing, () => {
        little.output.send(new Uint8Array(200))
        much.output.send(new Uint8Array(1000))
      })
    expect([much.heard.tooSlow, little.heard.tooSlow, Math.round(usedBytes(admission) / 1e6)]).toEqual([1, 0, 3])
  })
})

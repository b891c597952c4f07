/**
 * Keeps the buffers of clients with TLS small. Node.js encrypts each write into a buffer of its size, and keeps that until the connection
 * ends. So one large answer to each client would more than double the memory of all connections.
 */
import type { Duplex } from "node:stream"

/** A write of this size fits into Node's usual buffer of 16 KiB, with the header of its record. */
const sliceBytes = 16_000

/** A paused socket stops reading at this size, after the present record. */
const readAheadBytes = 1024

type Done = (error?: Error | null) => void
type Chunk = { readonly chunk: Buffer | string; readonly encoding: BufferEncoding }

const originalOf = (socket: Duplex) => Object.getPrototypeOf(socket) as Required<Duplex>

function* slicesOf(chunks: readonly Chunk[]): Generator<Buffer, undefined> {
  for (const { chunk, encoding } of chunks) {
    const bytes = typeof chunk === "string" ? Buffer.from(chunk, encoding) : chunk
    for (let at = 0; at < bytes.length; at += sliceBytes) yield bytes.subarray(at, at + sliceBytes)
  }
}

const writeInSlices = (socket: Duplex, chunks: readonly Chunk[], done: Done): void => {
  const slices = slicesOf(chunks)
  const writeNext: Done = (error) => {
    const slice = slices.next().value
    if (error || slice === undefined) done(error)
    else originalOf(socket)._write.call(socket, slice, "buffer" as BufferEncoding, writeNext)
  }
  writeNext()
}

/**
 * Creates the function that limits the buffers of a new socket. Each slice takes a turn of the event loop, so the first `largeMax` open
 * sockets with large writes may keep large buffers.
 */
export const secureBuffers = (largeMax = 64): ((socket: Duplex) => void) => {
  const large = new Set<Duplex>()

  const mayWrite = (socket: Duplex, bytes: number): boolean => {
    if (bytes <= sliceBytes || large.has(socket)) return true
    if (large.size >= largeMax) return false
    large.add(socket.once("close", () => large.delete(socket)))
    return true
  }

  function write(this: Duplex, chunk: Chunk["chunk"], encoding: BufferEncoding, done: Done): void {
    if (mayWrite(this, chunk.length)) originalOf(this)._write.call(this, chunk, encoding, done)
    else writeInSlices(this, [{ chunk, encoding }], done)
  }

  function writeAll(this: Duplex, chunks: Chunk[], done: Done): void {
    if (mayWrite(this, this.writableLength)) originalOf(this)._writev.call(this, chunks, done)
    else writeInSlices(this, chunks, done)
  }

  return (socket) => {
    socket._write = write
    socket._writev = writeAll
    // A TLS server of Node.js ignores this option. If a release renames the field, a paused socket reads 64 KiB ahead.
    Object.assign(Reflect.get(socket, "_readableState") ?? {}, { highWaterMark: readAheadBytes })
  }
}

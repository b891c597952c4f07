/**
 * The set of fingerprints of visited states. It is a hash table with open addressing, whose memory threads can share. A fingerprint has two halves of 32
 * bits, which are never 0, because 0 marks an empty place.
 */

/** The memory of a table: for each place, the two halves of a fingerprint. The number of places is a power of two. */
export type VisitedMemory = Int32Array

/** An empty table with this number of places. */
export const visitedMemory = (places: number, shared: boolean): VisitedMemory =>
  new Int32Array(shared ? new SharedArrayBuffer(places * 8) : new ArrayBuffer(places * 8))

/** The number of places in a table. */
export const placesIn = (memory: VisitedMemory): number => memory.length / 2

/** Adds a fingerprint. Returns true if it is new. Only one thread may use the table. */
export const visit = (memory: VisitedMemory, low: number, high: number): boolean => {
  const l = low === 0 ? 1 : low
  const h = high === 0 ? 1 : high
  const mask = memory.length - 2
  for (let at = ((l ^ Math.imul(h, 0x9e3779b1)) << 1) & mask; ; at = (at + 2) & mask) {
    const found = memory[at]
    if (found === 0) {
      memory[at] = l
      memory[at + 1] = h
      return true
    }
    if (found === l && memory[at + 1] === h) return false
  }
}

/** Adds a fingerprint while other threads use the table. For equal fingerprints, exactly one call returns true. */
export const visitTogether = (memory: VisitedMemory, low: number, high: number): boolean => {
  const l = low === 0 ? 1 : low
  const h = high === 0 ? 1 : high
  const mask = memory.length - 2
  for (let at = ((l ^ Math.imul(h, 0x9e3779b1)) << 1) & mask; ; at = (at + 2) & mask) {
    let found = Atomics.load(memory, at)
    if (found === 0) {
      found = Atomics.compareExchange(memory, at, 0, l)
      if (found === 0) {
        Atomics.store(memory, at + 1, h)
        return true
      }
    }
    if (found !== l) continue
    // The low halves are equal. The thread that has taken the place may not have written the high half yet.
    let other = Atomics.load(memory, at + 1)
    while (other === 0) other = Atomics.load(memory, at + 1)
    if (other === h) return false
  }
}

/** Copies the fingerprints to a table of twice the size. */
export const doubled = (memory: VisitedMemory, shared: boolean): VisitedMemory => {
  const larger = visitedMemory(memory.length, shared)
  for (let at = 0; at < memory.length; at += 2) {
    const low = memory[at] as number
    if (low !== 0) visit(larger, low, memory[at + 1] as number)
  }
  return larger
}

/** The probability that two of `distinct` states have the same fingerprint of 64 bits: at most n² / 2^65. */
export const collisionProbability = (distinct: number): number => distinct ** 2 / 2 ** 65

/**
 * A hash table of rows with numbers and one text. Objects in maps would need four times the memory, and make each garbage collection longer.
 *
 * The rows have no gaps, so the memory shrinks with their number. There are as many buckets as rows: a new row splits one bucket, and a
 * removal merges two (linear hashing). Therefore no operation copies the table.
 */

/** The index if there is no row. */
export const none = -1

/** The numbers of a row that its user defines, from 0 on. */
const ownFields = 8

/** The hash of the row, the next row in its bucket, and the first row in the bucket that has this row's index. */
const keyField = ownFields
const chainField = ownFields + 1
const bucketField = ownFields + 2
const width = ownFields + 3

const pageBits = 12
const pageRows = 1 << pageBits
const pageMask = pageRows - 1

/** The memory of a row outside the JavaScript heap, and on it without the text, in bytes. */
export const rowBytes = { outside: 4 * width, heap: 8 } as const

/** The highest power of 2 up to a positive number. */
const highestBit = (number: number): number => 1 << (31 - Math.clz32(number))

export class Rows {
  readonly #numbers: Int32Array[] = []
  readonly #texts: string[][] = []
  count = 0

  get(row: number, field: number): number {
    return (this.#numbers[row >> pageBits] as Int32Array)[(row & pageMask) * width + field] as number
  }

  set(row: number, field: number, value: number): void {
    const page = this.#numbers[row >> pageBits] as Int32Array
    page[(row & pageMask) * width + field] = value
  }

  textOf(row: number): string {
    return (this.#texts[row >> pageBits] as string[])[row & pageMask] as string
  }

  #setText(row: number, text: string): void {
    const page = this.#texts[row >> pageBits] as string[]
    page[row & pageMask] = text
  }

  keyOf(row: number): number {
    return this.get(row, keyField)
  }

  #bucketOf(key: number): number {
    const mask = -1 >>> Math.clz32(this.count)
    return (key & mask) < this.count ? key & mask : key & (mask >> 1)
  }

  /** The first row of the bucket that has all rows with this key, among others. */
  firstFor(key: number): number {
    return this.count === 0 ? none : this.get(this.#bucketOf(key), bucketField)
  }

  /** The next row in the same bucket. */
  after(row: number): number {
    return this.get(row, chainField)
  }

  #enter(row: number): void {
    const bucket = this.#bucketOf(this.keyOf(row))
    this.set(row, chainField, this.get(bucket, bucketField))
    this.set(bucket, bucketField, row)
  }

  /** Replaces the reference to a row in its bucket. */
  #redirect(row: number, to: number): void {
    const bucket = this.#bucketOf(this.keyOf(row))
    let before = this.get(bucket, bucketField)
    if (before === row) return this.set(bucket, bucketField, to)
    while (this.after(before) !== row) before = this.after(before)
    this.set(before, chainField, to)
  }

  /** Enters the rows of a bucket again, after the number of buckets has changed. */
  #spread(bucket: number): void {
    let row = this.get(bucket, bucketField)
    this.set(bucket, bucketField, none)
    while (row !== none) {
      const next = this.after(row)
      this.#enter(row)
      row = next
    }
  }

  /** Adds a row, and returns its index. The caller sets all its own fields. */
  add(key: number, text: string): number {
    const row = this.count
    if (row >> pageBits === this.#numbers.length) {
      this.#numbers.push(new Int32Array(pageRows * width))
      this.#texts.push(Array<string>(pageRows).fill(""))
    }
    this.count += 1
    this.set(row, bucketField, none)
    if (row > 0) this.#spread(row - highestBit(row))
    this.set(row, keyField, key)
    this.#setText(row, text)
    this.#enter(row)
    return row
  }

  changeKey(row: number, key: number): void {
    this.#redirect(row, this.after(row))
    this.set(row, keyField, key)
    this.#enter(row)
  }

  /** Removes a row. The last row takes its index. */
  remove(row: number): void {
    const last = this.count - 1
    this.#redirect(row, this.after(row))
    if (row !== last) {
      this.#redirect(last, row)
      for (let field = 0; field < bucketField; field += 1) this.set(row, field, this.get(last, field))
      this.#setText(row, this.textOf(last))
    }
    this.#setText(last, "")
    this.count = last
    this.#spread(last)
    // One empty page stays, because watches that have fired are soon set again.
    if (last > (this.#numbers.length - 2) * pageRows) return
    this.#numbers.pop()
    this.#texts.pop()
  }

  /** Lists the rows in portions, each of which is valid until the next change. A key belongs to one portion, even if rows change in between. */
  *portions(): Generator<readonly number[]> {
    const step = highestBit((this.count >> 8) + 1)
    for (let lowBits = 0; lowBits < step && this.count > 0; lowBits += 1) {
      const portion: number[] = []
      for (let bucket = this.#bucketOf(lowBits); bucket < this.count; bucket += step)
        for (let row = this.get(bucket, bucketField); row !== none; row = this.after(row))
          if ((this.keyOf(row) & (step - 1)) === lowBits) portion.push(row)
      yield portion.sort((one, other) => one - other)
    }
  }
}

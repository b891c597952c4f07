// Interns the values of one run of the checker: each value that occurs in a state gets one canonical object and a 32-bit number. Two
// values have the same number if and only if they are equal.
import type { StateOverflow } from "../store/state-store.ts"
import type { SavedList } from "../checkpoint/saved-list.ts"
import { ModelValue, StringValue } from "./atom.ts"
import { CanonicalObjects } from "./canonical-objects.ts"
import { ContentTable, headerOf, kindOf, kinds, numberIn, type ContentMemory } from "./content-table.ts"
import { domainOfSet, emptyTuple, sequenceDomain, type Domain } from "./domain.ts"
import { booleanSet, emptySet, FiniteSet } from "./finite-set.ts"
import { LazyFunction } from "./lazy-function.ts"
import { FunctionValue, SetValue, type Value } from "./shape.ts"
import { toText } from "./text.ts"

/**
 * Small integers need no object, because their number contains the integer itself. Integers outside `-smallLimit..(smallLimit - 1)` do not
 * fit, and are interned like other values.
 */
const smallLimit = 2 ** 29

/** The layout of the numbers: odd for interned objects, 2 and 6 for FALSE and TRUE, `4 * n` for small integers. */
const falseId = 2
const trueId = 6

/** Memory that the value tables of several threads share, so that equal values have the same number in all of them. */
export type ValueMemory = ContentMemory & {
  /** By the serial number of each text, the numbers of the string and of the model value; 0 if there is none. */
  readonly texts: Int32Array
}

/** A text, with the numbers of its string and of its model value. */
export type Atom = readonly [text: string, string: number, modelValue: number]

/**
 * Interns values bottom-up: equal parts become one object, so composite values are equal if their parts are identical. Values
 * that contain a string or a model value work only with the value table that created this string or model value.
 */
export class ValueTable {
  readonly #strings = new Map<string, StringValue>()
  readonly #models = new Map<string, ModelValue>()
  /** TLC numbers strings and model values together, by the first occurrence of their text. */
  readonly #serials = new Map<string, number>()
  readonly #contents = new ContentTable()
  /** The index of an object is half its number, rounded down. Released objects are created from their contents at their next use. */
  #objects = new CanonicalObjects()
  #objectBytesMax = Number.POSITIVE_INFINITY
  /** The domains of functions that are not sequences, by the header of these functions. */
  #domains = new Map<number, Domain>()
  #texts: Int32Array | null = null
  readonly #onRenumbered: (() => void)[] = []
  /** Called before a new text gets its serial number. */
  onNewText: (() => void) | null = null

  constructor() {
    // These values are global objects, which all value tables use. Each table interns them first, so they have the same number in every
    // table.
    for (const value of [emptySet, emptyTuple, booleanSet]) this.encode(value)
  }

  /** The serial number of a text. Texts must be registered in the order in which TLC reads them in the specification. */
  serial(text: string): number {
    let serial = this.#serials.get(text)
    if (serial === undefined) {
      this.onNewText?.()
      serial = this.#serials.size
      this.#serials.set(text, serial)
    }
    return serial
  }

  /** All texts of strings and model values. The index of a text is its serial number. */
  get texts(): readonly string[] {
    return [...this.#serials.keys()]
  }

  /** The number of texts. */
  get textCount(): number {
    return this.#serials.size
  }

  /** The string with this text. */
  string(text: string): StringValue {
    let value = this.#strings.get(text)
    if (value === undefined) {
      value = new StringValue(text, this.serial(text), this)
      this.#strings.set(text, value)
    }
    return value
  }

  /** The model value with this name. */
  modelValue(name: string): ModelValue {
    let value = this.#models.get(name)
    if (value === undefined) {
      value = new ModelValue(name, this.serial(name), this)
      this.#models.set(name, value)
    }
    return value
  }

  /** The model value with this name, if the configuration has declared one. */
  knownModelValue(name: string): ModelValue | undefined {
    return this.#models.get(name)
  }

  /** The number of a value. Interns a new value. Fails if the value contains a set or function that cannot be enumerated. */
  encode(value: Value): number {
    if (typeof value === "number") return value < smallLimit && value >= -smallLimit ? value << 2 : this.#encodeLarge(value)
    if (typeof value === "boolean") return value ? trueId : falseId
    const id = value.id
    if (id !== 0 && this.#objects.get(id >>> 1) === value) return id
    if (value instanceof FunctionValue) return this.#encodeFunction(value)
    if (value instanceof FiniteSet) return this.#encodeSet(value)
    return this.#encodeOther(value)
  }

  /** The number of a value if it is known without comparing its parts, and null otherwise. */
  knownNumber(value: Value): number | null {
    if (typeof value === "number") return value < smallLimit && value >= -smallLimit ? value << 2 : null
    if (typeof value === "boolean") return value ? trueId : falseId
    return value.id !== 0 && this.#objects.get(value.id >>> 1) === value ? value.id : null
  }

  /** Returns the value to which `encode` gave this number. */
  decode(id: number): Value {
    if ((id & 1) === 1) return this.#objects.get(id >>> 1) ?? this.#restore(id)
    if ((id & 2) === 2) return id === trueId
    return id >> 2
  }

  /** The canonical object for a value. */
  intern(value: Value): Value {
    return typeof value === "object" ? this.decode(this.encode(value)) : value
  }

  /**
   * The canonical object for a function with another value for the key at `index`. `from` and `to` are the numbers of the old function and of the new
   * value.
   */
  updated(target: FunctionValue, from: number, index: number, value: Value, to: number): FunctionValue {
    const contents = this.#contents
    if (contents.part(from >>> 1, index) === to) return target
    const result = contents.indexOfChanged(from >>> 1, index, to)
    const known = this.#objects.get(result)
    if (known instanceof FunctionValue) return known
    const values = target.values.slice()
    values[index] = typeof value !== "object" || value.id === to ? value : this.decode(to)
    const fresh = new FunctionValue(target.domain, values)
    this.#add(result, fresh)
    return fresh
  }

  /**
   * Releases the objects of composite values. They are created again from their contents when they are needed. Returns the number of released
   * objects.
   */
  releaseAll(): number {
    return this.#objects.releaseAll()
  }

  /** Releases the object with this number, but not its parts. */
  release(id: number): void {
    if ((id & 1) === 1) this.#objects.release(id >>> 1)
  }

  /** The number of parts of the value with this number; 0 if it is not a set or function. */
  partCount(id: number): number {
    const header = (id & 1) === 0 ? 0 : this.#contents.header(id >>> 1)
    return kindOf(header) === kinds.integer ? 0 : this.#contents.length(header)
  }

  /** The number of interned objects. */
  get count(): number {
    return this.#contents.end
  }

  /** The number of integers in the contents of all values. */
  get contentsLength(): number {
    return this.#contents.contentsEnd
  }

  /** An estimate of the memory of the interned objects, in bytes. */
  get byteEstimate(): number {
    return this.#objects.bytes + this.#contents.bytes
  }

  /** Copies all contents to `memory`, which other threads can then join. Fails with `memoryFull` if it is too small. */
  share(memory: ValueMemory): void {
    this.#encodeTexts()
    this.#contents.share(memory)
    this.#strings.forEach(({ serial, id }) => (memory.texts[2 * serial] = id))
    this.#models.forEach(({ serial, id }) => (memory.texts[2 * serial + 1] = id))
  }

  /** Shares the memory of another thread. This thread must have the same texts. The numbers of all values change at the first call. */
  join(memory: ValueMemory): void {
    this.#contents.join(memory)
    if (this.#texts !== null) return
    this.#renumber(memory.texts)
    this.#encodeTexts()
    for (const renumbered of this.#onRenumbered) renumbered()
  }

  /** Creates all objects again after the contents were replaced. `texts` contains the numbers of the strings and model values. */
  #renumber(texts: Int32Array): void {
    this.#texts = texts
    const values = this.#objects.values()
    this.#objects = new CanonicalObjects()
    this.#domains = new Map()
    // The parts of a value precede it.
    for (const value of values) {
      if (typeof value === "object" && !(value instanceof LazyFunction)) value.id = 0
      this.encode(value)
    }
  }

  /** The texts in the order of their serial numbers, with the numbers of the string and of the model value; 0 if there is none. */
  get atoms(): readonly Atom[] {
    return this.texts.map((text) => [text, this.#strings.get(text)?.id ?? 0, this.#models.get(text)?.id ?? 0])
  }

  /** Adds the contents that are not in these lists yet. If several threads share them, all others must then call `startNewBlocks`. */
  save(positions: SavedList, contents: SavedList): void {
    this.#contents.save(positions, contents)
  }

  /** Uses a disk for contents that do not fit into a part of the memory, and limits the memory for objects (see `releaseSurplus`). */
  useDisk(overflow: StateOverflow): void {
    this.#contents.useDisk(overflow)
    this.#objectBytesMax = overflow.bytes / 16
  }

  /** Releases the objects if they need too much memory. The values of states that wait for their expansion are the largest part. */
  releaseSurplus(): void {
    this.#objects.limit(this.#objectBytesMax)
  }

  /** True if some contents are on a disk, so that other threads cannot join. */
  get isOnDisk(): boolean {
    return this.#contents.isOnDisk
  }

  /** See `ContentTable`. */
  startNewBlocks(): void {
    this.#contents.startNewBlocks()
  }

  /** Continues with the values of another run of the same specification. The numbers of all values change. */
  restore(positions: SavedList, contents: SavedList, atoms: readonly Atom[]): void {
    this.#contents.restore(positions, contents)
    for (const [text] of atoms) this.serial(text)
    this.#renumber(Int32Array.from(atoms.flatMap(([, string, model]) => [string, model])))
    for (const [text, string, model] of atoms) {
      if (string !== 0) this.encode(this.string(text))
      if (model !== 0) this.encode(this.modelValue(text))
    }
    for (const renumbered of this.#onRenumbered) renumbered()
  }

  /** Ends the sharing. The other threads must no longer use the memory, and this thread continues in it. */
  leave(): void {
    this.#contents.leave()
  }

  /** Calls `renumbered` when the numbers of the values have changed. */
  onRenumbered(renumbered: () => void): void {
    this.#onRenumbered.push(renumbered)
  }

  #encodeTexts(): void {
    for (const text of this.#serials.keys()) this.encode(this.string(text))
    for (const value of this.#models.values()) this.encode(value)
  }

  #encodeLarge(value: number): number {
    const contents = this.#contents
    const start = contents.partsEnd
    contents.push(value)
    return (contents.indexOf(headerOf(kinds.integer, 1), start) << 1) | 1
  }

  #encodeFunction(value: FunctionValue): number {
    const { domain, values } = value
    const header = domain.isSequence || domain.owner === this.#domains ? domain.header : this.#headerOf(domain)
    const contents = this.#contents
    const start = contents.partsEnd
    for (let i = 0; i < values.length; i += 1) contents.push(this.encode(values[i]!))
    const index = contents.indexOf(header, start)
    const id = (index << 1) | 1
    // The object of this value may have been released, but other values can still contain it.
    if (value.id === id) this.#add(index, value)
    else if (this.#objects.get(index) === undefined) {
      const canonical = domain.isSequence ? domain : this.#domainOf(header)
      const fresh = value.id === 0 && domain === canonical ? value : new FunctionValue(canonical, values)
      fresh.values = this.#partsOf(index, values)
      this.#add(index, fresh)
    }
    return id
  }

  #encodeSet(value: FiniteSet): number {
    const { items } = value
    const contents = this.#contents
    const start = contents.partsEnd
    for (let i = 0; i < items.length; i += 1) contents.push(this.encode(items[i]!))
    const index = contents.indexOf(headerOf(kinds.set, items.length), start)
    const id = (index << 1) | 1
    if (value.id === id) this.#add(index, value)
    else if (this.#objects.get(index) === undefined) {
      const fresh = value.id === 0 ? value : new FiniteSet(items)
      fresh.items = this.#partsOf(index, items)
      this.#add(index, fresh)
    }
    return id
  }

  #encodeOther(value: Exclude<Value, number | boolean | FunctionValue | FiniteSet>): number {
    if (value instanceof StringValue || value instanceof ModelValue) return this.#encodeAtom(value)
    const start = this.#contents.partsEnd
    try {
      return value instanceof SetValue ? this.#encodeSet(new FiniteSet(value.elements())) : this.#encodeFunction(value.force())
    } catch (error) {
      // An infinite set has no number.
      this.#contents.discard(start)
      throw error
    }
  }

  #encodeAtom(value: StringValue | ModelValue): number {
    if (value.source !== this) throw new TypeError(`${toText(value)} belongs to another value table`)
    const shared = this.#texts?.[2 * value.serial + (value instanceof ModelValue ? 1 : 0)] ?? 0
    const index = shared === 0 ? this.#contents.add() : shared >>> 1
    value.id = (index << 1) | 1
    this.#objects.set(index, value)
    return value.id
  }

  /** The header of the functions with this domain. */
  #headerOf(domain: Domain): number {
    const id = this.encode(domain.set)
    domain.header = headerOf(kinds.function, id >>> 1)
    domain.owner = this.#domains
    if (!this.#domains.has(domain.header)) this.#domains.set(domain.header, domain)
    return domain.header
  }

  /** The domain of the functions with this header. */
  #domainOf(header: number): Domain {
    const known = this.#domains.get(header)
    if (known !== undefined) return known
    const set = this.decode((numberIn(header) << 1) | 1)
    if (!(set instanceof SetValue)) throw new TypeError("a domain is not a set")
    const domain = domainOfSet(set)
    this.#headerOf(domain)
    return domain
  }

  #restore(id: number): Value {
    const index = id >>> 1
    const contents = this.#contents
    const header = contents.header(index)
    const kind = kindOf(header)
    if (kind === kinds.integer) return contents.part(index, 0)
    const length = contents.length(header)
    const parts = emptyList(length)
    for (let i = 0; i < length; i += 1) parts[i] = this.decode(contents.part(index, i))
    const value =
      kind === kinds.set
        ? new FiniteSet(parts)
        : new FunctionValue(kind === kinds.sequence ? sequenceDomain(length) : this.#domainOf(header), parts)
    this.#add(index, value)
    return value
  }

  /** The canonical objects of the parts of a value. */
  #partsOf(index: number, values: readonly Value[]): readonly Value[] {
    const parts = emptyList(values.length)
    for (let i = 0; i < values.length; i += 1) {
      const part = values[i]!
      if (typeof part !== "object") {
        parts[i] = part
        continue
      }
      const id = this.#contents.part(index, i)
      parts[i] = part.id === id ? part : this.decode(id)
    }
    return parts
  }

  #add(index: number, value: FunctionValue | FiniteSet): void {
    value.id = (index << 1) | 1
    this.#objects.set(index, value)
  }
}

/** Copies of parts of this array have the same internal representation, so that the code for all values is fast. */
const list: readonly Value[] = Array.from({ length: 1024 }, () => false)

/** An array whose elements the caller must replace. */
const emptyList = (length: number): Value[] => (length > list.length ? Array.from({ length }, () => false) : list.slice(0, length))

// Strings and model values. Each value table (see value-table.ts) creates only one object for each of them, so equal values are the same
// object.

/**
 * Creates string values. The value table implements this type. Each string has a reference to its value table, so that operators such as
 * `\o`, which concatenates strings, can create new strings.
 */
export type StringSource = { readonly string: (text: string) => StringValue }

/** A TLA+ string. Only value tables create strings, one object per text. */
export class StringValue {
  readonly text: string
  /** The position in the order of strings. TLC sorts strings in the order in which it first reads their text (see model/text-order.ts). */
  readonly serial: number
  readonly source: StringSource
  /** The value's number in the value table; 0 until it is interned. */
  id = 0

  constructor(text: string, serial: number, source: StringSource) {
    this.text = text
    this.serial = serial
    this.source = source
  }
}

/** A model value, which the configuration declares. It differs from every other value. */
export class ModelValue {
  readonly name: string
  /** The type letter of a model value (`A` for `A_x`); null for an untyped one. */
  readonly type: string | null
  /** The position in the order of model values. Strings have numbers from the same sequence. */
  readonly serial: number
  readonly source: StringSource
  /** The value's number in the value table; 0 until it is interned. */
  id = 0

  constructor(name: string, serial: number, source: StringSource) {
    this.name = name
    this.source = source
    this.type = name.length > 2 && name[1] === "_" ? name.slice(0, 1) : null
    this.serial = serial
  }
}

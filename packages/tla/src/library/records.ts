// Creates and reads records with fixed field names.
import { functionOf } from "../value/function-building.ts"
import * as rt from "../value/runtime.ts"
import type { Value } from "../value/value.ts"
import type { ValueTable } from "../value/value-table.ts"

/** `[a |-> 1, b |-> 2]` */
export const recordOf = (valueTable: ValueTable, fields: Readonly<Record<string, Value>>): Value =>
  functionOf(
    Object.keys(fields).map((name) => valueTable.string(name)),
    Object.values(fields),
  )

/** `record.name` */
export const fieldOf = (record: Value, name: string, valueTable: ValueTable): Value => rt.field(record, valueTable.string(name))

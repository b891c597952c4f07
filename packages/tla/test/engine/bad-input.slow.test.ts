// Every wrong specification or configuration leads to one error message with the position, the mistake, and the correction if there is only
// one. Evaluation errors also contain the enclosing expressions and the state. SANY or TLC 1.7.4 also rejects each of these inputs unless
// it is marked `stricter`.
import { describe, expect, it } from "vitest"
import { expectedOf, messageOf } from "./bad-input/bad-input.ts"
import { rows as applications } from "./bad-input/applications.ts"
import { rows as checks } from "./bad-input/checks.ts"
import { rows as configuration } from "./bad-input/configuration.ts"
import { rows as formulas } from "./bad-input/formulas.ts"
import { rows as kinds } from "./bad-input/kinds.ts"
import { rows as levels } from "./bad-input/levels.ts"
import { rows as modules } from "./bad-input/modules.ts"
import { rows as names } from "./bad-input/names.ts"

const tables = { modules, names, levels, configuration, checks, formulas, kinds, applications }

describe.each(Object.entries(tables))("%s", (_, rows) => {
  it.each(rows.map((row) => [row.name, row] as const))("%s", async (_name, row) => {
    expect(await messageOf(row)).toBe(expectedOf(row))
  })
})

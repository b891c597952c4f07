// Generates expressions that are true if an action has a successor: `ENABLED A`, and `A \cdot B` between two known states.
import type { Expr } from "../syntax/ast.ts"
import { actionCode, checkComplete } from "./actions.ts"
import { Block, appendBlock, booleanCode } from "./block.ts"
import type { Code } from "./block.ts"
import type { AssignedSet } from "./continuation.ts"
import type { Environment, Mode } from "./environment.ts"
import type { Generator, SuccessorTests } from "./generator.ts"
import { variableName } from "./operands.ts"

/** Generates a search for a successor that passes the test of `found`. The successor is built in separate JavaScript variables. */
const successorTest = (
  g: Generator,
  action: Expr,
  env: Environment,
  block: Block,
  modeOf: (family: string) => Mode,
  found: (family: string, assigned: AssignedSet, block: Block) => void,
): Code => {
  const family = g.newFamily("e")
  const inner = new Block()
  const within = env.withMode(modeOf(family)).withAssigned(new Set())
  actionCode(g, action, within, inner, { isShort: true, run: (assigned, b) => found(family, assigned, b) })
  const result = g.fresh("enabled")
  const slots = Array.from({ length: g.linker.slotCount }, (_, index) => variableName(family, index))
  const saved = g.fresh("saved")
  // Saves the variables in `slots`, because a recursive definition can run this code again before the first run has finished.
  block.push(`const ${saved} = [${slots.join(", ")}];`, `let ${result} = false;`, "try {")
  appendBlock(block, inner)
  block.push(`} catch (error) { if (error !== rt.found) throw error; ${result} = true; } finally { [${slots.join(", ")}] = ${saved}; }`)
  return booleanCode(result)
}

/** The tests of the code generator. A generator receives them, because they import its modules. */
export const successorTests: SuccessorTests = {
  enabled: (g, action, env, block) =>
    successorTest(
      g,
      action,
      env,
      block,
      (family) => ({ current: env.mode.current, next: family, building: family, enabledIn: env.frame }),
      (_family, _assigned, b) => b.push("throw rt.found;"),
    ),
  composition: (g, first, second, env, block) =>
    successorTest(
      g,
      first,
      env,
      block,
      (family) => ({ ...env.mode, next: family, building: family }),
      (family, assigned, b) => {
        const inner = env.withMode({ ...env.mode, current: family })
        checkComplete(g, second, inner, assigned, b)
        b.push(`if (${g.boolean(second, inner, b)}) throw rt.found;`)
      },
    ),
}

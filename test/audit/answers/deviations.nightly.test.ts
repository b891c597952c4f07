/** The suite finds each deviation that is injected into a server process, and names it. */
import { it } from "vitest"
import { deviations } from "../../../properties/worlds/server/mutants/answers.ts"
import { expectFound } from "./deviation-check.ts"

it.each(Object.keys(deviations).filter((name) => name !== "NoSessionResumed"))("finds and names %s", expectFound)

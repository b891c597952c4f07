/** The sizes of a server. A process has the usual ones, and a simulation provides its own. */
import * as Context from "effect/Context"
import { usualSizes } from "../base/sizes.ts"

export const Sizes = Context.Reference("zoocheck/Sizes", { defaultValue: () => usualSizes })

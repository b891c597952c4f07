/** A simulation thread whose servers have one generated mutant. */
import { plantGenerated } from "./generated-hook.ts"

plantGenerated()
await import("../../worlds/server/loading/thread.ts")

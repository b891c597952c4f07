/** Runs `zoocheck` with the deviation that ZOOCHECK_DEVIATION names. The files on the disk stay unchanged. */
import { deviations } from "../../../properties/worlds/server/mutants/answers.ts"
import { plant } from "../../../properties/engine/mutants/loader.ts"

const deviation = deviations[process.env["ZOOCHECK_DEVIATION"] ?? ""]
if (deviation === undefined) throw new RangeError("ZOOCHECK_DEVIATION names no deviation")
plant(deviation.edits)

await import("../../../src/cli/zoocheck/main.ts")

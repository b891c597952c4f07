/** Explores the quick bounds, and writes the code of `src/protocol` that they have not run into the file that its argument names. */
import { writeFileSync } from "node:fs"
import { Coverage, gapsIn } from "../../../../properties/commands/explore/coverage.ts"

const coverage = new Coverage()
const { quickCommand } = await import("../../../../properties/commands/explore/quick.ts")
process.exitCode = await quickCommand([], coverage)
const gaps = [...coverage.total()].flatMap(([file, ran]) => (file.startsWith("src/protocol/") ? gapsIn(file, ran) : []))
writeFileSync(process.argv[2]!, JSON.stringify({ files: [...coverage.total().keys()], gaps }))

/**
 * `npm run explore [-- NAME] [options]`: visits every state that simulated servers can reach within a bound. Exit codes: 0 all properties
 * hold, 1 a property is violated, 2 the result is not decided or the usage is invalid.
 */
import { runsFromSources } from "../../engine/mutants/loader.ts"
import { Coverage } from "./coverage.ts"

const args = process.argv.slice(2)
const isQuick = args.every((arg) => ["--changed", "--json", "--html"].includes(arg))
// The measurement more than doubles the time, and must begin before the server's modules are loaded.
const coverage = isQuick && args.includes("--changed") && runsFromSources ? new Coverage() : undefined

void import("./command.ts").then(async ({ run }) => (process.exitCode = await run(args, isQuick ? { coverage } : undefined)))

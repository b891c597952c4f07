/**
 * `npm run explore [-- NAME] [options]`: visits every state that simulated servers can reach within a bound. Exit codes: 0 all properties
 * hold, 1 a property is violated, 2 the result is undecided or the usage is invalid.
 */
import { runsFromSources } from "../../engine/mutants/loader.ts"
import { endWith } from "../result.ts"
import { Coverage } from "./coverage.ts"

const args = process.argv.slice(2)
const isQuick = args.every((arg, at) => /^--(changed|json|html|since(=.*)?)$/.test(arg) || args[at - 1] === "--since")
const hasEdit = args.some((arg) => /^--(changed|since)/.test(arg))
// The measurement more than doubles the time, and must begin before the server's modules are loaded.
const coverage = isQuick && hasEdit && runsFromSources ? new Coverage() : undefined

endWith(
  "exploration",
  import("./command.ts").then(({ run }) => run(args, isQuick ? { coverage } : undefined)),
)

/** Lets only the result of a check set the exit codes 0 and 1. */
import { exitCodes, verdictOfExitCode } from "../../src/base/verdict.ts"

/** The process can also end without a result: a subject can call process.exit(0) or wait for ever, and a crash has the code of a violation. */
export const endWith = (check: string, result: Promise<number>): void => {
  let hasResult = false
  process.once("exit", (code) => {
    if (hasResult || verdictOfExitCode(code) === "undecided") return
    console.error(`undecided: the ${check} has ended without a result`)
    process.exitCode = exitCodes.undecided
  })
  void result.then((code) => {
    hasResult = true
    process.exitCode = code
  })
}

/** The entry point of `npm run check:trace`. */
import { hasEditedCopies } from "../edited-copies.ts"
import { runCheckTrace } from "./command.ts"

/** The exit code for a trace that could not be checked. The code 1 would mean that it is rejected. */
const uncheckedCode = 2

if (hasEditedCopies()) process.exit(uncheckedCode)

void runCheckTrace(
  process.argv.slice(2),
  (line) => console.log(line),
  (line) => console.error(line),
)
  .catch((error: unknown) => {
    console.error(error)
    return uncheckedCode
  })
  .then((code) => (process.exitCode = code))

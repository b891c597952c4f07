/**
 * `npm run explore -- election|zab|server [options]`: visits every state that simulated servers can reach within a bound. Exit codes: 0 all properties hold, 1 a
 * property is violated, 2 the result is not decided or the usage is invalid.
 */
import { withWorld } from "../host/worlds.ts"
import { known, runWithHelp, UsageError } from "../options.ts"
import { electionSubject } from "../protocol/elections/command.ts"
import { serverSubject } from "../protocol/machine/command.ts"
import { zabSubject } from "../protocol/zab/explorer/command.ts"
import { exploreSubject } from "./command.ts"

const subjects = {
  election: (args: readonly string[]) => exploreSubject(electionSubject, args),
  zab: (args: readonly string[]) => exploreSubject(zabSubject, args),
  server: (args: readonly string[]) => exploreSubject(serverSubject, args),
} as const

type Subject = keyof typeof subjects

const names = Object.keys(subjects) as readonly Subject[]

const help = `npm run explore -- SUBJECT [options]
npm run explore -- --subject FILE [options]

Visits every state that simulated servers can reach within a bound, and checks the properties of each state. The subjects are:

  election   leader election
  zab        discovery, synchronization and broadcast
  server     complete servers: elections, Zab and disks together

--subject FILE explores another implementation of the protocol (examples/README.md).
npm run explore -- SUBJECT --help lists the options.
`

const run = async (given: readonly string[]): Promise<number> => {
  let args = given
  if ((await runWithHelp([], help, async () => ((args = await withWorld("explore", given)), 0))) !== 0) return 2
  // The name may follow the options.
  const subject = names.find((name) => args[0] === name) ?? names.find((name) => args.includes(name))
  if (subject !== undefined) {
    const at = args.indexOf(subject)
    return subjects[subject](args.filter((_, index) => index !== at))
  }
  return runWithHelp(args, help, () => {
    const [name = ""] = args
    if (name === "" || name.startsWith("-")) throw new UsageError(`the subject is missing; choose from ${names.join(", ")}`)
    return subjects[known("subject", name, names)](args.slice(1))
  })
}

void run(process.argv.slice(2)).then((code) => (process.exitCode = code))

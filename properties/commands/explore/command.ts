/** Selects the exploration that the arguments of `npm run explore` name. */
import type { Coverage } from "./coverage.ts"
import { quickCommand } from "./quick.ts"
import { diskCommand } from "./disk.ts"
import { failoverCommand } from "./failover.ts"
import { driftCommand } from "./drift/command.ts"
import { hasEditedCopies } from "../edited-copies.ts"
import { withWorld } from "../subject-worlds.ts"
import { known, runWithHelp, UsageError } from "../../engine/options.ts"
import { electionsExploration } from "./elections.ts"
import { machineExploration } from "./machine.ts"
import { serviceExploration } from "./service.ts"
import { zabExploration } from "./zab.ts"
import { explorationCommand } from "../../engine/explorer/command.ts"

/** Runs an exploration. Its messages use `name`, which can be an alias. */
type Run = (name: string, args: readonly string[]) => Promise<number>

const elections: Run = (name, args) => explorationCommand({ ...electionsExploration, name }, args)
const zab: Run = (name, args) => explorationCommand({ ...zabExploration, name }, args)
const machine: Run = (name, args) => explorationCommand({ ...machineExploration, name }, args)
const service: Run = (name, args) => explorationCommand({ ...serviceExploration, name }, args)

const names = ["elections", "zab", "machine", "service"] as const

/** The explorations by their names and aliases. */
const explorations = { elections, zab, machine, service, election: elections, server: machine }

const isName = (word: string): word is keyof typeof explorations => Object.hasOwn(explorations, word)

const help = `npm run explore [-- --changed | --since COMMIT] [--json | --html]
npm run explore -- NAME [options]
npm run explore -- --subject FILE [options]

Visits every state that simulated servers can reach within a bound, and checks the properties of each state.
Without a name, explores the quick bounds of the default server. --changed then also tells whether they have exercised the
uncommitted edits of src, and --since does so for all edits since a commit. A part of the edit that no bound runs
makes the result undecided. The names are:

  elections  leader election (alias: election)
  zab        discovery, synchronization and broadcast
  machine    the server state machine: elections, Zab and disks together (alias: server)
  service    the client service: leases, holds and early commits

npm run explore -- failover goes through the situations in which an ensemble must elect a leader. It also runs without arguments.
npm run explore -- disk crashes the storage code at each file operation, and checks its recovery. It also runs without arguments.
npm run explore -- drift finds the first step in which code and specification differ.
--subject FILE explores another implementation of the protocol (docs/implementations.md).
npm run explore -- NAME --help lists the options.
`

/** `quick` is set if the arguments ask for all quick bounds. Returns the exit code. */
export const run = async (given: readonly string[], quick?: { readonly coverage: Coverage | undefined }): Promise<number> => {
  if (hasEditedCopies()) return 2
  if (quick !== undefined) return runWithHelp(given, help, () => quickCommand(given, quick.coverage))
  if (given[0] === "failover") return failoverCommand(given.slice(1))
  if (given[0] === "disk") return diskCommand(given.slice(1))
  if (given[0] === "drift") return driftCommand(given.slice(1))
  let args = given
  if ((await runWithHelp([], help, async () => ((args = await withWorld("explore", given)), 0))) !== 0) return 2
  // The name may follow the options.
  const found = args.find(isName)
  if (found !== undefined) return explorations[found](found, args.toSpliced(args.indexOf(found), 1))
  return runWithHelp(args, help, () => {
    const [name = ""] = args
    if (name === "" || name.startsWith("-")) throw new UsageError(`the name of an exploration is missing; choose from ${names.join(", ")}`)
    return explorations[known("exploration", name, names)](name, args.slice(1))
  })
}

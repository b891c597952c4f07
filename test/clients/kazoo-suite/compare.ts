/** Runs kazoo's own tests with Apache's servers, then with zoocheck's, and prints the differences. */
import { findApache } from "../../../properties/campaigns/processes/tools/installation.ts"
import { freePortsInRow } from "../../../properties/campaigns/processes/real/ports.ts"
import { findPython, modules, type Outcome, portsPerRun, runSuite, type Servers } from "./suite.ts"

/** The comparison succeeds if at least this share of the tests that pass with Apache's servers also pass with zoocheck's. */
const requiredShare = 0.99

const outcomesOf = async (python: string, servers: Servers): Promise<ReadonlyMap<string, Outcome>> => {
  const { outcomes } = await runSuite(python, servers, await freePortsInRow(portsPerRun))
  const count = (wanted: Outcome["result"]): number => outcomes.filter(({ result }) => result === wanted).length
  console.log(`${servers._tag.padEnd(8)} ${count("passed")} passed, ${count("failed")} failed, ${count("skipped")} skipped`)
  return new Map(outcomes.map((outcome) => [outcome.test, outcome]))
}

// The servers are killed by a listener of `exit`, which a signal does not emit.
for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => process.exit(130))

const apache = findApache()
const python = findPython()
if (typeof apache === "string" || python === undefined) {
  console.error(typeof apache === "string" ? apache : `there is no Python with ${modules.join(", ")}`)
  process.exit(2)
}
const theirs = await outcomesOf(python, { _tag: "apache", classPath: apache.classPath })
const ours = await outcomesOf(python, { _tag: "zoocheck" })
for (const [test, { result, reason }] of theirs) {
  const own = ours.get(test)
  if (own?.result === result && result === "passed") continue
  console.log(`\n${test}\n  apache    ${result} ${reason}\n  zoocheck  ${own?.result ?? "absent"} ${own?.reason ?? ""}`)
}
const passing = [...theirs.values()].filter(({ result }) => result === "passed")
const passingHere = passing.filter(({ test }) => ours.get(test)?.result === "passed")
console.log(`\n${passingHere.length} of the ${passing.length} tests that pass against Apache's servers pass against zoocheck's`)
process.exitCode = passingHere.length >= requiredShare * passing.length ? 0 : 1

/** `npm start`: shows the three uses of zoocheck. Prints each command before it runs it, and ends with the exit code of the first that fails. */
import { exitCodes } from "../../src/base/verdict.ts"
import { createInterface } from "node:readline"
import { deferred } from "../../src/base/deferred.ts"
import { run, start } from "./commands.ts"

const heading = (text: string): void => console.log(`\n== ${text}\n`)

const { undecided } = exitCodes

/** Audits a new ensemble. `slowness` multiplies all times. The result is undecided unless a leader was killed during the audit. */
const audit = async (slowness: number): Promise<number> => {
  // Each new leader renews all sessions, and the audit waits for abandoned ones to expire. So the interval must exceed their timeouts.
  const ensemble = start(`npx zoocheck ensemble --kill-leader-every ${16 * slowness}`, "background")
  const serving = deferred<void>()
  let servers = ""
  let kills = 0
  createInterface({ input: ensemble.output! }).on("line", (line) => {
    // On a terminal, the line replaces the progress line of the audit.
    console.log(`${process.stdout.isTTY ? "\r\u001b[K" : ""}${line}`)
    servers = /^connect string: (.*)/.exec(line)?.[1] ?? servers
    if (line.includes(" leads epoch ")) serving.resolve()
    if (line.endsWith(" was killed")) kills += 1
  })
  try {
    const early = await Promise.race([serving.promise, ensemble.ended])
    if (early !== undefined) return early || undecided
    const killsBefore = kills
    const limit = slowness === 1 ? "" : ` --timeout ${30 * slowness}`
    console.log()
    // After a gentler signal, the audit would try to remove its nodes from servers that are gone.
    const code = await run(`npx zoocheck audit live ${servers}${limit}`, "SIGKILL")
    return code || (await ensemble.stop()) || (kills > killsBefore ? 0 : undecided)
  } finally {
    await ensemble.stop()
  }
}

const uses: Readonly<Record<string, () => Promise<number>>> = {
  "Check a model: visit every state of the specification in a small ensemble": () => run("npm run check:model -- --model sync"),
  "Run a campaign: fast-check tests the code against the main invariants": () => run("npm run campaign -- --seed 1 --no-keep"),
  "Audit an ensemble: check the replies to clients while its leader is killed": async () => {
    for (let slowness = 1; ; slowness *= 2) {
      const code = await audit(slowness)
      if (code !== undecided || slowness === 4) return code
      console.log("\nThat has not decided the audit of a failover. Repeating it with more time, in case the machine is slow.\n")
    }
  },
}

const main = async (args: readonly string[]): Promise<number> => {
  if (args.length > 0) {
    console.error("npm start has no options. It checks a model, runs a campaign and audits an ensemble, in about three minutes.")
    return args.includes("--help") ? 0 : undecided
  }
  for (const [at, [title, use]] of Object.entries(uses).entries()) {
    heading(`${at + 1} of 3. ${title}`)
    const code = await use()
    if (code === 0) continue
    console.error(`\nnpm start: step ${at + 1} has not passed (exit code ${code}).`)
    return code
  }
  console.log("\nAll three checks have passed. README.md explains the checks, and docs/tour.md the protocol.")
  return 0
}

process.exitCode = await main(process.argv.slice(2))

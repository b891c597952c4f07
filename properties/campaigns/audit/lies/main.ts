/** `npm run campaign -- lies`: tells clients of a healthy ensemble lies that a correct server never tells. The audit must find each of them. */
import { saveHistory } from "../../../../src/audit/live/history-file.ts"
import { flag, integer, runCommand, someOf, text } from "../../../engine/options.ts"
import { type LieName, lieNames, lies, lyingThreads, tell } from "./lies.ts"
import type { Heard } from "./run.ts"

const command = {
  usage: "npm run campaign -- lies [options]",
  about: `Runs simulated healthy ensembles. Proxies between clients and servers change the replies or events in one way, which is called a lie.
The checks of zoocheck audit live must report each lie with the right guarantee.`,
  options: {
    lie: someOf("only these lies", lieNames),
    runs: integer("number of runs with each lie. A run in which there was no opportunity for the lie does not count", 1, 1),
    seed: integer("seed of the first run", 0, 1),
    threads: integer("number of threads", 1, 2),
    verbose: flag("prints all violations"),
    save: text("FILE", "saves the history of the last run, for zoocheck audit live --check"),
  },
  notes: "Exit codes: 0 every lie was reported; 1 otherwise; 2 invalid usage.",
}

/** The number of violations that are printed without `--verbose`. */
const shownMax = 3

/** The result of a run: the guarantee that was reported first, and if it is the right one. */
const resultOf = (name: LieName, { violations }: Heard): { readonly isRight: boolean; readonly text: string } => {
  const { violates } = lies[name]
  const [first] = violations
  const isRight = first?.guarantee === violates
  const also = [...new Set(violations.map(({ guarantee }) => guarantee))].filter((guarantee) => guarantee !== first?.guarantee)
  const reported = first === undefined ? "NOTHING" : `${first.guarantee}${also.length > 0 ? ` (and ${also.join(", ")})` : ""}`
  return { isRight, text: isRight ? reported : `${reported}; expected ${violates}` }
}

const secondsText = (ms: number): string => `${(ms / 1000).toFixed(1)} s`

export const lying = (args: readonly string[]): Promise<number> =>
  runCommand(args, command, async ({ lie: wanted = lieNames, ...options }) => {
    const threads = lyingThreads(options.threads)
    let isGood = true
    let slowest = { lie: "", processorMs: 0 }
    const check = async (lie: LieName): Promise<void> => {
      for (let [left, next] = [options.runs, options.seed]; left > 0; left -= 1) {
        const told = await tell(threads, lie, next)
        if (told === undefined) throw new Error(`${lie}: there was no opportunity from seed ${next} on`)
        const { seed, heard, processorMs } = told
        slowest = processorMs > slowest.processorMs ? { lie, processorMs } : slowest
        next = seed + 1
        if (options.save !== undefined) await saveHistory(options.save, { ...heard, living: heard.last?.sessions })
        const result = resultOf(lie, heard)
        isGood &&= result.isRight
        console.log(`${lie}, seed ${seed}, ${secondsText(processorMs)}: ${result.text}`)
        if (options.verbose || !result.isRight)
          for (const { guarantee, what } of heard.violations.slice(0, options.verbose ? undefined : shownMax))
            console.log(`    ${guarantee}: ${what}`)
      }
    }
    await Promise.all(wanted.map(check)).finally(threads.close)
    console.log(
      `${wanted.length} lies; the longest search was that for ${slowest.lie}, with ${secondsText(slowest.processorMs)} of processor time`,
    )
    return isGood ? 0 : 1
  })

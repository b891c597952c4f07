/** `npm run campaign -- [NAME] [options]`: starts a campaign. */
import { type Campaign, campaigns } from "./campaigns.ts"
import { withStoredCampaign } from "./stored-runs.ts"
import { endWith } from "../result.ts"
import { hasEditedCopies } from "../edited-copies.ts"
import { withWorld } from "../subject-worlds.ts"
import { exclude, known, runWithHelp } from "../../engine/options.ts"

const nameWidth = 18

const linesOf = (group: Campaign["group"]): string =>
  Object.entries(campaigns)
    .filter(([, campaign]) => campaign.group === group)
    .map(
      ([name, { argument = "", about = "" }]) =>
        `  ${name} ${argument}`.padEnd(nameWidth) + about.replaceAll("\n", `\n${" ".repeat(nameWidth)}`),
    )
    .join("\n")

const usage = `npm run campaign -- [NAME] [options]
npm run campaign -- --subject FILE [options]

Runs random tests with faults. Without a name, runs invariants. The main campaigns are:

${linesOf("main")}

--subject FILE tests another implementation of the protocol (docs/implementations.md), in the campaign for the parts that it has.
NAME --help lists the options of a campaign. Every campaign prints its result as a page with --html, or as data with --json.
With --no-keep, no campaign adds a violation to the corpus.`

const otherNames = `Further simulations:

${linesOf("simulated")}

Further campaigns with real servers:

${linesOf("real")}

For contributors, the tests of the checks and tools themselves:

${linesOf("selfTest")}

Aliases: failover, catch-up, recovery and zab-soak for zab --with NAME, and NAME-mutants for mutants NAME.`

const run = async (name: string, given: readonly string[]): Promise<number> => {
  const campaign = campaigns[known("campaign", name, Object.keys(campaigns))]!
  // Campaigns that add nothing to the corpus accept the option, so that one command line fits every campaign.
  const args = campaign.keeps === true ? given : given.filter((arg) => arg !== "--no-keep")
  const lacksPage = campaign.hasPage !== true && args.includes("--html")
  const lacksJson = campaign.hasOnlyLog === true && args.includes("--json")
  if (!lacksPage && !lacksJson) return campaign.run(args)
  exclude({ json: lacksJson, html: lacksPage }, "json", "html")
  const { printLog } = await import("../../engine/report/log-page.ts")
  return printLog(process.argv[1] ?? "", name, args, lacksPage ? "--html" : "--json")
}

const args = process.argv.slice(2)

const help = args.includes("--all") ? `${usage}\n\n${otherNames}` : `${usage}\n--help --all lists the other campaigns.`

/** `--help` after the name of a campaign belongs to that campaign. */
const asksForHelp = ["--help", "-h", "--all"].includes(args[0] ?? "")

endWith(
  "campaign",
  runWithHelp(asksForHelp ? ["--help"] : [], help, async () => {
    const given = await withWorld("campaign", withStoredCampaign(args))
    const [name, ...rest] = given
    if (hasEditedCopies()) return 2
    return name === undefined || name.startsWith("--") ? run("invariants", given) : run(name, rest)
  }),
)

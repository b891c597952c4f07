/** Plays regression cases of the full-server simulation without their mutants, and ignores their witnesses, which a correct edit can move. */
import { readFileSync } from "node:fs"
import { scenarioCampaigns } from "../../properties/commands/campaign/campaigns.ts"
import { createPlayers } from "../../properties/engine/scenarios/player.ts"
import type { StoredRun } from "../../properties/engine/scenarios/stored.ts"
import { textOf } from "../../properties/engine/violation.ts"
import { exitCodes, verdictOf } from "../../src/base/verdict.ts"

const files = process.argv.slice(2)
const campaigns = await scenarioCampaigns()
const { playerOf, close } = createPlayers()
let violations = 0
for (const file of files) {
  const { campaign, scenario } = JSON.parse(readFileSync(file, "utf8")) as StoredRun
  const played = await playerOf(campaigns.find(({ name }) => name === campaign)!).play(scenario)
  for (const violation of played.violations) console.log(`${file}: ${textOf(violation)}`)
  violations = played.violations.length
  if (violations > 0) break
}
await close()
process.exitCode = exitCodes[verdictOf({ violations, gaps: files.length === 0 ? ["no file"] : [] })]

/** Replays stored scenarios. The unchanged code passes each, and each has its witness. */
import { afterAll, expect, it } from "vitest"
import { scenarioCampaigns } from "../../../properties/commands/campaign/campaigns.ts"
import { createPlayer } from "../../../properties/engine/scenarios/player.ts"
import { replayStored, storedRunsOf } from "../../../properties/engine/scenarios/stored.ts"

export const campaigns = await scenarioCampaigns()

export const storedRuns = campaigns.flatMap((campaign) => storedRunsOf(campaign).map((kept) => ({ ...kept, campaign })))

/** The test files that share the runs, so that each fits into a shard. */
const partOf = ({ file, campaign }: (typeof storedRuns)[number]) =>
  !file.startsWith("mutant-") ? "regressions" : campaign.name === "server" ? "server-mutants" : "other-mutants"

export const replayAll = (part: ReturnType<typeof partOf>): void => {
  const players = new Map(campaigns.map((campaign) => [campaign, createPlayer(campaign)]))
  afterAll(() => Promise.all([...players.values()].map(({ close }) => close())))

  it.each(storedRuns.filter((run) => partOf(run) === part))("$file passes, and has its witness", async ({ campaign, file, finding }) => {
    const remedy = `if only the witness is missed: npm run campaign -- mutants renew --file ${file}`
    expect(await replayStored(campaign, players.get(campaign)!, finding), remedy).toEqual({ violations: [], missed: [] })
  })
}

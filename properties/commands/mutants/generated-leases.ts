/** The thread that runs the campaign `leases` with one generated mutant. */
import { parentPort, workerData } from "node:worker_threads"
import { campaign } from "../../campaigns/leases/campaign.ts"
import { scenarios } from "../../campaigns/leases/scenarios.ts"
import { createPlayer } from "../../engine/scenarios/player.ts"
import { playSeed } from "../../engine/scenarios/runs.ts"
import type { Message, Trial } from "./generated.ts"

const { edits, seed } = workerData as Trial

const tell = (message: Message): void => parentPort?.postMessage(message)

const player = createPlayer(campaign, { mutant: { edits } })

for (let run = seed; ; run++) {
  const found = await playSeed(player, { seed: run, scenarios, attempts: 0 })
  tell(found === undefined ? {} : { violated: found.property })
}

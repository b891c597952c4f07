/** The thread that runs the property of the campaign `leases` with one generated mutant. */
import { parentPort, workerData } from "node:worker_threads"
import { falsify } from "../../engine/falsify.ts"
import { startThreads } from "../../engine/threads.ts"
import { leasesProperty, program } from "../../campaigns/leases/property.ts"
import type { Runs } from "../../campaigns/leases/run.ts"
import type { Message, Mutant } from "./generated.ts"

const { generated, seed } = workerData as { readonly generated: Mutant | undefined; readonly seed: number }

const tell = (message: Message): void => parentPort?.postMessage(message)

const threads = startThreads<Runs>(new URL("generated-servers.ts", import.meta.url), 1, { program: program.href, generated })
const property = await leasesProperty(threads, { played: () => tell({}) })

for (let run = seed; ; run++) await falsify(() => property, { seed: run, runs: 1, onViolation: (violated) => tell({ violated }) })

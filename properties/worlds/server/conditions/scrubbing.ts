/** Frequent checks of the files, and bytes that flip while the servers run. */
import { logsIn, snapshotsIn } from "../../../../src/store/storage/directory.ts"
import { pick } from "../../../engine/ensembles.ts"
import type { ConditionDefinition, Run } from "../condition.ts"
import { alone, ofServer, type SimulatedFault } from "../faults/faults.ts"
import { hasHad } from "../faults/growth.ts"
import { bytesOf } from "../system/disk.ts"
import { reach } from "../points.ts"

const flipName = "flipped byte"

/**
 * Flips a byte in the newest snapshot, or in one of the two newest logs. Only the running process reads the wrong byte, as with a faulty
 * page cache. So the server can start again if another fault ends it before the repair, and the checks can read all files.
 */
const flippedByte = ({ simulation: { tree }, repairs }: Run): SimulatedFault =>
  ofServer(flipName, {}, (victim, options) => {
    const { random, ensemble } = options
    const folder = tree.find(victim.folder)
    const names = folder?._tag === "Folder" ? [...folder.written.keys()] : []
    const needed = [...snapshotsIn(names).slice(0, 1), ...logsIn(names).slice(-2)]
    const path = `${victim.folder}/${needed.length === 0 ? "" : pick(random, needed).name}`
    const [file, process] = [tree.find(path), victim.process.running()]
    // A server that reads the wrong byte at its start rightly takes its files for damaged, which the condition `losses` tests.
    if (file?._tag === "File" && process !== undefined && hasHad(ensemble, victim, "ClientPortOpened")) {
      file.flipped = { reader: process, at: random.skewed(0, bytesOf(file).length) }
      repairs().flips(path)
      ensemble.note(`a byte of ${path} flips`)
    } else if (file?._tag === "File" && process !== undefined) reach("flips left out during a start")
    return () => undefined
  })

export const scrubbing = {
  about: "servers check their files every few ticks, and bytes of these files flip",
  campaigns: ["server", "service"],
  share: 0.15,
  shape: ({ tickTimeMs, settings }, { randomOf }) => {
    const random = randomOf(9007)
    return {
      settings: [...settings, `scrub.intervalMs=${random.skewed(tickTimeMs / 4, 5 * tickTimeMs)}`],
      ...(random.chance(0.7) && { certainFault: flipName }),
    }
  },
  open: (run) => {
    if (run.shape.certainFault !== flipName) return {}
    const flip = flippedByte(run)
    return { usualFaults: [flip], faults: ({ isScripted }) => (isScripted ? [alone(flip), alone(flip)] : []) }
  },
} satisfies ConditionDefinition

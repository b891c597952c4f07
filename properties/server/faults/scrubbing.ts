/** The condition `scrubbing`: servers check their files every few ticks, and bytes of these files flip while the servers run. */
import { logsIn, snapshotsIn } from "../../../src/store/storage/directory.ts"
import { pick } from "../../campaign/ensembles.ts"
import { bytesOf } from "../system/disk.ts"
import type { Simulation } from "../ensemble.ts"
import { ofServer, type SimulatedFault } from "./faults.ts"
import { hasLogged } from "./growth.ts"
import type { LogEntry } from "../checks/judging.ts"
import { flipName } from "../shape.ts"

/**
 * Flips a byte in the newest snapshot, or in one of the two newest logs. Only the running process reads the wrong byte, as with a faulty
 * page cache. So the server can start again if another fault ends it before the repair, and the checks can read all files.
 */
export const flippedByte = ({ tree }: Simulation): SimulatedFault =>
  ofServer(flipName, (victim, options) => {
    const { random, ensemble } = options
    const folder = tree.find(victim.folder)
    const names = folder?._tag === "Folder" ? [...folder.written.keys()] : []
    const needed = [...snapshotsIn(names).slice(0, 1), ...logsIn(names).slice(-2)]
    const path = `${victim.folder}/${needed.length === 0 ? "" : pick(random, needed).name}`
    const [file, process] = [tree.find(path), victim.process.running()]
    // A server that reads the wrong byte at its start rightly takes its files for damaged, which the condition `losses` tests.
    if (file?._tag === "File" && process !== undefined && hasLogged(ensemble, victim, / clients are served at /)) {
      file.flipped = { reader: process, at: random.skewed(0, bytesOf(file).length) }
      ensemble.note(`a byte of ${path} flips`)
    }
    return () => undefined
  })

/** Finds reports of damage in files without a flipped byte. Other faults can make a file unreadable, or remove or change it. */
export const falseAlarms = (log: readonly LogEntry[]): readonly string[] => {
  const flipped = new Set<string | undefined>()
  const lost = new Set<number | undefined>()
  return log.flatMap(({ server, text }) => {
    if (server === undefined) flipped.add(/^a byte of (\S+) flips$/.exec(text)?.[1])
    if (server === undefined) lost.add(Number(/^server (\d+) loses /.exec(text)?.[1]))
    const [, path, what = ""] = / - WARN .*? - (\/[^:,]+)(.*); replacing the damaged data/.exec(text) ?? []
    const isFalse = path !== undefined && !flipped.has(path) && !lost.has(server) && !what.includes("cannot be read (EIO)")
    return isFalse ? [`server ${server} reports damage in intact files: ${path}${what}`] : []
  })
}

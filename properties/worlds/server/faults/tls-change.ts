/**
 * Switches on TLS between simulated servers, as docs/security.md describes it: in three steps, and one server after the other at each step. So servers that
 * are one step apart are connected with each other.
 */
import { closeSync, fsyncSync, openSync, readFileSync, writeFileSync } from "node:fs"
import { noEnd } from "../../../rounds/faults.ts"
import type { SimulatedFault } from "./faults.ts"
import { lastStep, tlsLines } from "./tls-steps.ts"

/** Replaces a file, which a power loss cannot undo. */
const replaceFile = (path: string, content: string): void => {
  writeFileSync(path, content)
  const descriptor = openSync(path, "r")
  fsyncSync(descriptor)
  closeSync(descriptor)
}

/** A fault in which some servers do their next step. Its name is part of the report. */
export const tlsChange = (): SimulatedFault => {
  /** The number of single steps that all servers have done together. */
  let done = 0
  let isChanging = false
  return {
    name: "change to TLS",
    start: async ({ random, count, ensemble: { members } }) => {
      if (isChanging) return undefined
      isChanging = true
      for (let left = random.between(1, 2 * members.length); left > 0 && done < lastStep * members.length; left -= 1) {
        const member = members[done % members.length]
        const step = Math.floor(done / members.length) + 1
        if (member === undefined) break
        done += 1
        count("servers restarted for TLS")
        const folder = `/${member.machine.host}`
        const others = readFileSync(`${folder}/zoo.cfg`, "utf8")
          .split("\n")
          .filter((line) => !/^(ssl|portUnification)/.test(line))
        // The new settings apply to each process that starts from now on, even if another fault ends the present one.
        replaceFile(`${folder}/zoo.cfg`, [...tlsLines(folder, step), ...others].join("\n"))
        if (!member.process.isRunning()) continue
        await member.process.stop()
        member.process.start()
      }
      isChanging = false
      return noEnd
    },
  }
}

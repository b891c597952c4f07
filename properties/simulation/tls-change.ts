/**
 * Switches on TLS between simulated servers, as docs/security.md describes it: in three steps, and one server after the other at each step. So servers that
 * are one step apart are connected with each other.
 */
import { closeSync, fsyncSync, openSync, readFileSync, writeFileSync } from "node:fs"
import { noEnd } from "../rounds/faults.ts"
import { authorityCertificate, keyStoreOf } from "./certificates.ts"
import type { SimulatedFault } from "./faults.ts"

/** The settings before the first step and after each step. */
const steps = [
  [],
  ["portUnification=true"],
  ["portUnification=true", "sslQuorum=true"],
  ["sslQuorum=true"],
] as const satisfies readonly (readonly string[])[]

/** The number of the last step. Afterwards, all servers use only TLS. */
export const lastStep = steps.length - 1

/** The lines of zoo.cfg for a server that has done this many steps. */
export const tlsLines = (folder: string, step: number): readonly string[] => {
  const lines = steps[step] ?? []
  if (lines.length === 0) return []
  return [...lines, `ssl.quorum.keyStore.location=${folder}/keys.pem`, `ssl.quorum.trustStore.location=${folder}/trusted.pem`]
}

/** Writes the keys and certificates of a server. */
export const writeStores = (folder: string, host: string): void => {
  writeFileSync(`${folder}/keys.pem`, keyStoreOf(host, 0))
  writeFileSync(`${folder}/trusted.pem`, authorityCertificate(0))
}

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

/** The steps in which simulated servers switch on TLS among themselves, with their keys and lines of zoo.cfg. */
import { writeFileSync } from "node:fs"
import { authorityCertificate, keyStoreOf } from "./certificates.ts"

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

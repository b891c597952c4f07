/** Reads the logs of real server processes. They have no other way to report their events. */
import type { Ensemble } from "./ensemble.ts"
import type { FaultsOptions } from "./faults.ts"

/** The number of established epochs, and a server that has reported a wrong digest. */
export type Summary = { readonly epochs: number; readonly differing: number | undefined }

/** The server whose last logged role is LEADING. If there are several, the one that logged it last. */
export const leaderInLog = ({ log }: Ensemble): number | undefined => {
  const heard = new Set<string>()
  for (let at = log.length - 1; at >= 0; at -= 1) {
    const [, id = "", role] = /^(\d+): .* - (LEADING|LOOKING|FOLLOWING|OBSERVING)(?: leader=.*)?$/.exec(log[at] ?? "") ?? []
    if (role === undefined || heard.has(id)) continue
    if (role === "LEADING") return Number(id)
    heard.add(id)
  }
  return undefined
}

export const summarizeLog = ({ log }: Ensemble, count: FaultsOptions["count"]): Summary => {
  const epochs = new Set<string>()
  for (const line of log) {
    const [, mode] = / synchronizes this server by (DIFF|TRUNC|SNAP)$/.exec(line) ?? []
    if (mode !== undefined) count(`synchronized by ${mode}`)
    if (/ wrote snapshot\.[0-9a-f]+$/.test(line)) count("snapshots written")
    if (/ - LOOKING leader=\S+ round=1 /.test(line)) count("starts")
    const [, epoch] = / epoch (\d+) is established$/.exec(line) ?? []
    if (epoch !== undefined) epochs.add(epoch)
  }
  const report = log.find((line) => line.includes(" - wrong digest: "))
  return { epochs: epochs.size, differing: report === undefined ? undefined : Number.parseInt(report, 10) }
}

/** Compares the files of all servers after they have ended. */
import { expect } from "vitest"
import { type Found, recovered } from "./data-directory.ts"
import type { Ensemble } from "./ensemble.ts"

/** The last transaction on disk; undefined while the server is changing its files. */
const onDisk = (dataDir: string): string | undefined => {
  try {
    return recovered(dataDir).last
  } catch {
    return undefined
  }
}

/**
 * Waits until all running servers have logged all transactions. Returns the last one. A follower may apply a committed transaction before it has logged it.
 */
export const untilLogged = async (ensemble: Ensemble): Promise<string> => {
  const { zxid } = await ensemble.untilSame("all have the same")
  // Before the first transaction of an epoch, servers show its start, which no log contains.
  const isEpochStart = BigInt(zxid) % 2n ** 32n === 0n
  await ensemble.until(`all have logged ${zxid}`, () => {
    const logged = ensemble.running().map((id) => onDisk(ensemble.place(id).dataDir))
    return Promise.resolve(logged.every((one) => one !== undefined && one === (isEpochStart ? logged[0] : zxid)))
  })
  return zxid
}

/** Checks that all servers have recovered the same data, and that all digests match. */
export const expectSame = (found: readonly Found[]): void => {
  for (const { last, digest, differing, sessions, nodes } of found)
    expect({ last, digest, differing, sessions, nodes }).toEqual({
      last: found[0]?.last,
      digest: found[0]?.digest,
      differing: 0,
      sessions: found[0]?.sessions,
      nodes: found[0]?.nodes,
    })
}

/** Kills all servers when everything is logged, and checks that their data is equal. */
export const endAll = async (ensemble: Ensemble): Promise<readonly Found[]> => {
  const logged = await untilLogged(ensemble)
  const ids = ensemble.running()
  await ensemble.kill(...ids)
  const found = ids.map((id) => recovered(ensemble.place(id).dataDir))
  // The leader can have proposed a transaction of its own since, which changes no data.
  expectSame(found.map((one) => (BigInt(one.last) > BigInt(logged) ? { ...one, last: logged } : one)))
  return found
}

/** The cryptography of secret session passwords, and the members that can check them. */
import { createHmac } from "node:crypto"
import type { Randomness } from "../../platform/randomness.ts"
import type { State } from "../../protocol/server/state.ts"
import type { Secrets } from "../../service/dependencies.ts"

/** Creates the secrets of one process. Without `othersCanUse`, the server is standalone. */
export const secretsOf = (
  isEnabled: boolean,
  randomness: Pick<Randomness, "key">,
  othersCanUse: Secrets["allCanUse"] = () => true,
): Secrets => ({
  isEnabled,
  newKey: randomness.key(),
  hash: (key, session) => createHmac("sha256", key).update(String(session)).digest(),
  allCanUse: () => isEnabled && othersCanUse(),
})

/** The time in which the members of a new ensemble usually start. */
const startMs = 60_000

type Surroundings = {
  readonly state: () => State
  /** True if new sessions get secret passwords. */
  readonly isInUse: () => boolean
  readonly elapsedMs: () => number
  readonly warn: (text: string) => void
}

/**
 * Creates a leader's check of the other servers. It returns true if the last notification of each member, observers included, has announced
 * secret passwords, false if that of a member or a learner has not, and undefined while a member has sent none. It warns once about a server
 * that keeps passwords public.
 */
export const othersCanUseKey = ({ state, isInUse, elapsedMs, warn }: Surroundings): Secrets["allCanUse"] => {
  let last: { readonly cause: string | undefined; warnAtMs: number } | undefined
  const report = (cause: string | undefined, delayMs: number): void => {
    if (last === undefined || last.cause !== cause) last = { cause, warnAtMs: elapsedMs() + delayMs }
    if (cause === undefined || elapsedMs() < last.warnAtMs) return
    last.warnAtMs = Number.POSITIVE_INFINITY
    warn(`sessions get public passwords, with which any client can take them over, because ${cause}`)
  }
  return () => {
    const { zab, identity } = state()
    const { origins = {} } = identity ?? {}
    const members = zab.settings.ensemble.members.map(({ id }) => id).filter((id) => id !== zab.settings.self)
    const unable = [...members, ...Object.keys(zab.learners).map(Number)].find(
      (id) => id in origins && origins[id]?.hasSecretPasswords !== true,
    )
    if (unable !== undefined) {
      report(`server ${unable} cannot check secret ones; run this version of zoocheck there, without secretSessionPasswords=false`, 0)
      return false
    }
    const silent = members.find((id) => !(id in origins))
    report(
      silent === undefined || isInUse() ? undefined : `server ${silent} has not been heard; start it, or remove it from the members`,
      startMs,
    )
    return silent === undefined ? true : undefined
  }
}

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

/**
 * True if the last notification of each other member, observers included, has announced secret passwords. False if that of a member or a
 * learner has not. Undefined while a member has sent none.
 */
export const othersCanUseKey = ({ zab: { settings, learners }, identity }: State): boolean | undefined => {
  const { origins = {} } = identity ?? {}
  const members = settings.ensemble.members.map(({ id }) => id).filter((id) => id !== settings.self)
  const cannot = (id: number): boolean => id in origins && origins[id]?.hasSecretPasswords !== true
  if (members.some(cannot) || Object.keys(learners).map(Number).some(cannot)) return false
  return members.every((id) => id in origins) ? true : undefined
}

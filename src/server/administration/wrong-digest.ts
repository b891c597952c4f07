/**
 * Reports a tree that differs from the leader's. Each transaction has the digest of its leader's whole tree, so the last comparison tells the
 * present state, and those after a restart find a difference again. The leader can be the wrong one, so only a quorum can replace a
 * tree; see src/protocol/extensions/digests.
 */
import { format, type Zxid } from "../../base/zxid.ts"
import type { WrongDigests } from "../../store/storage/replica.ts"
import type { Log } from "../log/log.ts"
import type { ServerStats } from "./server-stats.ts"
import type { ServerStatus } from "./server-status.ts"

/** Scripts search the output of `status` for the names of modes, and split the lines of `srvr` at colons. So the text has neither. */
const textOf = (since: Zxid, isMember: boolean): string =>
  isMember
    ? `since ${format(since)}, this tree differs from that of the server that leads; unless a quorum decides, either can be wrong, so compare them with \`zoocheck audit diff\`, and replace the data of the wrong server (see docs/operations.md)`
    : `since ${format(since)}, this tree differs from the digests in its files; check them with \`zoocheck audit data\`, and restore a backup if nodes are wrong (see docs/operations.md)`

/** The difference and its remedy; undefined if the server knows none. */
export const wrongDigestText = ({ stats: { wrongDigestSince }, isMember }: ServerStatus): string | undefined =>
  wrongDigestSince && textOf(wrongDigestSince, isMember === true)

/** The least time between two log lines about the end of a difference, in ms. It bounds the log if right and wrong digests alternate. */
const endsEveryMs = 60_000

/**
 * Digests that may come from Apache's leader must be wrong for this time, in ms. If a write to the root node overlaps the creation or deletion
 * of its child, that leader sends wrong digests for a right tree, until it has no outstanding write.
 */
const lastingMs = 10_000

/**
 * Logs a difference that recovery has left. Returns the function that takes the state after each later transaction. `isCertain` is true if a
 * single wrong digest counts.
 */
export const watchDigests = (
  atStart: WrongDigests | undefined,
  stats: Pick<ServerStats, "wrongDigestSince" | "clocks">,
  log: Log,
  isMember: boolean,
): ((wrong: WrongDigests | undefined, isCertain: boolean) => void) => {
  let isLogged = false
  let endedAtMs = -Infinity
  const update = (wrong: WrongDigests | undefined, isCertain: boolean): void => {
    const since = wrong && (isCertain || wrong.lastMs - wrong.firstMs >= lastingMs ? wrong.since : stats.wrongDigestSince)
    stats.wrongDigestSince = since
    if (isLogged === (since !== undefined)) return
    if (since === undefined) {
      if (stats.clocks.elapsedMs() < endedAtMs + endsEveryMs) return
      endedAtMs = stats.clocks.elapsedMs()
      log("INFO", "the tree has the leader's digest again; if this server leads now, check the status of the others", "Database")
    } else log("ERROR", `wrong digest: ${textOf(since, isMember)}`, "Database", { _tag: "WrongDigest" })
    isLogged = !isLogged
  }
  // A standalone server gets no later digest that could decide.
  update(atStart, !isMember)
  return update
}

/** Tells operators why a leader lets no follower commit early. */
import { type Obstacle, obstacleToNotices } from "../../../protocol/extensions/early-commit/early-commit.ts"
import type { State } from "../../../protocol/server/state.ts"
import type { Timing } from "../../../service/extensions/early-commit/early-commit.ts"
import type { ServiceSettings } from "../../config/service-settings.ts"

/** True if this server sends notices as a leader, where they are possible. */
export const allowsEarlyCommits = ({ sessions }: ServiceSettings): boolean => sessions.earlyCommit && sessions.keepConnections

/** The reason for which this leader sends no notices; undefined while early commits are active. */
export const earlyCommitObstacle = (
  settings: ServiceSettings,
  state: State,
  timing: Timing | undefined,
): Obstacle | { readonly reason: "disabled" | Timing; readonly server?: undefined } | undefined => {
  if (!allowsEarlyCommits(settings)) return { reason: "disabled" }
  return obstacleToNotices(state) ?? (timing && { reason: timing })
}

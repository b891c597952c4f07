/** The coverage points without which the properties would show little. The report counts the runs that have them. */
import type { Operation } from "../../worlds/disk/script.ts"
import { partOf } from "../../worlds/machine/world.ts"
import { aimNames, aims } from "../../worlds/timed/aims.ts"
import { changesMembers } from "../../worlds/machine/configurations.ts"
import { type Event as TimedEvent, isDisturbance } from "../../worlds/timed/events.ts"
import type { Constants } from "../../worlds/timed/world.ts"
import { type AnyRun, hasClock } from "./ensemble.ts"

const ghostsOf = ({ first, steps }: AnyRun) => partOf(steps.at(-1)?.after ?? first, first.stage.layout.ghosts)

const has =
  (...tags: readonly string[]) =>
  (run: AnyRun) =>
    run.events.some(({ _tag }) => tags.includes(_tag))

const hasOneWayCut = ({ events }: AnyRun): boolean =>
  (events as readonly TimedEvent[]).some(
    (event) => event._tag === "Block" && event.links.some(([from, to]) => !event.links.some((link) => link[0] === to && link[1] === from)),
  )

type Points = Readonly<Record<string, (run: AnyRun) => boolean>>

/** The coverage points of the runs of all properties. */
export const ofEnsembles: Points = {
  "one server": ({ first }) => first.stage.count === 1,
  "seven servers": ({ first }) => first.stage.count === 7,
  observers: ({ constants }) => constants.observers > 0,
  weights: ({ constants }) => constants.weighting !== "even",
  "servers like Apache's": ({ constants }) =>
    "apache" in constants ? (constants as Constants).apache.length > 0 : constants.apacheLeaders === true,
  crash: has("Crash"),
  "power loss": has("PowerLoss"),
  partition: has("Cut", "Block"),
  "one-way cut": hasOneWayCut,
  "stop or handover": has("Stop", "HandOver"),
  "several leaders": (run) => new Set(ghostsOf(run).initial.map(({ leader }) => leader)).size > 1,
  "commits in several epochs": (run) => new Set(ghostsOf(run).committed.map(({ zxid }) => zxid.epoch)).size > 2,
}

/** True if a fault follows directly after a step of this kind. */
const hasFaultAt =
  (aim: (typeof aimNames)[number]) =>
  ({ events, moments }: AnyRun): boolean =>
    (events as readonly TimedEvent[]).some((event, at) => {
      if (event._tag !== "Run" || event.until !== aim || moments[at]?.at(-1)?.taken.some(aims[aim]) !== true) return false
      const next = (events as readonly TimedEvent[]).slice(at + 1).find(({ _tag }) => _tag !== "Write" && _tag !== "Confirm")
      return next !== undefined && isDisturbance(next)
    })

/** The further coverage points of all properties except recovery. */
export const ofLongRuns: Points = {
  "lost files": has("LoseDisk"),
  "restored or foreign files": has("Replace"),
  "committed change of members": (run) => hasClock(run) && ghostsOf(run).committed.some(changesMembers),
  ...Object.fromEntries(aimNames.map((aim) => [`fault at ${aim}`, hasFaultAt(aim)])),
}

/** The operations of the storage. */
export const ofStorage: Readonly<Record<string, Operation["_tag"]>> = {
  "own snapshot": "Begin",
  "received snapshot": "Install",
  truncation: "Truncate",
  purge: "Purge",
}

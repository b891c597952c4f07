/**
 * The decisions that the modules Bootstrap and StartingAnew judge. The view of a server comes from its inputs, outputs and files, so that
 * a server that forgets or misreads an input is refused, too.
 */
import type { PlainData } from "../../../../packages/tla/src/index.ts"
import { noId } from "../../../../src/protocol/extensions/messages.ts"
import { setOf } from "../../elections/checks/specification.ts"
import { historyOf } from "../../zab/world/world.ts"
import type { Course, Learned } from "../course.ts"
import { quorumsOf, votersOf } from "../../elections/checks/specification.ts"
import { standalone } from "../../machine/replacements.ts"
import { ghostsOf, type Moment, serverAt } from "../world.ts"
import type { Emitted, Properties, Property } from "./property.ts"

const isAllowed = (course: Course, objection: string | undefined): boolean => {
  if (objection !== undefined) course.remark = objection
  return objection === undefined
}

const mayTakeRole = ({ at, output }: Emitted<"AcceptLearners"> | Emitted<"Connect">, { before }: Moment, course: Course): boolean => {
  if (course.replacement !== standalone || ghostsOf(before).initial.length > 0) return true
  const leader = output._tag === "Connect" ? output.leader : at + 1
  const { notifications, asked, found } = course.learned[at]!
  const values: Readonly<Record<string, PlainData>> = {
    Voter: votersOf(before.stage.ensemble),
    // A standalone server of these runs has only the epoch 0.
    own: { known: setOf([at + 1, ...notifications.keys(), ...asked]), found: setOf(found.map(({ counter }) => counter)) },
    other: { history: historyOf(serverAt(before, leader - 1).disk).length, isChosen: course.chosen.has(leader) },
  }
  course.chosen.add(leader)
  return isAllowed(
    course,
    course.contract.bootstrap("TakesRole", at + 1, (name) => values[name]!),
  )
}

const reportsIn = ({ notifications }: Learned): PlainData => ({
  "#fn": [...notifications].flatMap(([from, { origin, notification }]) => {
    if (origin === undefined) return []
    // A server under repair votes with a negative epoch.
    const tree = !origin.isEmpty ? "nodes" : notification.notification.peerEpoch < 0 ? "unknown" : "empty"
    return [[from, { id: origin.id, tree, isBackup: origin.restored !== undefined }]]
  }),
})

const mayStartAnew: Property = {
  ofOutput: {
    StartAnew: ({ at, step }, { after }, course) => {
      const { identity, todo, tree, loss } = serverAt(after, at)
      const { id = noId } = todo.findLast((task) => task._tag === "StoreIdentity") ?? identity ?? {}
      const files = { id, tree: tree.length > 0 ? "nodes" : loss?.verdict === "certain" ? "unknown" : "empty" }
      const { ensemble } = step.state.election.settings
      const values: Readonly<Record<string, PlainData>> = {
        Voter: votersOf(ensemble),
        Quorums: quorumsOf(ensemble),
        view: { self: at + 1, files, reports: reportsIn(course.learned[at]!) },
      }
      return isAllowed(
        course,
        course.contract.startingAnew("StartsAnew", at + 1, (name) => values[name]!),
      )
    },
  },
}

export const ofBeginnings: Properties = {
  MayTakeRole: { ofOutput: { AcceptLearners: mayTakeRole, Connect: mayTakeRole } },
  MayStartAnew: mayStartAnew,
}

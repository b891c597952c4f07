/** Shows runs of elections on a page, with one lane for each server. */
import type * as Zxid from "../../../../src/base/zxid.ts"
import type { Notification } from "../../../../src/protocol/zookeeper/election/notification.ts"
import { type Change, standing } from "../../../../packages/viewer/run.ts"
import { runOf } from "../../../engine/report/picture.ts"
import { zxidText } from "../../../engine/report/zxid-text.ts"
import type { World } from "../world/world.ts"
import { eventText, placesOf, type Step } from "./lines.ts"
import { idAt, pageLabel, pageStanding, pageText } from "./words.ts"

const faults = new Set(["Crash", "Cut", "Lose"])

const valuesOf = (world: World): readonly Change[] =>
  world.servers.flatMap(({ disk, peer }, position): readonly Change[] => {
    const election = peer?.election
    const vote = election?.vote
    const zxid = (value: Zxid.Zxid): string => (value.epoch < 0 ? "none" : zxidText(value))
    return [
      [position, standing, election === undefined ? "down" : pageStanding(election)],
      [position, "state", election?.state ?? "down"],
      [position, "round", String(election?.clock ?? "")],
      [position, "vote", vote === undefined ? "" : `${vote.leader}, zxid ${zxid(vote.zxid)}, epoch ${vote.peerEpoch}`],
      [position, "waits for a better vote", election === undefined ? "" : String(election.waiting)],
      [position, "epoch that it serves", String(peer?.synced ?? "")],
      [position, "disk", `zxid ${zxid(disk.lastZxid)}, current epoch ${disk.currentEpoch}, accepted epoch ${disk.acceptedEpoch}`],
    ]
  })

export const electionRun = runOf<World, Step>({
  lanesOf: (world) => world.servers.map((_, position) => ({ name: `server ${idAt(world, position)}` })),
  countOf: ({ stage }) => stage.count,
  valuesOf,
  linksOf: ({ wires }) => wires,
  messageText: (message) => ({ text: pageText(message as Notification), label: pageLabel(message as Notification) }),
  laneOf: (position) => position,
  stepOf: ({ before, event }) => ({
    lanes: event._tag === "Deliver" ? [event.to] : placesOf(event),
    detail: eventText(before, event),
    isFault: faults.has(event._tag),
    ...(event._tag === "Deliver" ? { delivers: event.from * before.stage.count + event.to } : {}),
  }),
})

/**
 * Plays a transcript: commands for servers with a clock, each block followed by `----` and the servers' reactions. Due steps are taken in a fixed
 * order, so a change of the code alters only the lines that it concerns. All properties of runs with a clock judge the run, too.
 *
 *   ensemble {"voters": 5}       the first command; the object changes `usual`
 *   show log timers              selects the lines from now on; see `Kind` in reactions.ts
 *   run 500 [AIM]                lets 500 ms pass, or ends after a step of properties/worlds/timed/aims.ts
 *   start | kill | stop | pause | hang | write | continue  ID…
 *   cut 1 2 3 | mute 1 2 3       blocks the links between 1 and the others, or only the packets from 1
 *   reset 1 2 | handover 1 [2] | heal
 *   lose 1 TEXT | replace 1 TEXT changes the files; TEXT is a part of a text in `losses` or `replacements`
 *   reconfig 3 1 2 3             asks server 3 for the participants 1, 2 and 3
 */
import { anyRound } from "../../../../../properties/worlds/machine/events.ts"
import { losses } from "../../../../../properties/worlds/machine/loss.ts"
import { both } from "../../../../../properties/worlds/timed/acts.ts"
import { aimNames, aims } from "../../../../../properties/worlds/timed/aims.ts"
import { loadContract } from "../../../../../properties/worlds/timed/contract.ts"
import { Agenda } from "../../../../../properties/worlds/timed/due.ts"
import type { Event } from "../../../../../properties/worlds/timed/events.ts"
import { momentJudge } from "../../../../../properties/campaigns/invariants/timed/judge.ts"
import { replacements } from "../../../../../properties/worlds/machine/replacements.ts"
import { after } from "../../../../../properties/worlds/timed/step.ts"
import { beginning, type Constants, specifiedCounterMax, surroundingsOf, type World } from "../../../../../properties/worlds/timed/world.ts"
import { unbounded } from "../../../../../properties/worlds/zab/world/world.ts"
import { Reactions } from "./reactions.ts"

const usual: Constants = {
  voters: 3,
  observers: 0,
  weighting: "even",
  apache: [],
  tickMs: 600,
  busyMs: 0,
  observerDelayMs: 0,
  windowSize: 5,
  splitFlush: false,
  history: [17],
  maxEpoch: 2 ** 20,
  maxRound: anyRound,
  budget: unbounded,
  lastCounter: specifiedCounterMax,
  begun: false,
  delays: true,
  pauses: true,
}

const simple = { start: "Start", kill: "Crash", stop: "Stop", pause: "Pause", hang: "Hang", write: "Write", continue: "Continue" } as const

const placeOf = (part: string, texts: readonly string[]): number => {
  const place = texts.findIndex((text) => text.includes(part))
  if (place < 0) throw new Error(`'${part}' is none of: ${texts.join("; ")}`)
  return place
}

function* running(present: () => World, ms: number, aim: string): Generator<Event> {
  const endMs = surroundingsOf(present()).nowMs + ms
  const isLast = aim === "" ? () => false : aims[aimNames[placeOf(aim, aimNames)]!]
  do {
    const { steps, nextMs } = new Agenda(present())
    if (steps.length === 0 && surroundingsOf(present()).nowMs === endMs) return
    yield steps[0] ?? { _tag: "Tick", toMs: Math.min(nextMs, endMs), isLate: false }
  } while (!present().through![0]!.taken.some(isLast))
}

const eventsOf = (present: () => World, name: string, words: readonly string[]): Iterable<Event> => {
  const [server = 0, ...others] = words.map((id) => Number(id) - 1)
  const rest = words.slice(1).join(" ")
  switch (name) {
    case "run":
      return running(present, Number(words[0]), rest)
    case "cut":
      return [{ _tag: "Block", links: others.flatMap((other) => both(server, other)) }]
    case "mute":
      return [{ _tag: "Block", links: others.map((other) => [server, other]) }]
    case "heal":
      return [{ _tag: "Heal" }]
    case "reset":
      return others.map((other) => ({ _tag: "Reset", server, other }))
    case "handover":
      return [{ _tag: "HandOver", server, other: others[0] ?? -1, untrusted: 0 }]
    case "lose":
    case "replace": {
      const texts = (name === "lose" ? losses : replacements).map(({ text }) => text)
      return [{ _tag: name === "lose" ? "LoseDisk" : "Replace", server, other: placeOf(rest, texts) }]
    }
    case "reconfig": {
      const members = others.map((at) => ({ id: at + 1, role: "participant", weight: 1, group: 0 }) as const)
      return [{ _tag: "Reconfigure", server, other: 0, members, moves: false }]
    }
    default:
      if (!Object.hasOwn(simple, name)) throw new Error(`'${name}' is no command`)
      return [server, ...others].map((at) => ({ _tag: simple[name as keyof typeof simple], server: at, other: 0 }))
  }
}

/** The transcript with the present reactions. @throws Error for an invalid command, and for a violated property */
export const played = async (text: string): Promise<string> => {
  const changed = JSON.parse(/^ensemble (.*)/m.exec(text)?.[1] ?? "{}") as Partial<Constants>
  let world = beginning({ ...usual, ...changed }, undefined)
  const { judge, course } = momentJudge(await loadContract(), world, undefined)
  const reactions = new Reactions()
  const obey = (line: string): void => {
    const [name = "", ...words] = line.split(" ")
    if (name === "#" || name === "ensemble") return
    if (name === "show") return reactions.show(words)
    for (const event of eventsOf(() => world, name, words)) {
      const next = after(world, event).world
      if (next === world) throw new Error(`'${line}' cannot happen`)
      world = next
      const moment = world.through![0]!
      reactions.add(moment)
      const violated = judge(moment)
      if (violated !== undefined)
        throw new Error([`'${line}' violates ${violated}`, course.remark ?? [], reactions.take()].flat().join("\n"))
    }
  }
  const blocks = text
    .trim()
    .split("\n\n")
    .map((block) => {
      const commands = block.split("\n----")[0]!.split("\n")
      commands.forEach(obey)
      const lines = reactions.take()
      return [...commands, ...(lines.length === 0 ? [] : ["----", ...lines])].join("\n")
    })
  return `${blocks.join("\n\n")}\n`
}

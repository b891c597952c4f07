/** Encodes events as numbers, equal in all threads, so that a path is a list of numbers. */
import type { Event } from "../world/step.ts"

/** The events with the fields that have one server, and the field that has a set of servers. */
const kinds: readonly (readonly [tag: Event["_tag"], servers: readonly string[], set?: string])[] = [
  ["Deliver", ["from", "to"], "replaces"],
  ["TimerEnds", ["server"], "replaces"],
  ["LeaveLeader", ["server"], "replaces"],
  ["LeaveOffice", ["server"], "replaces"],
  ["Establish", ["leader"], "followers"],
  ["Join", ["server"]],
  ["Start", ["server"]],
  ["Crash", ["server"]],
  ["Cut", ["a", "b"]],
  ["Heal", ["a", "b"]],
  ["Lose", ["from", "to"]],
]

/** The code of the set with all servers. */
const everybody = 0x1ff

/** Encodes an event: four bits for its kind, three for each of two servers, and nine for a set of servers. */
export const codeOf = (event: Event): number => {
  const index = kinds.findIndex(([tag]) => tag === event._tag)
  const [, [one = "", other = ""], set = ""] = kinds[index]!
  const values = event as unknown as Readonly<Record<string, number>>
  const bits = values[set] ?? 0
  return index | ((values[one] ?? 0) << 4) | ((values[other] ?? 0) << 7) | ((bits < 0 ? everybody : bits) << 10)
}

/** Decodes an event. @throws RangeError for an invalid number */
export const eventOf = (number: number): Event => {
  const [tag, servers, set] = kinds[number & 15] ?? []
  if (tag === undefined || servers === undefined) throw new RangeError(`no event has the number ${number}`)
  const bits = number >> 10
  return {
    _tag: tag,
    ...Object.fromEntries(servers.map((name, index) => [name, (number >> (4 + 3 * index)) & 7])),
    ...(set === undefined ? {} : { [set]: bits === everybody ? -1 : bits }),
  } as unknown as Event
}

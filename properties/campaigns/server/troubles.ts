/** Describes the effects of faults, which name their victims. */
import { lateCause, type Trouble } from "../../worlds/server/troubles.ts"
import type { Moment } from "./moments.ts"

/** The texts for the causes that do not explain themselves. */
const causes: Readonly<Record<string, string>> = {
  link: "blocked",
  reset: "connections reset",
  stall: "connections stalled",
  firewall: "packets dropped",
  frozen: "frozen or hanging",
  repair: "under repair",
  [lateCause]: "closed at one end, data arrives late",
}

/** One phrase for each cause, such as `links 1–3, 2–3: blocked`. */
export const troublesText = (troubles: readonly Trouble[]): string =>
  [...new Set(troubles.map(({ cause, servers }) => `${servers.length} ${cause}`))]
    .map((kind) => {
      const alike = troubles.filter(({ cause, servers }) => `${servers.length} ${cause}` === kind)
      const victims = [...new Set(alike.map(({ servers }) => servers.toSorted((one, other) => one - other).join("–")))].toSorted()
      const { servers, cause = "disturbed" } = alike[0]!
      const noun = `${servers.length === 2 ? "link" : "server"}${victims.length === 1 ? "" : "s"}`
      return `${servers.length === 0 ? "all servers" : `${noun} ${victims.join(", ")}`}: ${causes[cause] ?? cause}`
    })
    .join("; ")

/** One event for each time at which troubles begin, and one for each at which they end. Servers are down before their first start. */
export const momentsOfTroubles = (all: readonly Trouble[]): readonly (Moment & { readonly troubles: readonly Trouble[] })[] => {
  const troubles = all.filter(({ fromMs }) => fromMs > 0)
  const lasting = troubles.filter(({ fromMs, untilMs }) => untilMs > fromMs && untilMs < Infinity)
  const momentsAt = (some: readonly Trouble[], time: "fromMs" | "untilMs", prefix: string) =>
    [...new Set(some.map((one) => one[time]))].map((atMs) => {
      const own = some.filter((one) => one[time] === atMs)
      return { atMs, text: prefix + troublesText(own), servers: own.flatMap(({ servers }) => servers), troubles: own }
    })
  return [...momentsAt(troubles, "fromMs", "effect: "), ...momentsAt(lasting, "untilMs", "no longer: ")]
}

/**
 * Shows a counterexample on a page. Its lanes are the processes over which most variables are functions. Messages are found in variables
 * that contain a queue for each pair of processes, and in sets of records with a sender and a receiver.
 */
import { Links, type LinksNow } from "../../viewer/links.ts"
import type { Change, Run, Step as PageStep } from "../../viewer/run.ts"
import { serversOf } from "./servers.ts"
import { actionText, type Step } from "./steps.ts"
import { elementsOf, partsOf } from "./value-text.ts"

type State = ReadonlyMap<string, string>

const senderNames = ["from", "src", "source", "sender", "msource", "mfrom"]
const receiverNames = ["to", "dst", "dest", "receiver", "mdest", "mto"]

const valueEntriesOf = (text: string | undefined): ReadonlyMap<string, string> => new Map(partsOf(text ?? "")?.entries)

/** The queues of a variable that has a sequence for each pair of processes; null for other variables. */
const queuesIn = (text: string | undefined, processes: readonly string[]): LinksNow<string> | null => {
  const rows = valueEntriesOf(text)
  const links = processes.flatMap((from) => {
    const row = valueEntriesOf(rows.get(from))
    return processes.map((to) => {
      const queue = partsOf(row.get(to) ?? "")
      return from === to ? [] : queue?.kind === "tuple" ? queue.entries.map(([, message]) => message) : null
    })
  })
  return links.every((link) => link !== null) && processes.length > 1 ? links : null
}

/** The elements of a set of messages by sender and receiver; null if the variable is no such set. */
const messagesIn = (text: string | undefined, processes: readonly string[]): LinksNow<string> | null => {
  const elements = elementsOf(text ?? "")
  if (elements === null) return null
  const links: string[][] = processes.flatMap(() => processes.map(() => []))
  for (const message of elements) {
    const fields = valueEntriesOf(message)
    const find = (names: readonly string[]): number =>
      processes.indexOf(names.flatMap((name) => (fields.has(name) ? [fields.get(name) ?? ""] : []))[0] ?? "")
    const [from, to] = [find(senderNames), find(receiverNames)]
    if (from < 0 || to < 0) return null
    links[from * processes.length + to]?.push(message)
  }
  return links
}

/** The variables that contain messages, each with the function that reads them. */
const carriersOf = (states: readonly State[], processes: readonly string[]) => {
  const [first] = states
  const readers = [queuesIn, messagesIn]
  return [...(first?.keys() ?? [])].flatMap((variable) =>
    readers.flatMap((read) => {
      const isNetwork = states.every((state) => read(state.get(variable), processes) !== null)
      const isUsed = states.some((state) => read(state.get(variable), processes)?.some((link) => link.length > 0) === true)
      return isNetwork && isUsed ? [{ variable, read }] : []
    }),
  )
}

/** The names of the variables whose content `traceRun` shows as messages. */
export const networkVariables = (trace: readonly Step[]): readonly string[] => {
  const states = trace.filter(({ loop }) => loop === undefined).map(({ state }) => new Map(state))
  return carriersOf(states, serversOf(trace).servers).map(({ variable }) => variable)
}

/** Reads the messages under way in each state. */
const networkOf = (states: readonly State[], processes: readonly string[]): ((state: State) => LinksNow<string>) => {
  const found = carriersOf(states, processes)
  return (state) =>
    processes.flatMap((_, from) =>
      processes.map((__, to) =>
        found.flatMap(({ variable, read }) => read(state.get(variable), processes)?.[from * processes.length + to] ?? []),
      ),
    )
}

/** A message in a few words: its strings, which usually name its kind. */
const labelOf = (message: string): string => {
  const words = [...message.matchAll(/"([^"]*)"/g)].map(([, word]) => word)
  return words.length === 0 ? message : words.slice(0, 2).join(" ")
}

const valuesOf = (state: State, processes: readonly string[], local: ReadonlySet<string>): readonly Change[] =>
  [...state].flatMap(([variable, text]): readonly Change[] => {
    if (!local.has(variable)) return [[-1, variable, text]]
    const own = [...valueEntriesOf(text).values()]
    return processes.map((_, lane): Change => [lane, variable, own[lane] ?? ""])
  })

/** Converts the steps of a counterexample. `isLoss` is true for an action that removes messages without reading them. */
export const traceRun = (
  trace: readonly Step[],
  isLoss: (action: string) => boolean = () => false,
): Pick<Run, "lanes" | "initial" | "steps" | "messages" | "repeatsFrom"> => {
  const loop = trace.find((step) => step.loop !== undefined)?.loop
  const steps = trace.filter((step) => step.loop === undefined)
  const states = steps.map(({ state }): State => new Map(state))
  const { servers: processes, local } = serversOf(steps)
  const [initial = new Map<string, string>(), ...later] = states
  const network = networkOf(states, processes)
  const links = new Links<string>(network(initial), {
    processes: processes.length,
    messageText: (text) => ({ text, label: labelOf(text) }),
    laneOf: (process) => process,
  })
  let before = initial
  const shown = later.map((state, index): PageStep => {
    const step = steps[index + 1]
    const old = new Map(valuesOf(before, processes, local).map(([lane, name, text]) => [`${lane} ${name}`, text]))
    const changes = valuesOf(state, processes, local).filter(([lane, name, text]) => old.get(`${lane} ${name}`) !== text)
    const named = (step?.parameters ?? []).map(({ value }) => processes.indexOf(value)).filter((lane) => lane >= 0)
    const changed = changes.map(([lane]) => lane).filter((lane) => lane >= 0)
    const lanes = [...new Set([...named, ...changed])]
    // The process that takes a step receives its message. Other messages that disappear are lost.
    const [was, is] = [network(before), network(state)]
    const taken = was.findIndex((link, at) => link.length > (is[at]?.length ?? 0) && lanes.includes(at % processes.length))
    links.changed(index, is, taken < 0 || isLoss(step?.action ?? "") ? undefined : taken)
    before = state
    const isLast = index === later.length - 1 && loop === undefined
    return { action: step === undefined ? "" : actionText(step), lanes, changes, ...(isLast ? { kind: "violation" } : {}) }
  })
  const [, number] = /(\d+)/.exec(loop ?? "") ?? []
  return {
    lanes: processes.map((name) => ({ name })),
    initial: valuesOf(initial, processes, local),
    steps: shown,
    messages: links.finish(),
    ...(loop === undefined ? {} : { repeatsFrom: number === undefined ? shown.length - 1 : Number(number) - 1 }),
  }
}

/** A situation in which an ensemble needs a leader: the state of each server, and the broken links. Its text is enough to repeat it. */
import { UsageError, known } from "../../engine/options.ts"

/** The beginnings of a situation. */
export const starts = {
  first: "The servers of a new ensemble start",
  restart: "All servers start from their disks",
  failure: "The faults hit an ensemble that serves",
} as const

export type Start = keyof typeof starts

/** The states of a server. After a restart, the ensemble's last epoch is the second one. */
export const states = {
  current: "has all writes",
  down: "is down",
  behind: "lacks the last write",
  ahead: "has one more write, which may be uncommitted",
  outdated: "has missed the last epoch, and has an uncommitted write of the one before",
  promised: "has promised a later epoch",
  emptied: "has lost all its files",
  damaged: "has damaged files",
  hung: "has a disk that hangs",
  restarted: "restarts",
  new: "has no files yet",
  standalone: "has the files of a standalone server",
  changed: "has the membership change in its log",
  applied: "has committed the membership change",
  relisted: "has the new members in its zoo.cfg, as in a membership change by restarts",
  misled: "has missed the last epoch, and has an uncommitted membership change of the one before",
} as const

export type State = keyof typeof states

/** The `leader` has led before a failure. `removed` and `added` name the voter in a membership change. */
export const marks = ["observer", "apache", "leader", "removed", "added"] as const

export type Mark = (typeof marks)[number]

export type Server = { readonly state: State; readonly mark?: Mark | undefined }

/** The further faults that can fall into a recovery. */
export const disturbances = {
  crash: "crashes",
  restart: "restarts",
  pause: "pauses for 1.5 s",
  reconnect: "loses its connections",
  start: "starts",
  "start-empty": "starts without files",
} as const

/** A further fault, after this number of steps. */
export type Disturbance = { readonly kind: keyof typeof disturbances; readonly server: number; readonly steps: number }

export type Situation = {
  readonly start: Start
  /** The servers, in the order of their ids, which begin with 1. Observers and added servers are last. */
  readonly servers: readonly Server[]
  /** The pairs of ids between which no packet passes. */
  readonly cuts: readonly (readonly [number, number])[]
  /** True if the cuts block only the election ports. The text then has `1~2` for `1-2`. */
  readonly isMuted?: boolean | undefined
  readonly disturbance?: Disturbance | undefined
  /** The number of an order of simultaneous steps, other than the usual one. */
  readonly order?: number | undefined
}

export const serverText = ({ state, mark }: Server): string => (mark === undefined ? state : `${state}/${mark}`)

/** An example is `failure current,behind,down/leader 1-2 restart:2@37 #3`. */
export const textOf = ({ start, servers, cuts, isMuted, disturbance: late, order }: Situation): string =>
  [
    start,
    servers.map(serverText).join(),
    cuts.map((cut) => cut.join(isMuted === true ? "~" : "-")).join(),
    late && `${late.kind}:${late.server}@${late.steps}`,
    order && `#${order}`,
  ]
    .filter(Boolean)
    .join(" ")

const disturbanceOf = (text: string, count: number): Disturbance => {
  const [, kind = "", server = 0, steps = 0] = /^(.*):(\d+)@(\d+)$/.exec(text) ?? []
  if (Number(server) < 1 || Number(server) > count)
    throw new UsageError(`"${text}" is no fault; name a server and a step, as in restart:2@37`)
  return { kind: known("fault", kind, Object.keys(disturbances) as Disturbance["kind"][]), server: Number(server), steps: Number(steps) }
}

/** The states that each start knows. The first one is the usual one. */
export const statesOf = {
  first: ["new", "down", "standalone"],
  restart: ["current", "down", "behind", "ahead", "outdated", "promised", "emptied", "damaged", "hung"],
  failure: ["current", "down", "behind", "emptied", "hung", "restarted"],
  change: ["current", "down", "changed", "applied", "misled", "relisted"],
} as const satisfies Readonly<Record<Start | "change", readonly State[]>>

const checked = (situation: Situation): Situation => {
  const { start, servers } = situation
  const marked = (...some: readonly Mark[]) => servers.filter(({ mark }) => mark !== undefined && some.includes(mark))
  const [changes, last] = [marked("removed", "added"), marked("observer", "added")]
  const allowed: readonly State[] = statesOf[changes.length > 0 ? "change" : start]
  const needs = {
    "two to seven servers, of which two are voters": servers.length <= 7 && servers.length - last.length >= 2,
    [`these states: ${allowed.join(", ")}`]: servers.every(({ state }) => allowed.includes(state)),
    "one leader before a failure, and otherwise none": marked("leader").length === Number(start === "failure"),
    "a restart for its membership change, and only one change": changes.length <= Number(start === "restart"),
    "its observers or its added server at the end": last.every(
      (one, at) => one === servers.at(at - last.length) && one.mark === last[0]!.mark,
    ),
  }
  const unmet = Object.keys(needs).find((need) => !needs[need])
  if (unmet !== undefined) throw new UsageError(`this situation needs ${unmet}`)
  return situation
}

/** @throws UsageError */
export const situationOf = (text: string): Situation => {
  const words = text.trim().split(/\s+/)
  const order = /^#\d+$/.test(words.at(-1)!) ? Number(words.pop()!.slice(1)) : undefined
  const late = words.at(-1)?.includes(":") === true ? words.pop() : undefined
  const [start = "", listed = "", cut = "", ...rest] = words
  if (rest.length > 0) throw new UsageError(`"${rest.join(" ")}" is no part of a situation; separate servers and links by commas`)
  const servers = listed.split(",").map((one): Server => {
    const [state = "", mark] = one.split("/")
    return { state: known("state", state, Object.keys(states) as State[]), mark: mark === undefined ? mark : known("mark", mark, marks) }
  })
  const isMuted = cut.includes("~")
  const cuts = (cut === "" ? [] : cut.split(",")).map((pair) => {
    const [one = 0, other = 0] = pair.split(isMuted ? "~" : "-").map(Number)
    if (servers[one - 1] === undefined || servers[other - 1] === undefined || one === other)
      throw new UsageError(`"${pair}" is no link; name two of the ${servers.length} servers, as in 1${isMuted ? "~" : "-"}2`)
    return [one, other] as const
  })
  const disturbance = late === undefined ? late : disturbanceOf(late, servers.length)
  return checked({
    start: known("start", start, Object.keys(starts) as Start[]),
    servers,
    cuts,
    ...(isMuted && { isMuted }),
    disturbance,
    order,
  })
}

export const idsWith = ({ servers }: Situation, has: (server: Server) => boolean): readonly number[] =>
  servers.flatMap((server, at) => (has(server) ? at + 1 : []))

export const isLinked = ({ cuts }: Situation, one: number, other: number): boolean =>
  one === other || !cuts.some((cut) => cut.includes(one) && cut.includes(other))

/** The voters before and after the membership change. They are the same without one. */
export const votersOf = (situation: Situation): { readonly before: readonly number[]; readonly after: readonly number[] } => ({
  before: idsWith(situation, ({ mark }) => mark !== "observer" && mark !== "added"),
  after: idsWith(situation, ({ mark }) => mark !== "observer" && mark !== "removed"),
})

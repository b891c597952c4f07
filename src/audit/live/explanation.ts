/** Explains a violation with a diagram of the requests that contradict each other. */
import { errorCode } from "../../request/error-code.ts"
import { type Answered, type Asked, type Change, type Entry, type History, type Node, zxidText } from "./clients/history.ts"
import { diagram, type Shown } from "./diagram.ts"
import type { LastTree } from "./judging/evidence.ts"
import { type Guarantee, guarantees, type Place, type Violation } from "./judging/violation.ts"

/** The maximum number of requests in a diagram. */
const shownMax = 12
/** The maximum number of names of a list of children. */
const namesMax = 8

const errorNames = new Map<number, string>(Object.entries(errorCode).map(([name, code]) => [code, name]))

const conditionText = (change: Change): string =>
  "version" in change && change.version !== undefined ? ` if version ${change.version}` : ""

const changeText = (change: Change): string => {
  const { _tag, path } = change
  if (_tag !== "create") return `${_tag} ${path}${"data" in change ? ` = ${JSON.stringify(change.data)}` : ""}${conditionText(change)}`
  const kinds = [change.isEphemeral ? "ephemeral" : "", change.isSequential ? "sequential" : "", change.mayVanish ? "container or TTL" : ""]
  const kind = kinds.filter((one) => one !== "").join(" ")
  return `create ${kind}${kind === "" ? "" : " "}${path} = ${JSON.stringify(change.data)}`
}

const readNames: Readonly<Record<string, string>> = {
  data: "get",
  exists: "exists",
  children: "list",
  follow: "watch all below",
  persist: "watch always",
}

/** Describes a request. */
export const askedText = (asked: Asked): string => {
  if (asked._tag === "change") return `${asked.changes.length > 1 ? "multi: " : ""}${asked.changes.map(changeText).join("; ")}`
  if ("path" in asked) return `${readNames[asked._tag]} ${asked.path}${"watch" in asked && asked.watch ? " and watch" : ""}`
  if (asked._tag === "watches") return "set the watches again"
  return asked._tag === "close" ? "close the session" : asked._tag
}

/** Describes the state of a node. */
export const nodeText = (node: Node | null): string => {
  if (node === null) return "no node"
  const { data, version, mzxid, owner } = node
  const text = data === undefined ? "" : `${JSON.stringify(data)}, `
  return `${text}version ${version}, written by zxid ${zxidText(mzxid)}${owner === "" ? "" : `, session ${owner}`}`
}

const listText = (names: readonly string[]): string =>
  names.length === 0
    ? "no children"
    : `${names.slice(0, namesMax).join(" ")}${names.length > namesMax ? ` and ${names.length - namesMax} more` : ""}`

/** Describes a reply. */
export const replyText = ({ asked, err, zxid, sights, names }: Answered): string => {
  // Each reply has the zxid of the last transaction that the server has applied.
  const at = `(server at zxid ${zxidText(zxid)})`
  if (err !== 0 && sights.length === 0) return `refused: ${errorNames.get(err) ?? "error"} ${at}`
  if (asked._tag === "change") {
    const results = sights.flatMap(({ path, node }) => (node === null ? [] : `${path} has version ${node.version}`))
    return `done by zxid ${zxidText(zxid)}${results.length === 0 ? "" : `: ${results.join(", ")}`}`
  }
  if (names !== undefined) return `${listText(names)} ${at}`
  const [sight] = sights
  return sight === undefined ? `done ${at}` : `${nodeText(sight.node)} ${at}`
}

/** The time of an entry. Entries of older histories have no time of their own, and get that of the previous reply. */
const timeOf = (entries: readonly Entry[], index: number): number => {
  for (let at = index; at >= 0; at -= 1) {
    const entry = entries[at]
    if (entry?._tag === "answered") return entry.receivedMs
    if (entry !== undefined && "atMs" in entry && entry.atMs !== undefined) return entry.atMs
  }
  return 0
}

const shownOf = ({ entries }: History, { client, index }: Place, what: string): readonly Shown[] => {
  const entry = entries[index]
  if (entry === undefined) return []
  const from = timeOf(entries, index)
  const event = (request: string): readonly Shown[] => [{ client, from, to: undefined, request, reply: "" }]
  switch (entry._tag) {
    case "answered":
      return [{ client, from: entry.sentMs, to: entry.receivedMs, request: askedText(entry.asked), reply: replyText(entry) }]
    case "told":
      return event(`event: ${entry.event} ${entry.path}`)
    case "opened":
      return event(`session ${entry.session} with a timeout of ${entry.timeoutMs} ms`)
    case "expired":
      return event("a server reports that the session has ended")
    case "silent":
      return entry.atMs === undefined
        ? event("disappears without closing its session")
        : [{ client, from: entry.sinceMs, to: entry.atMs, request: "is suspended", reply: "continues" }]
    case "wrong":
      // The other lines of the description are above the diagram.
      return event(entry.what.split("\n", 1).join(""))
    case "unclear":
      return [{ client, from: entry.sentMs, to: from, request: askedText(entry.asked), reply: "the server does not know the result" }]
    case "lost": {
      const all = entry.unanswered.map((asked, at) => ({
        client,
        from: entry.sentMs[at] ?? from,
        to: from,
        request: askedText(asked),
        reply: "no reply: the connection is lost",
        isNamed: asked._tag === "change" && asked.changes.some(({ path }) => what.includes(path)),
      }))
      const named = all.filter(({ isNamed }) => isNamed)
      if (all.length === 0) return event("the connection is lost")
      return named.length > 0 ? named : all
    }
  }
}

/** Known bugs of Apache ZooKeeper that can cause a violation. */
const exceptions: Partial<Record<Guarantee, string>> = {
  ReadsAfterSync:
    "Exception: a leader of Apache ZooKeeper can answer sync before it has executed the newest transaction itself. See docs/audit-live.md.",
}

type ExplanationOptions = {
  /** The final tree. */
  readonly last?: LastTree | undefined
  /** The parent of all nodes, which is left out of all paths. */
  readonly root?: string | undefined
}

/** The requests and events that contradict each other. */
export const evidenceOf = ({ evidence, what }: Violation, histories: readonly History[]): readonly Shown[] => {
  const places = new Map(evidence.map((place) => [`${place.client} ${place.index}`, place]))
  return [...places.values()].slice(0, shownMax).flatMap((place) => {
    const history = histories.find(({ client }) => client === place.client)
    return history === undefined ? [] : shownOf(history, place, what)
  })
}

/**
 * Returns the lines that explain a violation: the guarantee, the contradiction, and a diagram of the requests that contradict each other. Each request begins
 * with `┌` and ends with `└`.
 */
export const explain = (
  violation: Violation,
  histories: readonly History[],
  { last, root = "" }: ExplanationOptions = {},
): readonly string[] => {
  const { guarantee, what, atEnd } = violation
  const short = (text: string): string => (root === "" ? text : text.replaceAll(`${root}/`, "/"))
  const shown = evidenceOf(violation, histories)
  const end = atEnd === undefined || last === undefined ? [] : [`at the end: ${atEnd}: ${nodeText(last.nodes.get(atEnd) ?? null)}`]
  const drawing = diagram(shown.map((one) => ({ ...one, request: short(one.request), reply: short(one.reply) })))
  const exception = exceptions[guarantee]
  return [
    `${guarantee}: ${guarantees[guarantee]}`,
    short(what),
    ...(exception === undefined ? [] : [exception]),
    ...(shown.length === 0 ? [] : ["", ...drawing]),
    ...end.map(short),
  ]
}

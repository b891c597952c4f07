/** Writes a short program that sends the requests of a history to a server again. */
import { parentOf } from "../../client/protocol/path.ts"
import type { Answered, Asked, Change, History, Node } from "./clients/history.ts"
import { askedText, nodeText, replyText } from "./explanation.ts"
import type { LastTree } from "./judging/evidence.ts"
import { type Violation } from "./judging/verdict.ts"

type Request = Answered & { readonly client: string }

/** The maximum number of lines of a program. */
const programLinesMax = 30
const literal = JSON.stringify

/** The call of the client for a change in a transaction or alone. */
const callOfChange = (change: Change): string => {
  const version = "version" in change && change.version !== undefined ? `, version: ${change.version}` : ""
  const name = change._tag === "set" ? "setData" : change._tag
  return `{ _tag: ${literal(name)}, path: ${literal(change.path)}${"data" in change ? `, data: ${literal(change.data)}` : ""}${version} }`
}

const callOf = (asked: Asked): string | undefined => {
  if (asked._tag === "sync") return 'sync("/")'
  const watch = "watch" in asked && asked.watch ? ", { watch: console.log }" : ""
  if (asked._tag === "data") return `getData(${literal(asked.path)}${watch})`
  if (asked._tag === "exists") return `exists(${literal(asked.path)}${watch})`
  if (asked._tag === "children") return `getChildren(${literal(asked.path)}${watch})`
  const [change, ...others] = asked._tag === "change" ? asked.changes : []
  if (asked._tag !== "change" || change === undefined) return undefined
  if (others.length > 0 || change._tag === "check") return `multi([${asked.changes.map(callOfChange).join(", ")}])`
  if (change._tag === "create") {
    if (change.mayVanish === true) return undefined
    return `create(${literal(change.path)}, ${literal(change.data)}, { ephemeral: ${change.isEphemeral}, sequential: ${change.isSequential} })`
  }
  const version = change.version === undefined ? "" : `, { version: ${change.version} }`
  return change._tag === "set"
    ? `setData(${literal(change.path)}, ${literal(change.data)}${version})`
    : `delete(${literal(change.path)}${version})`
}

/** The number of changes of each node before the first request that describes it; undefined if the node did not exist. */
const initialNodes = (requests: readonly Request[]): ReadonlyMap<string, number | undefined> => {
  const nodes = new Map<string, number | undefined>()
  const note = (path: string, node: Node | null, { asked }: Request): void => {
    if (nodes.has(path)) return
    const change = asked._tag === "change" ? asked.changes.find((one) => one.path === path) : undefined
    const isCreated = asked._tag === "change" && asked.changes.some((one) => one._tag === "create" && path.startsWith(one.path))
    if (change?._tag === "delete") nodes.set(path, 0)
    else if (isCreated || node === null) nodes.set(path, undefined)
    else nodes.set(path, node.version - (change?._tag === "set" ? 1 : 0))
  }
  for (const request of requests) for (const { path, node } of request.sights) note(path, node, request)
  for (const path of [
    ...nodes.keys(),
    ...requests.flatMap(({ asked }) => (asked._tag === "change" ? asked.changes.map((one) => one.path) : [])),
  ])
    if (parentOf(path) !== "/" && !nodes.has(parentOf(path))) nodes.set(parentOf(path), 0)
  return nodes
}

/** A read of the node whose state in the final tree is part of the contradiction. */
const lastRead = (path: string | undefined, last: LastTree | undefined): readonly string[] =>
  path === undefined || last === undefined
    ? []
    : [`await show(first.getData(root + ${literal(path)}), ${literal(`at the end: ${nodeText(last.nodes.get(path) ?? null)}`)})`]

/**
 * Returns the program. Undefined if the violation can depend on timing, because requests overlap or a connection was lost, or if a program
 * would be too long.
 */
export const programFor = (
  { guarantee, what, atEnd }: Violation,
  histories: readonly History[],
  last: LastTree | undefined,
): string | undefined => {
  const requests: Request[] = []
  for (const { client, entries } of histories)
    for (const entry of entries)
      if (entry._tag === "answered") requests.push({ ...entry, client })
      else if (entry._tag !== "opened" && entry._tag !== "told") return undefined
  requests.sort((one, other) => one.sentMs - other.sentMs)
  const overlap = requests.some(({ receivedMs }, index) => receivedMs > (requests[index + 1]?.sentMs ?? Number.POSITIVE_INFINITY))
  const calls = requests.map(({ asked }) => callOf(asked))
  if (overlap || requests.length === 0 || calls.includes(undefined)) return undefined
  const clients = [...new Set(requests.map(({ client }) => client))]
  const existing = [...initialNodes(requests)].flatMap(([path, version]) => (version === undefined ? [] : [[path, version] as const]))
  existing.sort(([one], [other]) => one.length - other.length)
  const lines = [
    `// ${guarantee}: ${what}`,
    "// Usage: node program.mjs HOST:PORT",
    'import { connect } from "zoocheck/client"',
    'const hosts = process.argv[2] ?? "127.0.0.1:2181"',
    // eslint-disable-next-line no-template-curly-in-string
    "const root = `/evidence-${Date.now()}`",
    "const first = await connect(hosts)",
    "await first.create(root)",
    `const [${clients.join(", ")}] = await Promise.all([${clients.map(() => "connect(hosts + root)").join(", ")}])`,
    ...(existing.length === 0
      ? []
      : [
          `for (const [path, changes] of ${literal(existing)}) {`,
          '  await first.create(root + path, "", { parents: true })',
          '  for (let count = 0; count < changes; count += 1) await first.setData(root + path, "")',
          "}",
        ]),
    "const text = (reply) => (reply?.data === undefined ? reply : { ...reply, data: String(reply.data) })",
    "const show = async (reply, recorded) => console.log(text(await reply.catch(String)), `\\n  recorded: ${recorded}`)",
    ...requests.map(
      (request, index) => `await show(${request.client}.${calls[index]}, ${literal(`${askedText(request.asked)}: ${replyText(request)}`)})`,
    ),
    ...lastRead(atEnd, last),
    `await Promise.all([first, ${clients.join(", ")}].map((client) => client.close()))`,
  ]
  return lines.length > programLinesMax ? undefined : `${lines.join("\n")}\n`
}

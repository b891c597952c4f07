/** Commands for nodes: their data, children and access control lists. */
import { BadVersion, NoAuth, NoNode } from "../../client/error.ts"
import type { ClientError } from "../../client/failure.ts"
import type { Acl, Stat } from "../../client/index.ts"
import { childOf } from "../../client/protocol/path.ts"
import { unless } from "../../client/recipes/retry.ts"
import { openAcl } from "../../store/tree/acl.ts"
import { messageOf } from "./errors.ts"
import { aclLines, hexDump, listLine, parseAcl, statLines } from "./formats.ts"
import { type Call, numberOf, type ShellCommand, UsageError } from "./shell-command.ts"

/** Like zkCli, omits the invalid parts of an access control list, and prints a message for each of them. */
const aclOf = ({ err }: Call, text: string): readonly Acl[] => {
  const { acl, problems } = parseAcl(text)
  for (const problem of problems) err(problem)
  return acl
}

const printStat = ({ out }: Call, stat: Stat): void => {
  for (const line of statLines(stat)) out(line)
}

const printStatIfRequested = (call: Call, stat: Stat): void => {
  if (call.flags.has("s")) printStat(call, stat)
}

const watchOf = (call: Call) => ({ signal: call.signal, ...(call.flags.has("w") ? { watch: call.watch } : {}) })

const create: ShellCommand["run"] = async (call) => {
  const { client, flags, words, signal, err } = call
  const [path = "", data, acl] = words
  const ttlMs = numberOf(call, "t")
  const kind = { ephemeral: flags.has("e"), sequential: flags.has("s"), container: flags.has("c"), ttlMs }
  if (kind.container && (kind.ephemeral || kind.sequential || ttlMs !== undefined))
    throw new UsageError(
      "-c cannot be combined with -s, -e or -t: a container is neither ephemeral nor sequential, and has no time to live",
    )
  if (kind.ephemeral && ttlMs !== undefined) throw new UsageError("-t cannot be combined with -e: an ephemeral node has no time to live")
  // The request's field `flags` is the number of a mode in Apache's CreateMode: 0 persistent, 1 ephemeral, 2 sequential, 3 ephemeral and
  // sequential, 4 container, 5 TTL, 6 sequential with TTL.
  const request = {
    path,
    data: data === undefined ? null : new TextEncoder().encode(data),
    acl: acl === undefined ? openAcl : aclOf(call, acl),
    flags: ttlMs === undefined ? (kind.container ? 4 : Number(kind.ephemeral) + 2 * Number(kind.sequential)) : kind.sequential ? 6 : 5,
    ttl: BigInt(ttlMs ?? -1),
  }
  const _tag = ttlMs === undefined ? (kind.container ? "createContainer" : "create") : "createTTL"
  const created = await client.ask({ _tag, ...request }, { signal })
  err(`Created ${created.path}`)
}

const get: ShellCommand["run"] = async (call) => {
  const { client, out, signal } = call
  const [path = ""] = call.words
  const found = await client.getData(path, watchOf(call))
  // zkCli prints null for a node without data, but not for data of zero bytes. `client.getData` returns an empty buffer for both, so a
  // second request distinguishes them.
  const isNull = found.data.length === 0 && (await client.ask({ _tag: "getData", path, watch: false }, { signal })).data === null
  const data = isNull ? Buffer.from("null") : found.data
  out(call.flags.has("x") ? hexDump(data) : data.toString(call.flags.has("b") ? "base64" : "utf8"))
  printStatIfRequested(call, found.stat)
}

/**
 * The paths of a node and its descendants. All children of a node come before its grandchildren. If another client deletes a descendant in
 * the meantime, the search continues with the other nodes. With the flag `w`, watches the data and the children of all nodes. (Apache:
 * ZKUtil.visitSubTreeDFS.)
 */
async function* subtreeOf(call: Call, path: string, isFirst = true): AsyncGenerator<string> {
  if (call.flags.has("w")) await call.client.exists(path, watchOf(call))
  const found = call.client.getChildren(path, watchOf(call))
  const children: readonly string[] = (await (isFirst ? found : unless(NoNode, found)))?.children ?? []
  const paths = children.toSorted().map((name) => childOf(path, name))
  if (isFirst) yield path
  yield* paths
  for (const child of paths) yield* subtreeOf(call, child, false)
}

const ls: ShellCommand["run"] = async (call) => {
  const [path = ""] = call.words
  if (call.flags.has("R")) {
    for await (const node of subtreeOf(call, path)) call.out(node)
    return
  }
  const { children, stat } = await call.client.getChildren(path, watchOf(call))
  call.out(listLine(children.toSorted()))
  printStatIfRequested(call, stat)
}

const stat: ShellCommand["run"] = async (call) => {
  const [path = ""] = call.words
  const found = await call.client.exists(path, watchOf(call))
  if (found === null) throw new UsageError(`Node does not exist: ${path}`)
  printStat(call, found)
}

const set: ShellCommand["run"] = async (call) => {
  const [path = "", text = ""] = call.words
  const data = call.flags.has("b") ? Buffer.from(text, "base64") : text
  printStatIfRequested(call, await call.client.setData(path, data, { version: numberOf(call, "v") ?? -1, signal: call.signal }))
}

const setAcl: ShellCommand["run"] = async (call) => {
  const [path = "", text = ""] = call.words
  const acl = aclOf(call, text)
  const options = { version: numberOf(call, "v") ?? -1, signal: call.signal }
  if (!call.flags.has("R")) return printStatIfRequested(call, await call.client.setACL(path, acl, options))
  // Finds all nodes first, because the new access control list may prevent this client from reading the children.
  const paths: string[] = []
  for await (const node of subtreeOf(call, path)) paths.push(node)
  // If a node cannot be changed, the command continues with the other nodes. (Apache: SetAclCommand.)
  const failures: ClientError[] = []
  for (const node of paths)
    try {
      await call.client.setACL(node, acl, options)
    } catch (error) {
      if (!(error instanceof NoNode || error instanceof NoAuth || error instanceof BadVersion)) throw error
      failures.push(error)
    }
  const last = failures.pop()
  for (const failure of failures) call.err(messageOf(failure))
  if (last !== undefined) throw last
}

export const nodeCommands: readonly ShellCommand[] = [
  { name: "create", usage: "[-s] [-e] [-c] [-t ttl] path [data] [acl]", flags: ["s", "e", "c", "t:"], words: 1, run: create },
  {
    name: "delete",
    usage: "[-v version] path",
    flags: ["v:"],
    words: 1,
    positionalFlag: "v",
    run: (call) => call.client.delete(call.words[0] ?? "", { version: numberOf(call, "v") ?? -1, signal: call.signal }),
  },
  {
    name: "deleteall",
    usage: "path [-b batch size]",
    flags: ["b:"],
    words: 1,
    run: (call) => {
      // The client chooses the size of its transactions itself.
      numberOf(call, "b")
      return call.client.delete(call.words[0] ?? "", { recursive: true, signal: call.signal })
    },
  },
  { name: "get", usage: "[-s] [-w] [-b] [-x] path", flags: ["s", "w", "b", "x"], words: 1, positionalFlag: "w", run: get },
  { name: "set", usage: "[-s] [-v version] [-b] path data", flags: ["s", "v:", "b"], words: 2, run: set },
  { name: "stat", usage: "[-w] path", flags: ["w"], words: 1, positionalFlag: "w", run: stat },
  { name: "ls", usage: "[-s] [-w] [-R] path", flags: ["s", "w", "R"], words: 1, positionalFlag: "w", run: ls },
  {
    name: "getAcl",
    usage: "[-s] path",
    flags: ["s"],
    words: 1,
    run: async (call) => {
      const found = await call.client.getACL(call.words[0] ?? "", { signal: call.signal })
      for (const line of aclLines(found.acl)) call.out(line)
      printStatIfRequested(call, found.stat)
    },
  },
  { name: "setAcl", usage: "[-s] [-v version] [-R] path acl", flags: ["s", "v:", "R"], words: 2, run: setAcl },
  {
    name: "getAllChildrenNumber",
    usage: "path",
    flags: [],
    words: 1,
    run: async ({ client, words, signal, out }) =>
      out(String((await client.ask({ _tag: "getAllChildrenNumber", path: words[0] ?? "" }, { signal })).totalNumber)),
  },
  {
    name: "getEphemerals",
    usage: "[path]",
    flags: [],
    words: 0,
    run: async ({ client, words, signal, out }) =>
      out(listLine((await client.ask({ _tag: "getEphemerals", path: words[0] ?? "/" }, { signal })).ephemerals.toSorted())),
  },
]

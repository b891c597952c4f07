/** Commands for quotas, which are stored in nodes below /zookeeper/quota. (Apache: Quotas, StatsTrack.) */
import { NodeExists, NoNode, NotEmpty } from "../../client/index.ts"
import { parentOf } from "../../client/protocol/path.ts"
import { unless } from "../../client/recipes/retry.ts"
import { type Call, UsageError, type ShellCommand } from "./shell-command.ts"

const top = "/zookeeper/quota"
const limitsName = "zookeeper_limits"
const statsName = "zookeeper_stats"

/**
 * The limits of a quota, named after the flags that set them: `n` for the number of nodes, `b` for bytes. A server with `enforceQuota=true`
 * enforces the hard limits `N` and `B`; the others only cause warnings. -1 means no limit.
 */
type Limits = { readonly n: number; readonly b: number; readonly N: number; readonly B: number }
type Flag = keyof Limits

const flagNames: readonly Flag[] = ["n", "b", "N", "B"]
const none: Limits = { n: -1, b: -1, N: -1, B: -1 }

const valueOf = (text: string, name: string): number => Number(new RegExp(`(?:^|[,;=])${name}=(-?\\d+)`).exec(text)?.[1] ?? -1)

/** The format of a limits node. Older versions of ZooKeeper ignore the part after the semicolon. */
const formatLimits = ({ n, b, N, B }: Limits): string => `count=${n},bytes=${b}=;byteHardLimit=${B};countHardLimit=${N}`

const limitsIn = (text: string): Limits => ({
  n: valueOf(text, "count"),
  b: valueOf(text, "bytes"),
  N: valueOf(text, "countHardLimit"),
  B: valueOf(text, "byteHardLimit"),
})

const textAt = async ({ client, signal }: Call, path: string): Promise<string | undefined> =>
  (await unless(NoNode, client.getData(path, { signal })))?.data.toString()

const limitsPath = (path: string): string => `${top}${path}/${limitsName}`

/** Fails if an ancestor or a descendant of the node has a quota. */
const rejectNested = async ({ client, signal }: Call, path: string): Promise<void> => {
  for (let ancestor = parentOf(path); ancestor !== "/"; ancestor = parentOf(ancestor))
    if ((await client.exists(limitsPath(ancestor), { signal })) !== null)
      throw new UsageError(`${path} has a parent ${ancestor} which has a quota`)
  const searchBelow = async (at: string): Promise<void> => {
    const found = await unless(NoNode, client.getChildren(`${top}${at}`, { signal }))
    for (const name of found?.children ?? []) {
      if (name === limitsName && at !== path) throw new UsageError(`${path} has a child ${at} which has a quota`)
      if (name !== limitsName && name !== statsName) await searchBelow(`${at}/${name}`)
    }
  }
  await searchBelow(path)
}

/** Prints a warning if the node already exceeds a limit. */
const warnIfExceeded = async (call: Call, path: string, { n, b, N, B }: Limits): Promise<void> => {
  const { out } = call
  const used = (await textAt(call, `${top}${path}/${statsName}`)) ?? ""
  const [count, bytes] = [valueOf(used, "count"), valueOf(used, "bytes")]
  if ([n, N].some((limit) => limit !== -1 && limit < count))
    out(`[Warning]: the count quota you create is less than the existing count:${count}`)
  if ([b, B].some((limit) => limit !== -1 && limit < bytes))
    out(`[Warning]: the bytes quota you create is less than the existing bytes:${bytes}`)
}

/** The problem of a limit; undefined for a valid one. A limit of 0 nodes would refuse even the node itself. */
const limitProblem = (flag: Flag, text: string): string | undefined => {
  const countsNodes = flag === "n" || flag === "N"
  if (/^\d+$/.test(text) && Number(text) >= Number(countsNodes)) return undefined
  return countsNodes ? "the num quota must be greater than zero" : "the bytes quota must be greater than or equal to zero"
}

/** Like zkCli, only prints a message for an invalid limit and for a path below /zookeeper: the command does not fail. */
const setQuota = async (call: Call): Promise<void> => {
  const { client, words, flags, signal, err } = call
  const [path = ""] = words
  const given = flagNames.flatMap((flag) => (flags.has(flag) ? [[flag, flags.get(flag) ?? ""] as const] : []))
  if (given.length === 0) throw new UsageError("at least one of -n, -b, -N and -B is required")
  if (`${path}/`.startsWith("/zookeeper/")) return err("cannot set a quota under the path: /zookeeper")
  const wrong = given.map(([flag, text]) => limitProblem(flag, text)).find((problem) => problem !== undefined)
  if (wrong !== undefined) return err(wrong)
  if (path === "/") throw new UsageError("/ cannot have a quota")
  if ((await client.exists(path, { signal })) === null) throw new UsageError(`${path} does not exist.`)
  await rejectNested(call, path)
  const before = await textAt(call, limitsPath(path))
  const limits = {
    ...(before === undefined ? none : limitsIn(before)),
    ...Object.fromEntries(given.map(([flag, text]) => [flag, Number(text)])),
  }
  if (before === undefined) await unless(NodeExists, client.create(limitsPath(path), formatLimits(limits), { parents: true, signal }))
  else await client.setData(limitsPath(path), formatLimits(limits), { signal })
  // An earlier command that was interrupted may have created the node for the limits, but not the node for the statistics.
  await unless(NodeExists, client.create(`${top}${path}/${statsName}`, "count=0,bytes=0", { inheritAcl: true, signal }))
  await warnIfExceeded(call, path, limits)
}

const deleteQuota = async (call: Call): Promise<void> => {
  const { client, words, flags, signal, out } = call
  const [path = ""] = words
  const before = await textAt(call, limitsPath(path))
  // Not an error, so that scripts can remove a quota that may not exist.
  if (before === undefined) return out(`Quota does not exist for ${path}`)
  const removed = flagNames.filter((flag) => flags.has(flag))
  if (removed.length > 0) {
    const limits = { ...limitsIn(before), ...Object.fromEntries(removed.map((flag) => [flag, -1])) }
    return void (await client.setData(limitsPath(path), formatLimits(limits), { signal }))
  }
  // The node for the statistics is missing after a `setquota` that was interrupted.
  const statsPath = `${top}${path}/${statsName}`
  const nodes = (await client.exists(statsPath, { signal })) === null ? [limitsPath(path)] : [limitsPath(path), statsPath]
  await client.multi(
    nodes.map((node) => ({ _tag: "delete", path: node }) as const),
    { signal },
  )
  // Also deletes each ancestor of the quota's nodes that has no children left, except /zookeeper/quota itself.
  for (let at = path; at !== "/"; at = parentOf(at)) {
    // Another client may delete the same ancestor at the same time.
    const deleted = unless(NoNode, client.delete(`${top}${at}`, { signal }))
    const isGone = await unless(
      NotEmpty,
      deleted.then(() => true),
    )
    if (isGone === undefined) return
  }
}

const listQuota = async (call: Call): Promise<void> => {
  const { words, out, err } = call
  const [path = ""] = words
  err(`absolute path is ${limitsPath(path)}`)
  const limits = await textAt(call, limitsPath(path))
  if (limits === undefined) return err(`quota for ${path} does not exist.`)
  out(`Output quota for ${path} ${limits}`)
  out(`Output stat for ${path} ${(await textAt(call, `${top}${path}/${statsName}`)) ?? ""}`)
}

export const quotaCommands: readonly ShellCommand[] = [
  { name: "setquota", usage: "-n|-b|-N|-B val path", flags: ["n:", "b:", "N:", "B:"], words: 1, run: setQuota },
  { name: "delquota", usage: "[-n|-b|-N|-B] path", flags: ["n", "b", "N", "B"], words: 1, run: deleteQuota },
  { name: "listquota", usage: "path", flags: [], words: 1, run: listQuota },
]

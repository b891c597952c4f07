/**
 * Converts replies and watch events to a form that is equal on all correct servers. A zxid becomes the step that has caused it, so only the
 * order of zxids counts. Session ids become clients, times are only checked, and lists without an order are sorted.
 */
import { crc32 } from "node:zlib"
import { compare, equal, zero, type Zxid } from "../../base/zxid.ts"
import { errorCode } from "../../request/error-code.ts"
import { type ClientStat, eventType, type OperationResult, type Reply } from "../../request/reply.ts"
import type { Request } from "../../request/request.ts"
import type { Connection, Received } from "./connection.ts"
import { dataText, entryText, jsonText } from "./descriptions.ts"

/** The fields of a reply by their names, such as `result`, `stat.version`, or `part 2 result` in a multi. */
export type Fields = Readonly<Record<string, string>>

/** A watch event. `zxid` is that of its change, which servers before 3.9 do not report. */
export type Notification = { readonly client: number; readonly text: string; readonly zxid: string }

/** The reply to a step, and the watch events of all clients up to the next step. */
export type Answer = { readonly fields: Fields; readonly events: readonly Notification[] }

/** The result of a successful request. */
export const ok = "ok"

const errorNames = new Map<number, string>(
  Object.entries(errorCode).map(([name, code]) => [code, code === errorCode.ok ? ok : name.replace(/^./, (one) => one.toUpperCase())]),
)

/** The name of an error code, such as NoNode. */
export const resultOf = (err: number): string => errorNames.get(err) ?? `error ${err}`

const eventNames = new Map<number, string>([
  [eventType.created, "NodeCreated"],
  [eventType.deleted, "NodeDeleted"],
  [eventType.dataChanged, "NodeDataChanged"],
  [eventType.childrenChanged, "NodeChildrenChanged"],
])

/** KeeperState.SyncConnected. */
const connected = 3
/** The greatest distance between a time in a stat and this machine's clock: a year, so that only another unit or origin is reported. */
const skewMaxMs = 365 * 86_400_000

const changes: ReadonlySet<string> = new Set(["create", "create2", "createContainer", "createTTL", "delete", "setData", "setACL"])

/** True if a request changes nodes when it succeeds. */
export const isChange = (request: Request): boolean =>
  request._tag === "multi" ? request.operations.some(({ _tag }) => changes.has(_tag)) : changes.has(request._tag)

/** Clients ignore the zxids in the replies to these requests. */
const withoutZxid: ReadonlySet<string> = new Set(["ping", "auth", "closeSession", "setWatches"])

const listText = (texts: readonly string[]): string => `[${texts.toSorted().join(", ")}]`

/** Converts the answers of one conversation, in their order. `created` is the zxid of its root. */
export const answersBelow = (root: string, created: Zxid) => {
  /** The zxids of the replies to changes. A change has a zxid above the preceding one, and at most this one. */
  const marks = [{ zxid: created, name: "that of the root's creation" }]
  const owners = new Map([[0n, "0"]])
  const times = new Map<string, bigint>()
  let pausedAfter = zero
  const newest = (): Zxid => marks.at(-1)?.zxid ?? created
  const mark = (step: number, zxid: Zxid): void => void marks.push({ zxid, name: `that of step ${step + 1}` })

  const zxidText = (zxid: Zxid): string =>
    compare(zxid, zero) <= 0 ? "none" : (marks.find((one) => compare(zxid, one.zxid) <= 0)?.name ?? "higher than that of the reply")
  const pathText = (path: string): string =>
    path === root ? "/" : path.startsWith(`${root}/`) ? path.slice(root.length) : path.replace(root, "/ROOT")

  /** Checks the time of the change with this zxid. */
  const timeText = (field: string, zxid: Zxid, time: bigint): string => {
    if (Math.abs(Number(time) - Date.now()) > skewMaxMs) return "not the present time in milliseconds"
    const key = `${field} ${jsonText(zxid)}`
    if (!times.has(key)) times.set(key, time)
    return times.get(key) === time ? "the time of the change" : "another time than in an earlier reply"
  }

  const statFields = ({ czxid, mzxid, pzxid, ctime, mtime, ephemeralOwner, ...counts }: ClientStat): Fields => {
    const isAfterPause = compare(czxid, pausedAfter) <= 0 && compare(mzxid, pausedAfter) > 0
    const isOld = isAfterPause ? mtime <= ctime : equal(czxid, mzxid) && mtime < ctime
    return {
      "stat.czxid": zxidText(czxid),
      "stat.mzxid": zxidText(mzxid),
      "stat.pzxid": zxidText(pzxid),
      "stat.ctime": timeText("ctime", czxid, ctime),
      "stat.mtime": isOld ? "older than the change" : timeText("mtime", mzxid, mtime),
      "stat.ephemeralOwner": owners.get(ephemeralOwner) ?? "an unknown session",
      ...Object.fromEntries(Object.entries(counts).map(([name, count]) => [`stat.${name}`, `${count}`])),
    }
  }

  const bodyFields = (body: Reply | OperationResult): Fields => {
    if ("results" in body) {
      const parts = body.results.flatMap((part, index) =>
        Object.entries({ result: part._tag === "error" ? `error: ${resultOf(part.err)}` : part._tag, ...bodyFields(part) }).map(
          ([name, text]) => [`part ${index + 1} ${name}`, text] as const,
        ),
      )
      return Object.fromEntries(parts)
    }
    const fields: Record<string, string> = {}
    if ("path" in body) fields["path"] = pathText(body.path)
    if ("data" in body) fields["data"] = dataText(body.data).replace(/ bytes\)$/, () => ` bytes, CRC ${crc32(body.data ?? "")})`)
    if ("acl" in body) fields["acl"] = listText(body.acl.map(entryText))
    if ("children" in body) fields["children"] = listText(body.children)
    if ("ephemerals" in body) fields["ephemerals"] = listText(body.ephemerals.map(pathText))
    if ("totalNumber" in body) fields["totalNumber"] = `${body.totalNumber}`
    // The server can see any address of the client.
    if ("clientInfo" in body)
      fields["clientInfo"] = listText(body.clientInfo.map(({ authScheme, user }) => (authScheme === "ip" ? "ip" : `${authScheme}:${user}`)))
    return "stat" in body ? { ...fields, ...statFields(body.stat) } : fields
  }

  return {
    /** The zxid of the last change. */
    newest,
    /** Records that a step has caused all changes up to this zxid. */
    mark,
    /** Records that later changes have a later time. */
    pause: (): void => void (pausedAfter = newest()),
    /** Records a new session. Returns false if the conversation has had this id before. */
    open: (client: number, step: number, id: bigint): boolean =>
      !owners.has(id) && owners.set(id, `the session that client ${client} has opened in step ${step + 1}`).has(id),
    reply: (step: number, request: Request, { zxid, err, body }: Received): Fields => {
      if (body === undefined || withoutZxid.has(request._tag)) return { result: resultOf(err) }
      const hasChanged = isChange(request) && !("results" in body && body.results.some(({ _tag }) => _tag === "error"))
      const order = compare(zxid, newest())
      if (hasChanged) mark(step, zxid)
      const isInOrder = hasChanged ? order > 0 : order >= 0
      const wrong = `${order < 0 ? "lower than" : "equal to"} that of an earlier change`
      return { result: ok, ...bodyFields(body), zxid: isInOrder ? "in order" : wrong }
    },
    event: (client: number, { type, state, path, zxid }: Connection["events"][number], suffix = ""): Notification => ({
      client,
      text: `${eventNames.get(type) ?? `event ${type}`} ${pathText(path)}${state === connected ? "" : ` with state ${state}`}${suffix}`,
      zxid: zxidText(zxid),
    }),
  }
}

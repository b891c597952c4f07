/** Describes the requests, transactions, replies and nodes that are compared with the model. */
import { isDeepStrictEqual } from "node:util"
import { format, type Zxid } from "../../../base/zxid.ts"
import { parentOf } from "../../../client/protocol/path.ts"
import { errorCode, errorName } from "../../../request/error-code.ts"
import type { Operation, Request } from "../../../request/request.ts"
import type { SubTxn, Txn } from "../../../store/tree/txn.ts"
import { isSequential, sessionText } from "../clients/recorder.ts"
import { aclText } from "./model-acl.ts"
import type { Draft, View } from "./model-tree.ts"
import type { Outcome } from "./model.ts"

type Step = Request | Operation | Txn | SubTxn

const partsOf = (step: Step): readonly Step[] => ("operations" in step ? step.operations : "txns" in step ? step.txns : [step])

const described = (step: Step, versionText: string): string => {
  const partText = (part: Step): string => {
    if (part._tag === "error") return `error ${errorName(part.err)}`
    const version =
      "version" in part && part.version !== -1 ? ` ${part._tag === "check" ? "for" : versionText} version ${part.version}` : ""
    return `${part._tag}${"path" in part ? ` ${part.path}` : ""}${version}`
  }
  const text = partsOf(step).map(partText).join(", ")
  return step._tag === "multi" ? `multi [${text}]` : text
}

/** Such as "setData /a if version 3". */
export const requestText = (request: Request): string => described(request, "if")

/** Such as "setData /a to version 4". */
export const txnText = (txn: Txn): string => described(txn, "to")

const isZxid = (part: unknown): part is Zxid => typeof part === "object" && part !== null && "counter" in part && "epoch" in part

/** The values in a reply or a node, by their dotted names. */
const fieldsOf = (value: unknown, name = ""): readonly (readonly [string, string])[] => {
  if (value === undefined) return []
  if (isZxid(value)) return [[name, format(value)]]
  if (typeof value === "number" && /(?:^|\.)err$/.test(name)) return [[name, errorName(value)]]
  if (typeof value === "bigint") return [[name, String(value)]]
  const isNested = typeof value === "object" && value !== null && (!Array.isArray(value) || typeof value[0] === "object")
  if (!isNested) return [[name, JSON.stringify(value)]]
  return Object.entries(value).flatMap(([key, part]) => fieldsOf(part, name === "" ? key : `${name}.${key}`))
}

const differencesMax = 4

/** The first fields in which a value differs from the expected one. */
const differenceText = (actual: unknown, expected: unknown): string => {
  const [found, wanted] = [new Map(fieldsOf(actual)), new Map(fieldsOf(expected))]
  const names = [...new Set([...found.keys(), ...wanted.keys()])].filter((name) => found.get(name) !== wanted.get(name))
  const texts = names.map((name) => `${name} is ${found.get(name) ?? "missing"} instead of ${wanted.get(name) ?? "missing"}`)
  return [...texts.slice(0, differencesMax), ...(names.length > differencesMax ? ["…"] : [])].join(", ")
}

/** The difference between the nodes that a transaction changes, and those that its request must change. */
export const effectText = ({ nodes }: Draft, expected: Draft): string => {
  const path = [...nodes.keys()].find((one) => !expected.nodes.has(one))
  const missing = [...expected.nodes.keys()].find((one) => !nodes.has(one))
  if (path === undefined && missing === undefined) return differenceText(Object.fromEntries(nodes), Object.fromEntries(expected.nodes))
  return `it changes ${path ?? "no further node"}, but must change ${missing ?? "no further node"}`
}

/** "success", or the name of the error. A failed multi has that of its first failed part. */
export const outcomeText = ({ err, answer }: Outcome): string => {
  const failed = answer?.results?.findIndex((result) => (result.err ?? errorCode.ok) !== errorCode.ok) ?? -1
  if (failed >= 0) return `${errorName(answer!.results![failed]!.err!)} in part ${failed + 1}`
  return err === errorCode.ok ? "success" : errorName(err)
}

/** Compares a reply with the expected one; undefined if they are equal. */
export const wrongReplyText = (outcome: Outcome, expected: Outcome): string | undefined => {
  if (isDeepStrictEqual(outcome, expected)) return undefined
  const [found, wanted] = [outcomeText(outcome), outcomeText(expected)]
  return found === wanted ? `a reply whose ${differenceText(outcome.answer, expected.answer)}` : `${found} instead of ${wanted}`
}

const nodeText = (view: View, path: string, withAcl: boolean): string => {
  const node = view(path)
  if (node === undefined) return `${path} does not exist`
  const { stat, children, owner, acl } = node
  const facts = [
    `version ${stat.version} of ${format(stat.mzxid)}`,
    ...(children.length > 0 ? [`children since ${format(stat.pzxid)}`] : []),
    ...(owner > 0n ? [`the owner ${sessionText(owner)}`] : []),
    ...(withAcl ? [`the ACL ${aclText(acl).join(" ")} with version ${stat.aversion}`] : []),
  ]
  return `${path} has ${facts.join(" and ")}`
}

/** The state of the nodes that decide about a request or a transaction, with the transactions that led to it. Empty if it concerns none. */
export const stateText = (view: View, step: Step, errors: readonly string[]): string => {
  const withAcl = step._tag === "setACL" || errors.some((error) => error.includes(errorName(errorCode.noAuth)))
  const paths = partsOf(step).flatMap((part) => {
    if (!("path" in part)) return []
    const parent = parentOf(part.path)
    if ("flags" in part && isSequential(part.flags)) return [parent]
    const decides = part._tag.startsWith("create") || (part._tag === "delete" && withAcl)
    return decides && part.path !== "/" && (parent !== "/" || withAcl) ? [part.path, parent] : [part.path]
  })
  return [...new Set(paths)].map((path) => nodeText(view, path, withAcl)).join(", ")
}

/** Creates and removes the root of a conversation. */
import type { Zxid } from "../../base/zxid.ts"
import { errorCode } from "../../request/error-code.ts"
import { openAcl } from "../../store/tree/acl.ts"
import { NotAudited } from "../not-audited.ts"
import { resultOf } from "./answers.ts"
import { type Connection, digestLogin } from "./connection.ts"
import { users } from "./conversation.ts"

const remedies: Readonly<Record<number, string>> = {
  [errorCode.noNode]: ". Create its parent, or choose another one with --root",
  [errorCode.noAuth]: ". Use --auth, or choose another parent with --root",
}

/** Creates the root, and returns the zxid of the reply. @throws NotAudited if the server refuses, or Broken */
export const createRoot = async (connection: Connection, path: string): Promise<Zxid> => {
  const { err, zxid } = await connection.ask({ _tag: "create", path, data: new Uint8Array(0), acl: openAcl, flags: 0, ttl: -1n })
  if (err !== errorCode.ok) throw new NotAudited(`the server does not create ${path}: ${resultOf(err)}${remedies[err] ?? ""}`)
  return zxid
}

/**
 * Removes a node with all nodes below it. Returns false if it remains. In each conversation, the list of a node with children gives the
 * permission ADMIN to all clients, or to one of `users`.
 * @throws Broken
 */
export const removeTree = async (connection: Connection, path: string, isRestricted: boolean): Promise<boolean> => {
  const remove = async (): Promise<number> => (await connection.ask({ _tag: "delete", path, version: -1 })).err
  const open = async (): Promise<number> => (await connection.ask({ _tag: "setACL", path, acl: openAcl, version: -1 })).err
  const isGone = (err: number): boolean => err === errorCode.ok || err === errorCode.noNode
  if (isGone(await remove())) return true
  if (isRestricted && (await open()) === errorCode.noAuth) {
    for (const { auth } of Object.values(users)) await connection.ask(digestLogin(auth))
    await open()
  }
  const { body } = await connection.ask({ _tag: "getChildren", path, watch: false })
  for (const name of body?._tag === "getChildren" ? body.children : []) await removeTree(connection, `${path}/${name}`, isRestricted)
  return isGone(await remove())
}

/** Short forms for the requests of cases and of the generator. */
import { zero } from "../../base/zxid.ts"
import type { Operation, ReadOperation, Request } from "../../request/request.ts"
import { type Acl, openAcl } from "../../store/tree/acl.ts"
import { users } from "./conversation.ts"

type Of<Tag extends string> = Extract<Operation | Request, { readonly _tag: Tag }>
type Creation = Extract<Operation, { readonly flags: number }>
type CreateOptions = Partial<Pick<Creation, "_tag" | "flags" | "acl" | "ttl">> & { readonly data?: string | null }

/** The bytes of a text whose characters are bytes. */
export const bytesOf = (data: string | null): Uint8Array | null => (data === null ? null : new Uint8Array(Buffer.from(data, "latin1")))

/** The flags of a create request. (Apache: CreateMode.) */
export const mode = { ephemeral: 1, sequential: 2, ephemeralSequential: 3, container: 4, ttl: 5, ttlSequential: 6 } as const

/** A time to live that is longer than any conversation, in milliseconds. */
export const longTtl = 1_000_000n

/** Requests, with the usual values for further arguments. */
export const create = (path: string, { data = "1", ...given }: CreateOptions = {}): Creation => ({
  _tag: "create",
  path,
  data: bytesOf(data),
  acl: openAcl,
  flags: 0,
  ttl: -1n,
  ...given,
})
/** A request that sets the data of a node. */
export const set = (path: string, data: string | null = "2", version = -1): Of<"setData"> => ({
  _tag: "setData",
  path,
  data: bytesOf(data),
  version,
})
/** Further requests and parts of a multi, by the names of their operations. */
export const remove = (path: string, version = -1): Of<"delete"> => ({ _tag: "delete", path, version })
export const check = (path: string, version = -1): Operation => ({ _tag: "check", path, version })
export const get = (path: string, watch = false): ReadOperation => ({ _tag: "getData", path, watch })
export const list = (path: string, watch = false): ReadOperation => ({ _tag: "getChildren", path, watch })
export const exists = (path: string, watch = false): Request => ({ _tag: "exists", path, watch })
export const getAcl = (path: string): Request => ({ _tag: "getACL", path })
export const setAcl = (path: string, acl: readonly Acl[] | null, version = -1): Request => ({ _tag: "setACL", path, acl, version })
export const multi = (...operations: readonly Operation[]): Request => ({ _tag: "multi", operations })
export const multiRead = (...operations: readonly ReadOperation[]): Request => ({ _tag: "multiRead", operations })
export const close: Request = { _tag: "closeSession" }

/** A request that restores watches. The player adds the last zxid that the client has seen. */
export const setWatches = (watches: Partial<Of<"setWatches">>): Request => ({
  _tag: "setWatches",
  relativeZxid: zero,
  data: [],
  exist: [],
  child: [],
  persistent: [],
  persistentRecursive: [],
  ...watches,
})

/** An entry of an access control list. `letters` has the permissions as in Apache's shell: read, write, create, delete and admin. */
export const entry = (letters: string, scheme = "world", id = "anyone"): Acl => ({
  perms: ["r", "w", "c", "d", "a"].reduce((perms, letter, bit) => (letters.includes(letter) ? perms | (1 << bit) : perms), 0),
  scheme,
  id,
})

/** An entry for a user. */
export const ofUser = (name: keyof typeof users, letters = "rwcda"): Acl => entry(letters, "digest", users[name].id)

/** Entries of the scheme `ip` for all clients with IPv4, and for a reserved address, so that the client's own address does not matter. */
export const everyAddress = entry("rwcda", "ip", "0.0.0.0/0")
export const noAddress = entry("rwcda", "ip", "255.255.255.254")

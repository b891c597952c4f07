/** Compares the contents of transactions. Two different transactions with the same zxid mean that servers have different data. */
import { fifoOf } from "../../client/protocol/fifo.ts"
import { emptyBody, emptyLayout, locate, locateSub } from "../../store/tree/txn-layout.ts"
import { txnType } from "../../store/tree/txn.ts"
import { readerOf } from "../../wire/jute.ts"
import { zxidText } from "../live/clients/history.ts"
import { type Problem, problem } from "./violation.ts"

export type Transactions = {
  /** Compares a transaction with an earlier packet that had the same zxid. */
  readonly check: (zxid: number, payload: Uint8Array) => Problem | undefined
}

/** The total size of the contents that are kept for later comparisons, in bytes. */
const keptBytesMax = 64 * 2 ** 20

/** The size of the optional digest at the end of a transaction (TxnDigest). A server that reads an old log may not send it. */
const digestBytes = 12

/**
 * Turns the valid parts of a failed multi into errors. Apache's servers do this when they apply it, so they send the original parts at first
 * and errors after the next election. Other transactions remain as they are.
 */
const withErrors = (payload: Uint8Array): Uint8Array => {
  const reader = readerOf(payload)
  const layout = emptyLayout()
  if (!locate(reader, layout) || !layout.failed) return payload
  const changed = new Uint8Array(payload)
  const bytes = new DataView(changed.buffer)
  const part = emptyBody()
  reader.at = layout.body.listFrom
  for (let index = 0; index < layout.body.listCount; index += 1) {
    bytes.setInt32(reader.at, txnType.error)
    locateSub(reader, part)
  }
  return changed
}

const isSame = (one: Uint8Array, other: Uint8Array): boolean => {
  if (one.length === other.length) return Buffer.compare(one, other) === 0
  const [short, long] = one.length < other.length ? [one, other] : [other, one]
  const layout = emptyLayout()
  // Apache's servers also drop the bytes after the digest, where zoocheck has the session key.
  const end = locate(readerOf(long), layout) && layout.hasDigest ? layout.restFrom : long.length
  return [end, end - digestBytes].includes(short.length) && Buffer.compare(short, long.subarray(0, short.length)) === 0
}

const isEqual = (one: Uint8Array, other: Uint8Array): boolean => isSame(one, other) || isSame(withErrors(one), withErrors(other))

/** The contents of transactions with neighbouring zxids. They share a buffer, because a separate object for each would cost more time. */
type Page = { bytes: Uint8Array; length: number; readonly from: number[]; readonly to: number[] }

/** The number of zxids in a page. */
const pageSize = 16
const firstPageBytes = 1024

/** Copies the content to the page, because it is a view of a larger piece, which would stay in memory. */
const addTo = (page: Page, place: number, payload: Uint8Array): void => {
  const end = page.length + payload.length
  if (end > page.bytes.length) {
    const larger = new Uint8Array(Math.max(end, 2 * page.bytes.length))
    larger.set(page.bytes.subarray(0, page.length))
    page.bytes = larger
  }
  page.bytes.set(payload, page.length)
  page.from[place] = page.length
  page.to[place] = end
  page.length = end
}

/** Creates an empty memory of transactions. */
export const transactionsSeen = (bytesMax = keptBytesMax): Transactions => {
  const pages = new Map<number, Page>()
  /** The keys of the pages, the oldest first. */
  const keys = fifoOf<number>()
  let bytes = 0
  let last: { readonly key: number; readonly page: Page } | undefined
  const pageOf = (key: number): Page => {
    if (last?.key === key) return last.page
    let page = pages.get(key)
    if (page === undefined) {
      page = { bytes: new Uint8Array(firstPageBytes), length: 0, from: [], to: [] }
      pages.set(key, page)
      keys.push(key)
    }
    last = { key, page }
    return page
  }
  const removeOldest = (): void => {
    while (bytes > bytesMax && keys.length() > 1) {
      const key = keys.shift() ?? 0
      bytes -= pages.get(key)?.length ?? 0
      pages.delete(key)
      if (last?.key === key) last = undefined
    }
  }
  return {
    check: (zxid, payload) => {
      const place = zxid % pageSize
      const page = pageOf((zxid - place) / pageSize)
      const from = page.from[place]
      if (from !== undefined) {
        if (isEqual(page.bytes.subarray(from, page.to[place]), payload)) return undefined
        return problem("content-equal", `${zxidText(zxid)} had another content in an earlier packet`)
      }
      addTo(page, place, payload)
      bytes += payload.length
      removeOldest()
      return undefined
    },
  }
}

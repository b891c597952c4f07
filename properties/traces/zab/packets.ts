/** Reads packets in traces of Zab. */
import type { PlainData } from "../../../packages/tla/src/index.ts"
import * as Read from "../fields.ts"

/** The types of packets, with their fields. */
const packets: Readonly<Record<string, readonly string[]>> = {
  FOLLOWERINFO: ["epoch"],
  OBSERVERINFO: ["epoch"],
  LEADERINFO: ["epoch"],
  ACKEPOCH: ["epoch", "zxid"],
  DIFF: ["zxid"],
  TRUNC: ["zxid"],
  SNAP: ["zxid", "history"],
  PROPOSAL: ["zxid", "by"],
  COMMIT: ["zxid"],
  INFORM: ["zxid", "by"],
  NEWLEADER: ["epoch"],
  UPTODATE: [],
  ACK: ["zxid"],
}

/**
 * Creates the conversion of packets. They have only the fields that `read` converts, and all of them if `isComplete` is true. The
 * specification encodes a zxid as `counterLimit * epoch + counter`.
 */
export const packetReading =
  (read: Readonly<Record<string, Read.Reading>>, counterLimit: number, isComplete: boolean): Read.Reading =>
  (key, value) => {
    const type = Read.among(...Object.keys(packets))(`${key}.type`, Read.objectIn(key, value, null)["type"])
    const names = packets[type]!.filter((name) => name in read)
    const isInfo = type === "FOLLOWERINFO" || type === "OBSERVERINFO"
    const fields = Read.objectIn(
      key,
      value,
      new Set(["type", ...names, ...(type === "FOLLOWERINFO" || type === "LEADERINFO" ? ["fills"] : []), ...(isInfo ? ["intact"] : [])]),
    )
    const isTxn = type === "PROPOSAL" || type === "INFORM"
    const rejoins = type === "ACKEPOCH" && fields["epoch"] === -1
    const record: Record<string, PlainData> = {}
    for (const name of names)
      if (isComplete || isTxn || fields[name] !== undefined)
        record[name] = rejoins && name === "epoch" ? 0 : read[name]!(`${key}.${name}`, fields[name])
    if (isTxn) return { type, txn: record }
    if (type === "NEWLEADER" && record["epoch"] !== undefined) return { type, zxid: counterLimit * Number(record["epoch"]) }
    if (type === "ACKEPOCH" && record["epoch"] !== undefined) return { type, rejoins, ...record }
    // In the specification, observers also send FOLLOWERINFO.
    return { type: type === "OBSERVERINFO" ? "FOLLOWERINFO" : type, ...record }
  }

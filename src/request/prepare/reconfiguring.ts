/** The request that changes the members of the ensemble. (Apache: PrepRequestProcessor.pRequest2Txn, case reconfig.) */
import { errorCode } from "../error-code.ts"
import { crcOfBytes } from "../../store/tree/crc32.ts"
import { writeBuffer, writeInt, writeText } from "../../wire/jute-writer.ts"
import { permission } from "./access.ts"
import { changeNode, type Draft, isPermitted, nodeAt, type ReconfigRequest } from "./draft.ts"

/** The size of the session and the xid at the beginning of a transaction, in bytes. */
const requesterBytes = 12

/**
 * True if the transaction of a reconfig request contains an intermediate configuration on the way to the requested members. The session and
 * xid of such a transaction are 0, so that no server mistakes it for the result of the client's request.
 */
export const isStep = (txn: Uint8Array): boolean => txn.subarray(0, requesterBytes).every((byte) => byte === 0)

/** The node with the configuration. Its version never changes. */
const configPath = "/zookeeper/config"
const configVersion = -1

/**
 * Writes the record of the transaction. Returns an error code if the request fails. Like ZooKeeper, checks the request before the
 * client's permission.
 */
export const reconfigure = (draft: Draft, request: ReconfigRequest): number => {
  const { settings, writer, zxidHigh, zxidLow, timeHigh, timeLow } = draft
  if (settings.reconfigure === undefined) return errorCode.reconfigDisabled
  const node = nodeAt(draft, configPath)
  const mayWrite = node !== undefined && isPermitted(draft, node.acl, permission.write)
  const configuration = settings.reconfigure(request, { epoch: zxidHigh, counter: zxidLow >>> 0 }, mayWrite)
  if (typeof configuration === "number") return configuration
  if (node === undefined) return errorCode.noNode
  if (!mayWrite) return errorCode.noAuth
  const data = "step" in configuration ? configuration.step : configuration
  if (data !== configuration) writer.bytes.fill(0, draft.from, draft.from + requesterBytes)
  writeText(writer, configPath)
  writeBuffer(writer, data)
  const dataCrc = crcOfBytes(node.pathCrc, writer.bytes, writer.at - data.length, writer.at)
  writeInt(writer, configVersion)
  changeNode(draft, node, {
    ...node,
    version: configVersion,
    mzxidHigh: zxidHigh,
    mzxidLow: zxidLow,
    mtimeHigh: timeHigh,
    mtimeLow: timeLow,
    dataLength: data.length,
    dataCrc,
  })
  return errorCode.ok
}

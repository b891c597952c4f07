/** Validation of node paths. (Apache: PathUtils.validatePath, DataTree.isSpecialPath.) */

const slash = 0x2f
const dot = 0x2e

/** True for a UTF-16 code unit that is not allowed in a path: control characters, surrogates, private-use and special characters. */
const isForbidden = (unit: number): boolean =>
  unit <= 0x1f || (unit >= 0x7f && (unit <= 0x9f || (unit >= 0xd800 && unit <= 0xf8ff) || unit >= 0xfff0))

/** True if `path.slice(from, to)` is empty, "." or "..". */
const isRelative = (path: string, from: number, to: number): boolean => {
  if (to - from > 2) return false
  for (let at = from; at < to; at += 1) if (path.charCodeAt(at) !== dot) return false
  return true
}

/** True for a valid node path. */
export const isPath = (path: string): boolean => {
  const { length } = path
  if (length === 0 || path.charCodeAt(0) !== slash) return false
  let from = 1
  for (let at = 1; at < length; at += 1) {
    const unit = path.charCodeAt(at)
    if (isForbidden(unit)) return false
    if (unit !== slash) continue
    if (isRelative(path, from, at)) return false
    from = at + 1
  }
  return length === 1 || !isRelative(path, from, length)
}

/** The size of a path in UTF-8, in bytes. */
export const bytesIn = (path: string): number => {
  let bytes = path.length
  for (let at = 0; at < path.length; at += 1) {
    const unit = path.charCodeAt(at)
    if (unit >= 0x80) bytes += unit < 0x800 ? 1 : 2
  }
  return bytes
}

const builtIn: ReadonlySet<string> = new Set(["/", "/zookeeper", "/zookeeper/quota", "/zookeeper/config"])

/** True for the nodes that every tree has. They cannot be deleted. */
export const isBuiltIn = (path: string): boolean => builtIn.has(path)

const limitsEnd = "/zookeeper_limits"
const quotaLength = "/zookeeper/quota".length

/**
 * True for a `zookeeper_limits` node whose deletion, or even creation, stops every Apache server and prevents its restart. Such a node
 * defines no quota. If the path of its parent begins with `/zookeeper`, Apache removes the first 16 characters of the parent's path, the
 * length of `/zookeeper/quota`, and fails if no characters remain. (Apache: DataTree.createNode, deleteNode, Quotas.trimQuotaPath,
 * PathTrie.)
 */
export const isFatalToApache = (path: string): boolean => {
  if (!path.endsWith(limitsEnd)) return false
  const parent = path.slice(0, -limitsEnd.length)
  return parent.startsWith("/zookeeper") && parent.length <= quotaLength
}

/**
 * The path of the parent: the part before the last slash. Does not check if `path` is valid. Undefined if the path contains no slash, or
 * contains a null character. (Apache: PrepRequestProcessor.validatePathForCreate.)
 */
export const parentPath = (path: string): string | undefined => {
  const end = path.lastIndexOf("/")
  if (end === -1 || path.includes("\0")) return undefined
  return end === 0 ? "/" : path.slice(0, end)
}

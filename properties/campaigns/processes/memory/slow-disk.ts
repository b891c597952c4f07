/**
 * Delays the flushes of a server while the folder ZOOCHECK_SLOW_DISKS has a file with its process id as name, and the delay in ms
 * as content. It is loaded with `node --import`.
 */
import fs, { fdatasync, fdatasyncSync, readFileSync } from "node:fs"

const delayMs = (): number => {
  try {
    return Number(readFileSync(`${process.env["ZOOCHECK_SLOW_DISKS"]}/${process.pid}`, "utf8"))
  } catch {
    return 0
  }
}
const never = new Int32Array(new SharedArrayBuffer(4))
const [flush, flushSync] = [fdatasync, fdatasyncSync]

fs.fdatasync = ((file, done) => (delayMs() > 0 ? void setTimeout(flush, delayMs(), file, done) : flush(file, done))) as typeof fdatasync
// The flush thread loads this file, too.
fs.fdatasyncSync = (file) => {
  Atomics.wait(never, 0, 0, delayMs())
  flushSync(file)
}

/** Delays the flushes of a server while the folder ZOOCHECK_SLOW_DISKS has a file with its process id as name. It is loaded with `node --import`. */
import fs, { existsSync, fdatasync, fdatasyncSync } from "node:fs"

/** Far less than syncLimit, so the disk does not count as hanging. */
const delayMs = 4000

const isSlow = (): boolean => existsSync(`${process.env["ZOOCHECK_SLOW_DISKS"]}/${process.pid}`)
const [flush, flushSync] = [fdatasync, fdatasyncSync]

fs.fdatasync = ((file, done) => (isSlow() ? void setTimeout(flush, delayMs, file, done) : flush(file, done))) as typeof fdatasync
// The flush thread loads this file, too.
fs.fdatasyncSync = (file) => {
  if (isSlow()) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, delayMs)
  flushSync(file)
}

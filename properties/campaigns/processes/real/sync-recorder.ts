/**
 * Records flushes of a server. It is loaded with `node --import` before the server, and replaces functions of node:fs. After each flush of a log file, it
 * writes the flushed length to a journal, before the server learns that the flush is complete. A simulated power loss can remove everything
 * beyond this length. With ZOOCHECK_LYING_SYNC, flushes are reported as successful without being done. A power loss must then cause errors.
 */
import fs, { fdatasync, fdatasyncSync, openSync, readFileSync, readlinkSync, writeSync } from "node:fs"
import { syncBuiltinESMExports } from "node:module"
import { basename } from "node:path"

const journal = process.env["ZOOCHECK_SYNC_JOURNAL"]
const lies = process.env["ZOOCHECK_LYING_SYNC"] !== undefined
const datasync = fdatasync
const datasyncSync = fdatasyncSync

type Done = (error: Error | null) => void

if (journal !== undefined) {
  const fd = openSync(journal, "a")
  /** Records the length of a file that is a log. `cut` is the word for a truncation. */
  const record = (path: string, length: number, cut = ""): void => {
    const name = basename(path)
    if (name.startsWith("log.")) writeSync(fd, `${name} ${cut}${length}\n`)
  }
  /** Must be called before a flush. Returns the function that records it. */
  const recorderOf = (file: number): (() => void) => {
    const path = readlinkSync(`/proc/self/fd/${file}`)
    // The flush concerns everything that was written before it. The preallocated zeros at the end are no content.
    const written = readFileSync(path).findLastIndex((byte) => byte !== 0) + 1
    return () => record(path, written)
  }
  const recordedSync = (file: number, done: Done): void => {
    if (lies) return void setImmediate(done, null)
    const flushed = recorderOf(file)
    return datasync(file, (error) => {
      try {
        if (error === null) flushed()
        done(error)
      } catch (failure) {
        // Without the record, a power loss could not know that the flush was successful.
        done(failure as Error)
      }
    })
  }
  fs.fdatasync = recordedSync as typeof fdatasync
  // The flush thread loads this file, too.
  fs.fdatasyncSync = (file) => {
    if (lies) return
    const flushed = recorderOf(file)
    datasyncSync(file)
    flushed()
  }
  const { open, truncate } = fs.promises
  fs.promises.open = async (path, flags, mode) => {
    const file = await open(path, flags, mode)
    // The journal can still contain the length of a removed log with the same name.
    if (flags === "wx+") record(String(path), 0, "cut ")
    return file
  }
  fs.promises.truncate = async (path, size = 0) => {
    await truncate(path, size)
    record(String(path), size, "cut ")
  }
  syncBuiltinESMExports()
}

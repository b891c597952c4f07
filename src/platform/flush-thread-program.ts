/** The program of the thread in flush-thread.ts. */
import fs from "node:fs"
import { workerData } from "node:worker_threads"
import type { Shared } from "./flush-thread.ts"

/** Executes the job, and returns the number of written bytes. */
const flush = ({ job, bytes }: Shared): number => {
  const descriptor = job[0] as number
  let at = 0
  for (let index = 0; index < (job[1] as number); index += 1) {
    const length = job[3 + 2 * index] as number
    const count = fs.writeSync(descriptor, bytes, at, length, job[2 + 2 * index])
    at += count
    if (count < length) return at
  }
  fs.fdatasyncSync(descriptor)
  return at
}

const serve = (shared: Shared): never => {
  const { busy, written, errors } = shared
  for (;;) {
    Atomics.store(busy, 0, 0)
    Atomics.notify(busy, 0)
    // A notification can come late, when its job is already done.
    while (Atomics.load(busy, 0) === 0) Atomics.wait(busy, 0, 0)
    try {
      written[0] = flush(shared)
    } catch (error) {
      // A copy of the error itself would lack its code.
      const { message, code, errno, syscall } = error as NodeJS.ErrnoException
      errors.postMessage({ message, code, errno, syscall })
      written[0] = -1
    }
  }
}

// The measurement of code coverage loads every module, in a thread that has no shared memory.
if ((workerData as Partial<Shared> | null | undefined)?.busy !== undefined) serve(workerData as Shared)

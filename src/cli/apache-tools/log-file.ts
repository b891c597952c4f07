/** Opens a log for the tools, and reads its header. (Apache: FileHeader.) */
import { basename, dirname } from "node:path"
import { readInParts } from "../../runtime/disk/file-reading.ts"
import { fileInput, type FileReading, type FileRequest, Unreadable } from "../../storage/directory.ts"
import { inLog } from "../../storage/file-step.ts"
import { headerBytes, logMagic } from "../../storage/log-entry.ts"
import type { Input } from "../../wire/input.ts"
import type { Console } from "./console.ts"
import { invalidInvocation, ToolFailure, unexpectedError } from "./failure.ts"

/** Opens a log, prints its header, and then calls `read`, which reads the entries in parts. */
export const readLogFile = async <A>(path: string, { out }: Console, read: (input: Input<FileRequest>) => FileReading<A>): Promise<A> => {
  const folder = dirname(path)
  const name = basename(path)
  const reading = function* (): FileReading<A> {
    const input = fileInput(inLog(name))
    yield* input.load(0, headerBytes)
    if (input.bytes.length < headerBytes) throw new ToolFailure(unexpectedError, `${path}: the file ends within its header`)
    const { view } = input
    if (view.getUint32(0) !== logMagic)
      throw new ToolFailure(invalidInvocation, `${path} is not a transaction log: it does not begin with "ZKLG"`)
    out(`ZooKeeper Transactional Log File with dbid ${view.getBigInt64(8)} txnlog format version ${view.getInt32(4)}\n`)
    return yield* read(input)
  }
  try {
    return await readInParts({ data: folder, log: folder }, reading())
  } catch (error) {
    throw error instanceof Unreadable ? new ToolFailure(unexpectedError, `${path}: ${error.message}`) : error
  }
}

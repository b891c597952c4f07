/**
 * Reads files for the functions of src/store/storage. Reads them in parts, so that little memory is needed, and other events, such as heartbeats,
 * are handled between two parts.
 */
import type { FileHandle } from "node:fs/promises"
import { join } from "node:path"
import { createGunzip } from "node:zlib"
import { type FileReading, type FileRequest, Incomplete, notGzip, unreadable, Unreadable } from "../../store/storage/directory.ts"
import { plain } from "../../wire/quorum-packet-reading.ts"
import type { System } from "../system/system.ts"
import type { Folders } from "./file-steps.ts"
import { fileWaits, type FileWaits } from "./file-waits.ts"

/** Reads a file from its beginning to its end. An empty part marks the end. */
type Source = { readonly next: () => Promise<Uint8Array>; readonly close: () => Promise<void> }

const codeOf = (error: unknown): string => {
  const { code, message } = error as NodeJS.ErrnoException
  return code ?? message
}

const readPart = async (handle: FileHandle, size: number): Promise<Uint8Array> => {
  const part = new Uint8Array(size)
  const { bytesRead } = await handle.read(part, 0, size)
  return part.subarray(0, bytesRead)
}

const plainSource = async (path: string, { files, sizes }: System): Promise<Source> => {
  const handle = await files.promises.open(path, "r")
  // The next part is already being read while the current one is processed.
  let size = sizes.firstReadPartBytes
  let ahead = readPart(handle, size)
  return {
    next: async () => {
      const part = await ahead
      size = part.length < size ? sizes.lastReadPartBytes : Math.min(sizes.readPartBytes, 4 * size)
      ahead = part.length === 0 ? Promise.resolve(part) : readPart(handle, size)
      ahead.catch(() => undefined)
      return part
    },
    close: async () => {
      await ahead.catch(() => undefined)
      await handle.close()
    },
  }
}

const gzipSource = (path: string, { files, sizes }: System): Source => {
  const file = files.fs.createReadStream(path, { highWaterMark: sizes.readPartBytes })
  const unpacked = createGunzip({ chunkSize: sizes.readPartBytes })
  file.on("error", (error) => unpacked.destroy(unreadable(codeOf(error))))
  const parts = file.pipe(unpacked)[Symbol.asyncIterator]() as AsyncIterator<Uint8Array, undefined>
  return {
    next: async () => {
      try {
        const { value } = await parts.next()
        return value === undefined ? new Uint8Array(0) : plain(value)
      } catch (error) {
        if (error instanceof Unreadable) throw error
        // Z_BUF_ERROR means that the compressed data is valid, but the file ends before the data is complete.
        throw codeOf(error) === "Z_BUF_ERROR" ? new Incomplete("its gzip data ends too early") : notGzip()
      }
    },
    close: async () => {
      file.destroy()
      unpacked.destroy()
    },
  }
}

type ReadingOptions = { readonly before?: (request: FileRequest) => Promise<void>; readonly waits?: FileWaits; readonly system: System }

/**
 * Runs a function of src/store/storage that requests parts of files, and returns its result. Calls `before` with each request, waits until its
 * promise has resolved, and then reads the part. `waits` records each read while it runs.
 */
export const readInParts = async <A>(
  folders: Folders,
  reading: FileReading<A>,
  { before, waits = fileWaits(), system }: ReadingOptions,
): Promise<A> => {
  let source: (Source & { readonly path: string }) | undefined
  const close = async (): Promise<void> => {
    const former = source
    source = undefined
    await former?.close()
  }
  const pathOf = ({ file: { folder, name } }: FileRequest): string => join(folders[folder], name)
  const answer = async (request: FileRequest): Promise<Uint8Array | Unreadable> => {
    const { offset, isGzip } = request
    const path = pathOf(request)
    try {
      if (offset === 0 || source?.path !== path) {
        await close()
        source = { path, ...(isGzip ? gzipSource(path, system) : await plainSource(path, system)) }
      }
      return await source.next()
    } catch (error) {
      return error instanceof Unreadable ? error : unreadable(codeOf(error))
    }
  }
  try {
    let step = reading.next()
    while (step.done !== true) {
      await before?.(step.value)
      const bytes = await waits.during("read", pathOf(step.value), answer(step.value))
      step = bytes instanceof Unreadable ? reading.throw(bytes) : reading.next(bytes)
    }
    return step.value
  } finally {
    if (source !== undefined) await waits.during("closing", source.path, close())
  }
}

/** The functions of `node:fs` and `node:fs/promises` that servers use, on simulated disks. */
import { EventEmitter } from "node:events"
import { dirname } from "node:path"
import { fitsFlushThread, type FlushThread, type Write } from "../../../../src/platform/flush-thread.ts"
import { beginSync, bytesOf, type File, forgetData, indivisibleBytes, type Node, truncate, write } from "./disk.ts"
import { lacksSpace } from "./disk-sizes.ts"
import { phases } from "./event-queue.ts"
import { type FileTree, systemError } from "./file-tree.ts"
import { SimulatedTimer } from "./timers.ts"
import type { SimulatedProcess, World } from "./world.ts"

type Open = { readonly node: Node; readonly path: string; readonly appends: boolean; position: number }
type Encoding = BufferEncoding | { readonly encoding?: BufferEncoding } | undefined
type Done<A = never> = (error: Error | null, result?: A) => void
type StatOptions = { readonly bigint?: boolean; readonly throwIfNoEntry?: boolean }

/** The longest time of a call, in ms. Most are much shorter. */
const callMs = 0.5
const syncMs = 6
const threadStartMs = 50

/** The calls that need free space, and therefore fail on a full disk. */
const growing: ReadonlySet<string> = new Set(["write", "mkdir", "ftruncate"])

const textOr = (bytes: Buffer, encoding: Encoding): Buffer | string => {
  const name = typeof encoding === "string" ? encoding : encoding?.encoding
  return name === undefined ? bytes : bytes.toString(name)
}

/** Creates the functions of `node:fs` and `node:fs/promises` for a simulated world. */
export const filesOf = (world: World, tree: FileTree) => {
  const { random } = world
  const opened = new WeakMap<SimulatedProcess, Map<number, Open>>()
  let descriptors = 1000

  /** Begins a call. @throws the error of a faulty disk */
  const enter = (call: string, path: string, process = world.enterCall(), isGrowing = growing.has(call)): SimulatedProcess => {
    const disk = tree.diskOf(process.machine.host)
    const { fault } = disk
    if (fault === undefined || !fault.concerns.test(path) || !fault.calls.test(call)) return process
    if (fault.code === "ENOSPC" && !isGrowing) return process
    fault.callsLeft -= 1
    if (fault.callsLeft >= 0) return process
    if (!fault.isLasting) disk.fault = undefined
    throw systemError(fault.code, call, path)
  }
  /** The time for which a call that begins now hangs, in ms. */
  const hangMs = (process: SimulatedProcess, name: string, path: string): number =>
    tree
      .diskOf(process.machine.host)
      .hangs.reduce(
        (ms, { calls, concerns, untilMs }) => (calls.test(name) && concerns.test(path) ? Math.max(ms, untilMs - world.now()) : ms),
        0,
      )
  /** Announces a call, and returns the time for which it waits. Writes go to the cache, and a sync waits for those of all files that its usual time does not cover. */
  const waitMs = (process: SimulatedProcess, name: string, path: string): number => {
    const { busyUntilMs = 0, called } = tree.diskOf(process.machine.host)
    called?.(name, path)
    return Math.max(hangMs(process, name, path), name.endsWith("sync") ? busyUntilMs - world.now() - syncMs : 0)
  }
  /** The path of a descriptor, or the path itself. */
  const pathOf = (target: string | number): string =>
    typeof target === "string" ? target : (filesOfProcess(world.current() as SimulatedProcess).get(target)?.path ?? "")
  /** Makes a function block the main thread of its process while its call hangs. Its first argument is a path or a descriptor. */
  const blocking =
    <Target extends string | number, Rest extends unknown[], A>(name: string, call: (target: Target, ...rest: Rest) => A) =>
    (target: Target, ...rest: Rest): A => {
      // The kernel answers these calls from its memory.
      if (pathOf(target).startsWith("/proc/")) return call(target, ...rest)
      const process = world.current() as SimulatedProcess
      const ms = waitMs(process, name, pathOf(target))
      process.atBlockingCall?.(name, pathOf(target))
      if (ms > 0) world.block(ms)
      return call(target, ...rest)
    }
  /** Executes a call in a worker thread. The call takes effect at the beginning or at the end of its time. */
  const later = <A>(name: string, target: string | number, call: () => A, longestMs = callMs): Promise<A> => {
    const process = world.enterCall()
    const path = pathOf(target)
    return new Promise((resolve, reject) => {
      const attempt = (): (() => void) => {
        try {
          const result = call()
          return () => resolve(result)
        } catch (error) {
          return () => reject(error)
        }
      }
      const done = random.chance(0.5) ? attempt() : undefined
      const { delayMs } = tree.diskOf(process.machine.host)
      const ms = waitMs(process, name, path) + random.fraction() * random.fraction() * (longestMs + delayMs)
      world.schedule(process, ms, phases.arrival, () => (done ?? attempt())())
    })
  }

  const filesOfProcess = (process: SimulatedProcess): Map<number, Open> => {
    const known = opened.get(process) ?? new Map<number, Open>()
    opened.set(process, known)
    return known
  }
  const openOf = (process: SimulatedProcess, descriptor: number, call: string): Open => {
    const found = filesOfProcess(process).get(descriptor)
    if (found === undefined) throw systemError("EBADF", call)
    return found
  }
  const fileOf = ({ node, path }: Open, call: string): File => {
    if (node._tag === "Folder") throw systemError("EISDIR", call, path)
    return node
  }

  const open = (process: SimulatedProcess, path: string, flags = "r", mode = 0o666): number => {
    enter("open", path, process, !flags.startsWith("r"))
    let node = tree.find(path)
    if (node !== undefined && flags.includes("x")) throw systemError("EEXIST", "open", path)
    if (node === undefined) {
      if (flags.startsWith("r")) throw systemError("ENOENT", "open", path)
      node = tree.create(path, mode, world.now())
    } else if (flags.startsWith("w") && node._tag === "File") truncate(node, 0, world.now())
    descriptors += 1
    filesOfProcess(process).set(descriptors, { node, path, appends: flags.startsWith("a"), position: 0 })
    return descriptors
  }
  const close = (process: SimulatedProcess, descriptor: number): void => {
    const { path } = openOf(process, descriptor, "close")
    filesOfProcess(process).delete(descriptor)
    tree.diskOf(process.machine.host).closed?.(path)
  }
  const read = (
    process: SimulatedProcess,
    descriptor: number,
    into: Uint8Array,
    from = 0,
    length = into.length - from,
    at?: number | null,
  ) => {
    const one = openOf(process, descriptor, "read")
    enter("read", one.path, process)
    const position = at ?? one.position
    const file = fileOf(one, "read")
    const found = bytesOf(file).subarray(position, position + length)
    into.set(found, from)
    const flippedAt = file.flipped?.reader === process ? file.flipped.at - position : -1
    const flipped = found[flippedAt]
    if (flipped !== undefined) into[from + flippedAt] = flipped ^ 0xff
    if (at === undefined || at === null) one.position += found.length
    return found.length
  }
  const writeTo = (
    process: SimulatedProcess,
    descriptor: number,
    given: Uint8Array | string,
    from = 0,
    count?: number,
    at?: number | null,
  ) => {
    const one = openOf(process, descriptor, "write")
    enter("write", one.path, process)
    const file = fileOf(one, "write")
    const bytes = typeof given === "string" ? Buffer.from(given) : given
    const position = one.appends ? bytesOf(file).length : (at ?? one.position)
    const disk = tree.diskOf(process.machine.host)
    const room = disk.fileBytesMax - position
    if (room <= 0) throw systemError("ENOSPC", "write", one.path)
    const length = Math.min(count ?? bytes.length - from, room)
    const { volumeBytes, bytesPerMs, busyUntilMs = 0 } = disk
    const folder = tree.find(dirname(one.path))
    if (volumeBytes !== undefined && folder?._tag === "Folder" && lacksSpace(folder, volumeBytes, file, position + length))
      throw systemError("ENOSPC", "write", one.path)
    // A call sometimes writes only a part of the bytes. Small writes are always complete, but also draw these random numbers: otherwise the
    // recorded runs of the corpus would change.
    const part = length > 1 && random.chance(0.01) ? random.between(1, length) : length
    const written = length > indivisibleBytes ? part : length
    write(file, position, bytes.subarray(from, from + written), world.now())
    if (bytesPerMs !== undefined) disk.busyUntilMs = Math.max(busyUntilMs, world.now()) + written / bytesPerMs
    if (at === undefined || at === null) one.position = position + written
    return written
  }
  /** Starts a sync, and returns a function that completes it. */
  const sync = (process: SimulatedProcess, descriptor: number, call: string): (() => void) => {
    const { node, path } = openOf(process, descriptor, call)
    if (tree.diskOf(process.machine.host).skipsSyncs) return () => undefined
    const complete = beginSync(node)
    return () => {
      try {
        enter(call, path, process)
      } catch (error) {
        if (node._tag === "File") forgetData(node)
        throw error
      }
      complete()
      tree.diskOf(process.machine.host).called?.("synced", path)
    }
  }

  const statOf = (node: Node, isBigint = false) => {
    const isFile = node._tag === "File"
    const size = isFile ? bytesOf(node).length : 4096
    const mtimeMs = isFile ? node.modifiedAtMs : 0
    const mode = isFile ? node.mode : 0o755
    const numbers = isBigint ? { size: BigInt(size), ino: BigInt(node.number), dev: 1n } : { size, ino: node.number, dev: 1 }
    return { ...numbers, blocks: Math.ceil(size / 512), mode, mtimeMs, isFile: () => isFile, isDirectory: () => !isFile }
  }
  const stat = (path: string, { bigint = false, throwIfNoEntry = true }: StatOptions = {}) => {
    const node = tree.find(path)
    if (node === undefined && throwIfNoEntry) throw systemError("ENOENT", "stat", path)
    return node && statOf(node, bigint)
  }
  const remove = (path: string, { force = false }: { readonly force?: boolean } = {}): void => {
    if (!force || tree.find(path) !== undefined) tree.remove(path, "unlink")
  }
  const readAll = (process: SimulatedProcess, path: string): Buffer => {
    enter("open", path, process)
    return Buffer.from(bytesOf(tree.fileAt(path, "open")))
  }
  const writeAll = (process: SimulatedProcess, path: string, content: Uint8Array | string, mode?: number, isSynced = false): void => {
    const descriptor = open(process, path, "w", mode)
    const bytes = Buffer.from(content as Uint8Array)
    for (let written = 0; written < bytes.length;) written += writeTo(process, descriptor, bytes, written)
    if (isSynced) sync(process, descriptor, "fsync")()
    close(process, descriptor)
  }

  const list = (path: string, options?: { readonly withFileTypes?: boolean }) => {
    enter("scandir", path)
    const { written } = tree.folderAt(path, "scandir")
    return options?.withFileTypes === true
      ? Array.from(written, ([name, node]) => ({ name, isFile: () => node._tag === "File", isDirectory: () => node._tag === "Folder" }))
      : [...written.keys()]
  }
  const makeFolder = (path: string, { recursive = false }: { readonly recursive?: boolean } = {}): void => {
    enter("mkdir", path)
    if (!recursive) return tree.makeFolder(path)
    const parts = path.split("/")
    for (let count = 2; count <= parts.length; count += 1) {
      const one = parts.slice(0, count).join("/")
      if (tree.find(one) === undefined) tree.makeFolder(one)
    }
  }

  /** Charges the main thread for the bytes of a log or a snapshot, which it encodes before a write, and decodes after a read. */
  const charged = (descriptor: number, bytes: number): number => {
    if (pathOf(descriptor).includes("/version-2/")) world.workOn(bytes)
    return bytes
  }

  const handleOf = (process: SimulatedProcess, fd: number) => ({
    fd,
    read: (into: Uint8Array, from?: number, length?: number, at?: number | null) =>
      later("read", fd, () => ({ bytesRead: charged(fd, read(process, fd, into, from, length, at)), buffer: into })),
    stat: () => later("stat", fd, () => statOf(openOf(process, fd, "fstat").node)),
    close: () => later("close", fd, () => close(process, fd)),
  })

  const watched = new Map<unknown, SimulatedTimer>()
  /** Calls `changed` when the path leads to another file than before. */
  const watchFile = (path: string, { interval = 5007 }: { readonly interval?: number }, changed: () => void): void => {
    const process = world.enterCall()
    let before = tree.find(path)
    const poll = (): void => {
      const now = tree.find(path)
      if (now === before) return
      before = now
      changed()
    }
    watched.set(changed, new SimulatedTimer(world, process, interval, true, poll))
  }

  /** The thread makes the same calls as the thread pool. Like the real one, it refuses its first flushes, and large ones. */
  const startFlushThread = (): FlushThread => {
    const process = world.enterCall()
    const runsAtMs = world.now() + threadStartMs
    const flush = async (descriptor: number, writes: readonly Write[]): Promise<number> => {
      let written = 0
      for (const { bytes, offset } of writes) {
        charged(descriptor, bytes.length)
        const count = await later("write", descriptor, () => writeTo(process, descriptor, bytes, 0, bytes.length, offset))
        written += count
        if (count < bytes.length) return written
      }
      await later("fdatasync", descriptor, sync(world.enterCall(), descriptor, "fdatasync"), syncMs)
      return written
    }
    return {
      flush: (descriptor, writes) => (world.now() < runsAtMs || !fitsFlushThread(writes) ? undefined : flush(descriptor, writes)),
      close: () => Promise.resolve(),
    }
  }

  return {
    startFlushThread,
    sync: {
      accessSync: blocking("stat", (path: string) => void stat(path)),
      existsSync: blocking("stat", (path: string) => world.enterCall() !== undefined && tree.find(path) !== undefined),
      openSync: blocking("open", (path: string, flags?: string, mode?: number) => open(world.enterCall(), path, flags, mode)),
      closeSync: blocking("close", (descriptor: number) => close(world.enterCall(), descriptor)),
      readSync: blocking("read", (descriptor: number, ...rest: [Uint8Array, number?, number?, number?]) =>
        read(world.enterCall(), descriptor, ...rest),
      ),
      writeSync: blocking("write", (descriptor: number, ...rest: [Uint8Array | string, number?, number?, number?]) =>
        writeTo(world.enterCall(), descriptor, ...rest),
      ),
      write: (fd: number, bytes: Uint8Array, from: number, count: number, at: number | null, done: Done<number>) => {
        const process = world.current() as SimulatedProcess
        charged(fd, count)
        later("write", fd, () => writeTo(process, fd, bytes, from, count, at)).then((written) => done(null, written), done)
      },
      fdatasync: (descriptor: number, done: Done) =>
        void later("fdatasync", descriptor, sync(world.enterCall(), descriptor, "fdatasync"), syncMs).then(() => done(null), done),
      fdatasyncSync: blocking("fdatasync", (descriptor: number) => sync(world.enterCall(), descriptor, "fdatasync")()),
      // Servers sync a folder right after they have opened it, so a crash at this call would be the same as one at that call.
      fsync: (descriptor: number, done: Done) =>
        void later("fsync", descriptor, sync(world.current() as SimulatedProcess, descriptor, "fsync"), syncMs).then(
          () => done(null),
          done,
        ),
      fsyncSync: blocking("fsync", (descriptor: number) => sync(world.enterCall(), descriptor, "fsync")()),
      fstatSync: blocking("stat", (descriptor: number) => statOf(openOf(world.enterCall(), descriptor, "fstat").node)),
      statSync: blocking("stat", (path: string, options?: StatOptions) => world.enterCall() && stat(path, options)),
      readdirSync: blocking("scandir", list),
      readFileSync: blocking("read", (path: string, encoding?: Encoding) => textOr(readAll(world.enterCall(), path), encoding)),
      writeFileSync: blocking("write", (path: string, content: Uint8Array | string) => writeAll(world.enterCall(), path, content)),
      rmSync: blocking("unlink", (path: string, options?: { readonly force?: boolean }) => enter("unlink", path) && remove(path, options)),
      mkdirSync: blocking("mkdir", makeFolder),
      // Reports no changes, as on a network file system. So the server must notice each change with `watchFile`.
      watch: () => Object.assign(new EventEmitter(), { close: () => undefined }),
      watchFile,
      unwatchFile: (_path: string, changed: unknown) => void watched.get(changed)?.close(),
    },
    promises: {
      open: async (path: string, flags?: string) => {
        const process = world.enterCall()
        return handleOf(process, await later("open", path, () => open(process, path, flags)))
      },
      rename: (from: string, to: string) => later("rename", from, () => enter("rename", from) && tree.rename(from, to)),
      link: (from: string, to: string) => later("link", from, () => enter("link", from) && tree.link(from, to)),
      copyFile: (from: string, to: string) => {
        const process = world.enterCall()
        return later("write", to, () => writeAll(process, to, readAll(process, from)))
      },
      unlink: (path: string) => later("unlink", path, () => enter("unlink", path) && tree.remove(path, "unlink")),
      rm: (path: string, options?: { readonly force?: boolean }) => later("unlink", path, () => remove(path, options)),
      truncate: (path: string, size = 0) =>
        later("ftruncate", path, () => enter("ftruncate", path) && truncate(tree.fileAt(path, "open"), size, world.now())),
      chmod: (path: string, mode: number) =>
        later("chmod", path, () => {
          tree.fileAt(path, "chmod").mode = mode
        }),
      stat: (path: string, options?: StatOptions) => later("stat", path, () => stat(path, options)),
      // The kernel answers from its memory.
      statfs: () => {
        const { isNearlyFull } = tree.diskOf((world.current() as SimulatedProcess).machine.host)
        return Promise.resolve({ bsize: 4096, blocks: 2 ** 24, bavail: isNearlyFull === true ? 1000 : 2 ** 23 })
      },
      readdir: (path: string, options?: { readonly withFileTypes?: boolean }) => later("scandir", path, () => list(path, options)),
      mkdir: (path: string) => later("mkdir", path, () => makeFolder(path)),
      realpath: (path: string) => later("stat", path, () => (stat(path) === undefined ? "" : path)),
      readFile: async (path: string, encoding?: Encoding) => {
        const process = world.enterCall()
        return textOr(await later("read", path, () => readAll(process, path)), encoding)
      },
      writeFile: (path: string, content: Uint8Array | string, options: { readonly mode?: number; readonly flush?: boolean } = {}) => {
        const process = world.enterCall()
        return later("write", path, () => writeAll(process, path, content, options.mode, options.flush))
      },
    },
  }
}

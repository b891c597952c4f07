/** Runs a program on a simulated machine, again and again from different disks. */
import type { System } from "../../../src/server/system/system.ts"
import { serverSizesOf } from "../server/system/constants.ts"
import { fileTree } from "../server/system/file-tree.ts"
import type { EnterWorld } from "../server/system/install.ts"
import { networkOf } from "../server/system/network.ts"
import { simulatedSystem } from "../server/system/services.ts"
import { Aborted, type World, worldOf } from "../server/system/world.ts"
import { copyOf, type Image } from "./images.ts"

const host = "disk"

/** The limit of events in a run. All programs need fewer events, so a program that exceeds the limit counts as endless. */
const eventsMax = 10_000

const constantsFor = (seed: number) => ({
  // Short logs already get zeros after their entries.
  ...(seed % 8 === 5 && { "storage/filledRangeBytes": 1024 }),
  // Each tree counts as large, so received snapshots go to a file, and outlines have several parts.
  ...(seed % 3 === 0 && { "server/smallTreeBytesMax": 0, "storage/comparedRowsMax": 2 }),
  // The buffer of recent commits wraps around, and files are read and synced in several parts.
  ...(seed % 16 === 13 && {
    "protocol/windowSize": 2,
    "server/firstReadPartBytes": 100,
    "server/readPartBytes": 500,
    "storage/syncedPartBytes": 512,
  }),
})

const withoutLinks = (system: System): System => {
  const link = (): Promise<void> => Promise.reject(new Error("EPERM: operation not permitted, link"))
  return { ...system, files: { ...system.files, promises: { ...system.files.promises, link } } }
}

/** The program waits for something that cannot happen any more, or never ends. */
export class Stuck extends Error {}

export type Machine = ReturnType<typeof machineOf>

/** Creates a machine with an empty disk. The seed determines the order and the duration of all calls. */
export const machineOf = (enterWorld: EnterWorld, seed: number) => {
  const none = (): void => undefined
  let observer = none
  /** Ends the current run with an error that the program has not caught. */
  let crash: (error: unknown) => void = none
  const world = worldOf({ seed, failed: (_, error) => crash(error) })
  const tree = fileTree()
  /** The world, with a call of `observer` before and after everything that can change a disk. */
  const observed: World = {
    ...world,
    enterCall: () => {
      observer()
      return world.enterCall()
    },
    schedule: (owner, afterMs, phase, run) =>
      world.schedule(owner, afterMs, phase, () => {
        observer()
        run()
        observer()
      }),
  }
  const noNetwork = (): never => {
    throw new Error("this machine has no network")
  }
  const scene = enterWorld(observed, tree, networkOf(world, noNetwork))
  for (const folder of [`/${host}`, `/${host}/data`, `/${host}/log`]) tree.makeFolder(folder)
  tree.syncAll(host)
  const root = tree.folderAt(`/${host}`, "open")
  const disk = tree.diskOf(host)
  const system = simulatedSystem(scene, serverSizesOf(constantsFor(seed)))
  return {
    /** The services for the programs. With every fourth seed, the file system has no hard links. */
    system: seed % 4 === 2 ? withoutLinks(system) : system,
    random: world.random,
    root,
    disk,
    /** Runs a program on a copy of a disk. Calls `observe` around everything that can change the disk. @throws Stuck if it does not end */
    run: async <A>(image: Image, program: () => Promise<A>, observe = none): Promise<A> => {
      const { written, durable, changes } = copyOf(image)
      Object.assign(root, { written, durable, changes })
      observer = observe
      let settle: (() => void) | undefined
      return new Promise((resolve, reject) => {
        crash = (error) => {
          settle ??= () => reject(error)
        }
        const process = world.spawn(world.machineAt(host), () => {
          program().then((value) => {
            settle ??= () => resolve(value)
          }, crash)
        })
        process.isServer = true
        const begun = world.events()
        const isEndless = (): boolean => world.events() - begun > eventsMax
        const finish = (error: unknown): void => {
          observe()
          observer = none
          world.end(process)
          if (error instanceof Aborted) reject(error)
          else if (settle === undefined)
            reject(new Stuck("the server waits for something that does not happen, or never finishes its work"))
          else settle()
        }
        world.run(() => settle !== undefined || isEndless()).then(finish, finish)
      })
    },
  }
}

/** The limits of parts with large loads: time, free disk space and free memory. */
import { statfsSync } from "node:fs"
import { freemem, tmpdir } from "node:os"
import { blockBytesOf } from "../../src/platform/files.ts"
import { largeParts, type Limits } from "./rows.ts"

/** The limits of all parts that have some, one on each line. */
export const limitsText = (): string =>
  Object.entries(largeParts)
    .map(
      ([part, { minutes, diskGB, memoryGB }]) =>
        `    ${part.padEnd(10)}  at most ${minutes} minutes for each server program, ${diskGB} GB of disk space, ${memoryGB} GB of memory`,
    )
    .join("\n")

/** Checks the free disk space and memory. `percent` is the size of the load. @throws an error with the remedy if there is too little */
export const requireResources = (part: string, limits: Limits | undefined, percent: number): void => {
  if (limits === undefined) return
  const disk = statfsSync(tmpdir())
  const resources = [
    {
      what: `disk space in ${tmpdir()}`,
      needed: limits.diskGB,
      free: disk.bavail * blockBytesOf(disk),
      remedy: "set TMPDIR to a folder on another disk",
    },
    { what: "memory", needed: limits.memoryGB, free: freemem(), remedy: "end other programs" },
  ]
  for (const { what, needed, free, remedy } of resources) {
    const neededBytes = (needed * 1e9 * percent) / 100
    if (free < neededBytes)
      throw new Error(
        `${part} needs ${(neededBytes / 1e9).toFixed(1)} GB of ${what}, but only ${(free / 1e9).toFixed(1)} GB are free; ${remedy}, or choose a smaller --percent`,
      )
  }
}

/** Returns the result of a measurement. @throws an error if it takes longer than allowed */
export const withinMinutes = async <A>(part: string, minutes: number | undefined, measuring: Promise<A>): Promise<A> => {
  if (minutes === undefined) return measuring
  let timer: NodeJS.Timeout | undefined
  const late = new Promise<never>((_resolve, reject) => {
    const fail = () => reject(new Error(`${part} has not finished within ${minutes} minutes`))
    timer = setTimeout(fail, minutes * 60_000)
  })
  return Promise.race([measuring, late]).finally(() => clearTimeout(timer))
}

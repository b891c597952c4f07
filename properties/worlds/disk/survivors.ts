/**
 * The possible disks after a crash. After a kill, all completed writes are left, and the beginning of an interrupted one. After a power loss, everything
 * durable is left, and any subset of the other sectors and names.
 */
import { isTemporary } from "../../../src/store/storage/directory.ts"
import { forgetData, indivisibleBytes, loseChanges, type Node, write } from "../server/system/disk.ts"
import type { Random } from "../../../src/base/random.ts"
import { isKept } from "./harm.ts"
import { contentKey, copyForPowerLoss, copyOf, fileIn, filesIn, isDurable, type Image } from "./images.ts"
import type { Moment, Write } from "./recording.ts"

/** A disk after a crash, and a description of the crash. */
export type Survivor = { readonly image: Image; readonly how: string }

/** Returns true if the change with this number is left after a power loss. */
type Choice = (place: number, node: Node, sector: number | undefined) => boolean

/** The disk after a power loss, with a sign for each change: `+` if it is left. Later writes to a sector are lost with earlier ones. */
const powerLoss = (image: Image, survives: Choice): { readonly image: Image; readonly signs: string } => {
  const left = copyForPowerLoss(image)
  let signs = ""
  loseChanges(left, (node, sector) => {
    const isLeft = survives(signs.length, node, sector)
    signs += isLeft ? "+" : "-"
    return isLeft
  })
  return { image: left, signs }
}

const survivorOf = ({ image, signs }: ReturnType<typeof powerLoss>): Survivor => ({
  image,
  how: `power lost, ${signs.replaceAll("-", "").length} of ${signs.length} unsynced changes left (${signs})`,
})

/** Up to this number of changes, all subsets are tried. */
const allSubsetsMax = 5

/** The tried subsets of the changes: all, or with many changes the simple ones and `draws` random ones. */
const choices = (count: number, random: Random, draws: number): readonly Choice[] => {
  if (count <= allSubsetsMax) return Array.from({ length: 2 ** count }, (_, subset) => (place: number) => ((subset >>> place) & 1) === 1)
  const places = Array.from({ length: count }, (_, place) => place)
  return [
    () => false,
    () => true,
    ...places.flatMap((one) => [(place: number) => place === one, (place: number) => place !== one, (place: number) => place <= one]),
    ...Array.from({ length: draws }, () => {
      const kept = places.map(() => random.chance(0.5))
      return (place: number) => kept[place] ?? false
    }),
  ]
}

/** The numbers of written bytes that are tried for a write that a kill interrupts. */
const tornLengths = (length: number): readonly number[] =>
  length <= indivisibleBytes ? [] : [...new Set([1, 11, Math.floor(length / 2), length - 1])].filter((bytes) => bytes > 0 && bytes < length)

/**
 * The number of random subsets of the changes that are tried, if there are too many changes to try all subsets. With `lean`, only a few images
 * are tried: one interrupted write, and no change, the first one or the last one lost alone.
 */
export type Draws = number | "lean"

/** The disk with the beginning of a write. */
const torn = (image: Image, { folder, name, offset, bytes }: Write, length: number): Image => {
  const left = copyOf(image)
  const file = fileIn(left, folder, name)
  if (file !== undefined) write(file, offset, bytes.subarray(0, length), 0)
  return left
}

/** All images for a kill at this moment, or during the write that follows. (Spec: Kill in module Recovery.) */
export const afterKill = ({ image, next }: Pick<Moment<unknown>, "image" | "next">): readonly Survivor[] => {
  const { write: interrupted } = next ?? {}
  return [
    { image, how: "killed" },
    ...(interrupted === undefined
      ? []
      : tornLengths(interrupted.bytes.length).map((length) => ({
          image: torn(image, interrupted, length),
          how: `killed with ${length} of ${interrupted.bytes.length} bytes written`,
        }))),
  ]
}

/** The image of a process that ends because the sync that follows fails. Only a later power loss tells it from the image of a kill. */
export const afterFailedSync = ({ image, next }: Pick<Moment<unknown>, "image" | "next">): readonly Survivor[] => {
  if (next?.synced === undefined) return []
  const left = copyOf(image)
  forgetData(fileIn(left, next.synced.folder, next.synced.name)!)
  return [{ image: left, how: "this sync fails, and no later one writes its data" }]
}

/** All images for a power loss. An interrupted write is among those of the next moment. (Spec: PowerLoss in module Recovery.) */
export const afterPowerLoss = (image: Image, random: Random, draws: Draws): readonly Survivor[] => {
  const { length } = powerLoss(image, () => true).signs
  if (length === 0 && isDurable(image)) return []
  const tried: readonly Choice[] =
    draws === "lean"
      ? [() => false, ...(length > 1 ? [(place: number) => place > 0, (place: number) => place < length - 1] : [])]
      : choices(length, random, draws)
  return tried.map((survives) => survivorOf(powerLoss(image, survives)))
}

/**
 * Yields each way to lose unsynced changes, beginning with the loss of all. A file that is temporary or set aside keeps all of its
 * unsynced content or none, because an unfinished snapshot or copy has thousands of mixtures, and no start reads it.
 */
export function* everyPowerLoss(image: Image): Generator<Survivor, void, undefined> {
  const inUse = new Set(filesIn(image).flatMap(({ name, file }) => (isTemporary(name) || isKept(name) ? [] : file.number)))
  /** The first decisions of the next power loss. All further changes are lost. */
  let planned: readonly boolean[] = []
  for (;;) {
    const decisions: boolean[] = []
    /** The decisions that also apply to later changes: that of a whole file, and the loss of a sector. */
    const lasting = new Map<string, boolean>()
    const left = powerLoss(image, (_, { _tag, number }, sector) => {
      const isWhole = _tag === "File" && !inUse.has(number)
      const unit = isWhole ? `${number}` : `${number} ${sector}`
      const known = lasting.get(unit)
      if (known !== undefined) return known
      const isLeft = planned[decisions.length] ?? false
      decisions.push(isLeft)
      if (isWhole || (sector !== undefined && !isLeft)) lasting.set(unit, isLeft)
      return isLeft
    })
    const last = decisions.lastIndexOf(false)
    // If all changes are left, the disk is the same as after a kill, unless a sync has failed.
    if (last >= 0 || contentKey(left.image) !== contentKey(image)) yield survivorOf(left)
    if (last < 0) return
    planned = [...decisions.slice(0, last), true]
  }
}

export const afterCrash = (moment: Pick<Moment<unknown>, "image" | "next">, random: Random, draws: Draws): readonly Survivor[] => [
  ...afterKill(moment).slice(0, draws === "lean" ? 2 : undefined),
  ...afterPowerLoss(moment.image, random, draws),
]

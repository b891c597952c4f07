import { describe, expect, it } from "vitest"
import { copyOf, filesIn, type Image, imageKey } from "../../../../properties/worlds/disk/images.ts"
import { recorderOf } from "../../../../properties/worlds/disk/recording.ts"
import { afterKill, afterPowerLoss, everyPowerLoss } from "../../../../properties/worlds/disk/survivors.ts"
import {
  beginSync,
  changeNames,
  type File,
  type Folder,
  newFile,
  newFolder,
  truncate,
  write,
} from "../../../../properties/worlds/server/system/disk.ts"
import { Random } from "../../../../src/base/random.ts"

/** A disk with an empty folder for snapshots. */
const emptyDisk = (): { readonly root: Folder; readonly data: Folder } => {
  const [root, data] = [newFolder(), newFolder()]
  changeNames(root, [["data", data]])
  beginSync(root)()
  return { root, data }
}

const create = (folder: Folder, name: string, text = ""): File => {
  const file = newFile(0o644, 0)
  changeNames(folder, [[name, file]])
  if (text !== "") write(file, 0, Buffer.from(text), 0)
  return file
}

const textOf = (image: Image): string =>
  filesIn(image)
    .map(({ name, bytes }) => `${name}=${Buffer.from(bytes).toString()}`)
    .toSorted()
    .join(" ")

const images = (root: Folder, draws = 4): ReadonlySet<string> =>
  new Set(afterPowerLoss(copyOf(root), new Random(1), draws).map(({ image }) => textOf(image)))

describe("after a kill, a disk", () => {
  it("has all written bytes, and possibly the beginning of the next write", () => {
    const { root, data } = emptyDisk()
    const file = create(data, "a", "one")
    const recorder = recorderOf(root, () => undefined)
    const texts = (bytes: string): readonly string[] => {
      write(file, 3, Buffer.from(bytes), 0)
      recorder.observe()
      const moment = recorder.moments().at(-2)
      return moment === undefined ? [] : afterKill(moment).map(({ image }) => textOf(image))
    }
    expect(texts("0123456789abcdef")).toEqual(["a=one", "a=one0", "a=one0123456789a", "a=one01234567", "a=one0123456789abcde"])
    // So few bytes are written as one.
    expect(texts("two")).toEqual(["a=one0123456789abcdef"])
  })
})

describe("after a power loss, a disk", () => {
  it("can lack file names and bytes independently", () => {
    const { root, data } = emptyDisk()
    const file = create(data, "a", "one")
    expect(images(root)).toEqual(new Set(["", "a=", "a=one"]))
    beginSync(file)()
    expect(images(root)).toEqual(new Set(["", "a=one"]))
    beginSync(data)()
    expect(images(root)).toEqual(new Set())
  })

  it("can lack each sector of a write, and can have undone truncations", () => {
    const { root, data } = emptyDisk()
    const file = create(data, "l", "x".repeat(1024))
    beginSync(file)()
    beginSync(data)()
    write(file, 256, Buffer.from("y".repeat(512)), 0)
    const mixed = (first: string, second: string): string =>
      `l=${"x".repeat(256)}${first.repeat(256)}${second.repeat(256)}${"x".repeat(256)}`
    expect(images(root)).toEqual(new Set([mixed("x", "x"), mixed("y", "x"), mixed("x", "y"), mixed("y", "y")]))
    beginSync(file)()
    truncate(file, 3, 0)
    expect(images(root)).toEqual(new Set(["l=xxx", mixed("y", "y")]))
  })

  it("has one of all subsets of a few losses, and one of a selection if there are many", () => {
    const [few, many] = [emptyDisk(), emptyDisk()]
    for (const name of ["0", "1", "2"]) create(few.data, name)
    expect(images(few.root).size).toBe(8)
    for (const name of "abcdefghijkl") create(many.data, name)
    expect(images(many.root, 0).size).toBeGreaterThan(30)
    expect(images(many.root, 50).size).toBeGreaterThan(images(many.root, 0).size)
  })
})

describe("the enumeration of power losses", () => {
  const all = (root: Folder): readonly string[] => Array.from(everyPowerLoss(copyOf(root)), ({ image }) => textOf(image))

  it("has each subset of the names once, except for that of a kill", () => {
    const { root, data } = emptyDisk()
    for (const name of "abcdefg") create(data, name)
    const texts = all(root)
    expect([texts.length, new Set(texts).size, texts[0]]).toEqual([127, 127, ""])
  })

  it.each([
    ["log.1", ["", "a", "ab"]],
    ["snapshot-1.tmp", [""]],
  ])("leaves these contents of %s after three writes to one sector: %j", (name, contents) => {
    const { root, data } = emptyDisk()
    const file = create(data, name)
    beginSync(data)()
    for (const [at, letter] of ["a", "b", "c"].entries()) write(file, at, Buffer.from(letter), 0)
    expect(all(root)).toEqual(contents.map((content) => `${name}=${content}`))
  })
})

describe("an image", () => {
  it("has another key after each change and each sync", () => {
    const { root, data } = emptyDisk()
    const keys = [imageKey(copyOf(root))]
    const file = create(data, "a")
    keys.push(imageKey(copyOf(root)))
    write(file, 0, Buffer.from("one"), 0)
    keys.push(imageKey(copyOf(root)))
    beginSync(file)()
    keys.push(imageKey(copyOf(root)))
    beginSync(data)()
    keys.push(imageKey(copyOf(root)))
    expect(new Set(keys).size).toBe(keys.length)
  })

  it("does not change with the disk", () => {
    const { root, data } = emptyDisk()
    const file = create(data, "a", "one")
    const recorder = recorderOf(root, () => undefined)
    write(file, 0, Buffer.from("two"), 0)
    recorder.observe()
    expect(recorder.moments().map(({ image }) => textOf(image))).toEqual(["a=one", "a=two"])
    expect(recorder.moments()[0]?.next?.text).toBe("write 3 bytes at 0 of a")
  })
})

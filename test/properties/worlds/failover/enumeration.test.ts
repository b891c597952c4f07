import { expect, it } from "vitest"
import { situationsOf } from "../../../../properties/worlds/failover/enumeration.ts"
import { situationOf, textOf } from "../../../../properties/worlds/failover/situation.ts"

const textsOf = (count: number, states: readonly ("current" | "behind" | "down")[]) =>
  [...situationsOf({ start: "restart", marks: Array.from({ length: count }), states })].map(textOf)

it("three voters get each combination of states and links exactly once", () => {
  const texts = textsOf(3, ["current", "behind", "down"])
  expect(new Set(texts).size).toBe(texts.length)
  // Three, two, one or no servers run. They have 2 states each, and 8, 2, 1 and 1 sets of links.
  expect(texts).toHaveLength(8 * 8 + 3 * 4 * 2 + 3 * 2 + 1)
})

it("five equal voters get each of the 34 graphs", () => {
  const shapeOf = (text: string): string => {
    const { cuts } = situationOf(text)
    const degreeOf = (id: number): number => cuts.filter((cut) => cut.includes(id)).length
    const neighboursOf = (id: number) => cuts.flatMap(([one, other]) => (one === id ? other : other === id ? one : []))
    return [1, 2, 3, 4, 5]
      .map((id) =>
        neighboursOf(id)
          .map(degreeOf)
          .toSorted((one, other) => one - other)
          .join(""),
      )
      .toSorted()
      .join()
  }
  expect(new Set(textsOf(5, ["current"]).map(shapeOf)).size).toBe(34)
})

it("a text gives its situation again", () => {
  const text = "failure current,behind,down/leader,hung/observer 1-2,2-4 restart:2@37 #3"
  expect(textOf(situationOf(text))).toBe(text)
})

it.each([
  ["restart curent,down", "current"],
  ["restart current,current 1-3", '"1-3" is no link'],
  ["failure current,current", "one leader"],
  ["restart new,new", "these states"],
  ["restart current/observer,current,current", "at the end"],
  ["restart current,current crash:3@1", "is no fault"],
])("%s is refused", (text, message) => {
  expect(() => situationOf(text)).toThrow(message)
})

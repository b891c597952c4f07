/** Compares the translation of a module to logic with the TLA+ engine, in the states of a finite instance. */
import * as fc from "fast-check"
import { expect } from "vitest"
import { constantsOf, interpret } from "../../src/prove/counterexample.ts"
import { Instance, type Interpretation } from "../../src/prove/instance.ts"
import { no, textOf, type Call } from "../../src/prove/logic.ts"
import { formulaIn, type Theory } from "../../src/prove/obligations.ts"
import type { Type } from "../../src/prove/types.ts"
import { dataText } from "../../src/formats/data-text.ts"
import { loadModel } from "../../src/files.ts"
import { moduleFinder } from "../../src/files.ts"
import { parseConfig } from "../../src/config.ts"
import type { Oracle, PlainState } from "../../src/oracle.ts"
import type { PlainData } from "../../src/value/plain.ts"
import { textOfModule, solverForTests, theoryOf } from "./proving.ts"
import { specSearchPath } from "../../bench/library.ts"

const solver = solverForTests()

/** Histories with two transactions. Without them, the solver chooses histories that allow few steps. */
const assumption = `ASSUME \\E g, h \\in History : g # Empty /\\ EpochOf(g) # 0 /\\ Prefix(g, h) /\\ ~AtMost(h, g) /\\ ~AtMost(g, Empty)\n`

/** The module with values for all constants, in the TLA+ engine. */
const engineFor = async (text: string, theory: Theory, instance: Instance, constants: Interpretation): Promise<Oracle> => {
  const [, name = ""] = /MODULE (\w+)/.exec(text) ?? []
  const { signatures, sorts } = theory.translator.constants
  const values = constantsOf(theory, instance, constants)
  const operators = [...signatures].filter(([, { args }]) => args.length > 0)
  const elements = [...signatures].filter(([, { args, range }]) => args.length === 0 && range.kind === "element")
  const parameters = (args: readonly string[]): readonly string[] => args.map((_, index) => `x${index}`)
  const models = new Set(Object.values(values).flatMap((data) => dataText(data).match(/\b[A-Za-z]\w*\b/g) ?? []))
  const isDeclared = (word: string): boolean => signatures.has(word) || sorts.has(word) || /^(?:TRUE|FALSE)$/.test(word)
  const module = [
    `---- MODULE Finite${name} ----`,
    `EXTENDS ${name}, TLC`,
    `CONSTANTS ${["unused", ...[...models].filter((word) => !isDeclared(word))].join(", ")}`,
    ...operators.map(([operator, { args }]) => {
      const names = parameters(args)
      return `Value${operator}(${names.join(", ")}) == ${dataText(values[operator] ?? 0)}${names.map((each) => `[${each}]`).join("")}`
    }),
    ...[...sorts.keys()].map((sort) => `Value${sort} == ${dataText(values[sort] ?? 0)}`),
    "====",
  ].join("\n")
  const config = [
    `SPECIFICATION ${/THEOREM (\w+) => \[\]/.exec(text)?.[1] ?? ""}`,
    "CONSTANTS",
    ...["unused", ...[...models].filter((word) => !isDeclared(word))].map((word) => `${word} = ${word}`),
    ...elements.map(([constant]) => `${constant} = ${constant}`),
    ...[...sorts.keys(), ...operators.map(([operator]) => operator)].map((constant) => `${constant} <- Value${constant}`),
  ].join("\n")
  const find = moduleFinder(specSearchPath())
  const root = { file: `Finite${name}.tla`, text: module }
  const loaded = await loadModel(
    root,
    (other) => (other === name ? { file: `${name}.tla`, text } : find(other)),
    parseConfig({ file: "x.cfg", text: config }),
  )
  return loaded.oracle
}

/** The value of a function of the logic in a state of the engine. */
const valueOf = (data: PlainData, path: readonly string[], type: Type): string => {
  const [first, ...rest] = path
  if (type.kind === "function") {
    const pairs = (data as { readonly "#fn": readonly (readonly [PlainData, PlainData])[] })["#fn"]
    return valueOf(pairs.find(([key]) => dataText(key) === first)?.[1] ?? 0, rest, type.range)
  }
  if (type.kind !== "set") return dataText(data)
  return String((data as { readonly "#set": readonly PlainData[] })["#set"].some((element) => dataText(element) === first))
}

/** Converts a state of the engine to values of the logic. */
const interpretationOf = (theory: Theory, instance: Instance, constants: Interpretation, state: PlainState): Interpretation => {
  const elementText = (one: Call): string =>
    dataText(instance.data({ kind: "element", term: one, sort: one.sort }, { kind: "element", sort: one.sort }, constants))
  const names = new Map(
    [...theory.translator.constants.sorts.keys()].flatMap((sort) =>
      instance.elements(sort).map((one) => [`${sort} ${elementText(one)}`, one.name]),
    ),
  )
  const points = [...theory.types].flatMap(([name, type]) =>
    instance.points(name, type).map((point) => {
      const path = point.args.map((arg) => (arg.kind === "call" ? elementText(arg) : ""))
      const value = valueOf(state[name] ?? 0, path, type)
      return [textOf(point), point.sort === "Bool" ? value.toLowerCase() : (names.get(`${point.sort} ${value}`) ?? value)] as const
    }),
  )
  return new Map([...constants, ...points])
}

/** All next states by the translated steps, as text. */
const translatedSteps = (theory: Theory, instance: Instance, now: Interpretation): ReadonlySet<string> => {
  const found = new Set<string>()
  for (const { name, parameters, condition, next } of theory.steps) {
    const ground = instance.ground(condition)
    const visit = (index: number, chosen: Interpretation): void => {
      const parameter = parameters[index]
      if (parameter !== undefined)
        for (const one of instance.elements(parameter.sort)) visit(index + 1, new Map(chosen).set(textOf(parameter), one.name))
      else if (instance.evaluate(ground, chosen) === "true") found.add(`${name} ${textFor(instance.state(next, chosen))}`)
    }
    visit(0, now)
  }
  return found
}

const textFor = (state: PlainState): string =>
  Object.entries(state)
    .map(([name, data]) => `${name}=${sorted(data)}`)
    .toSorted()
    .join(" ")

/** The text of a value, with the elements of sets in a fixed order. */
const sorted = (data: PlainData): string => {
  if (typeof data !== "object") return dataText(data)
  if ("#set" in data) return `{${(data["#set"] as readonly PlainData[]).map(sorted).toSorted().join(",")}}`
  if ("#fn" in data)
    return `(${(data["#fn"] as readonly (readonly PlainData[])[])
      .map((pair) => pair.map(sorted).join(":"))
      .toSorted()
      .join(",")})`
  return dataText(data)
}

export const expectSameSteps = async (name: string, sizes: Readonly<Record<string, number>>, actions: string): Promise<void> => {
  const script = actions.split(" ")
  const text = textOfModule(name).replace("\nInv ==", `\n${name.endsWith("Proof") ? assumption : ""}Inv ==`)
  const theory = await theoryOf(text)
  const instance = new Instance(theory, new Map(Object.entries(sizes)))
  const constants = await interpret(instance, [], instance.constants, solver)
  if (constants === null) throw new Error("the assumptions contradict each other")
  const oracle = await engineFor(text, theory, instance, constants)
  const conjuncts = [...theory.invariant, ...theory.consequences]
  const formulas = conjuncts.map((conjunct) => instance.ground(formulaIn(theory, conjunct, theory.state)))

  const compareFormulas = (state: PlainState): void => {
    const now = interpretationOf(theory, instance, constants, state)
    const translated = conjuncts.map((conjunct, index) => [conjunct.name, instance.evaluate(formulas[index] ?? no, now) === "true"])
    expect(translated).toEqual(conjuncts.map((conjunct) => [conjunct.name, oracle.evaluate(conjunct.name, oracle.state(state))]))
  }
  const [initial] = oracle.initialStates()
  if (initial === undefined) throw new Error("there is no initial state")
  fc.assert(
    fc.property(fc.array(fc.nat(), { minLength: script.length, maxLength: script.length }), (choices) => {
      let state = initial
      for (const [index, choice] of choices.entries()) {
        const plain = oracle.plain(state)
        compareFormulas(plain)
        const steps = oracle.successors(state)
        const now = interpretationOf(theory, instance, constants, plain)
        expect(translatedSteps(theory, instance, now)).toEqual(
          new Set(steps.map((step) => `${step.action} ${textFor(oracle.plain(step.state))}`)),
        )
        const next = steps.filter((step) => step.action === script[index] && !oracle.equal(step.state, state))
        const step = next[choice % Math.max(1, next.length)]
        if (step === undefined) return
        state = step.state
        // This state can perhaps not be reached, so formulas can be false in it.
        const variable = [...theory.types.keys()][choice % theory.types.size] ?? ""
        compareFormulas({ ...oracle.plain(state), [variable]: plain[variable] ?? 0 })
      }
    }),
    { numRuns: 3 },
  )
}

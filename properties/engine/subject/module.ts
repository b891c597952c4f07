/** Loads a subject that is a JavaScript module. Its exports are the parts. */
import { resolve } from "node:path"
import { pathToFileURL } from "node:url"
import { hasProperty, isObject } from "effect/Predicate"
import { suggestion } from "../../../src/base/typos.ts"
import { partNames, type PartName } from "../../../src/protocol/subject.ts"
import { UsageError } from "../options.ts"
import { type CheckedPart, checkedPart, type RawPart } from "./checked-part.ts"
import { RunningCalls } from "./running-calls.ts"
import { declaredIn } from "./declared.ts"
import type { OpenSubject } from "./subject.ts"

type Functions = { readonly start: (...args: readonly unknown[]) => unknown; readonly step: (...args: readonly unknown[]) => unknown }

const isPart = (value: unknown): value is Functions & Readonly<Record<string, unknown>> =>
  isObject(value) && typeof value["start"] === "function" && typeof value["step"] === "function"

const partIn = (file: string, name: PartName, part: unknown, running: RunningCalls): CheckedPart => {
  if (!isPart(part)) throw new UsageError(`${file}: the export ${name} must be an object with the functions start and step`)
  const raw: RawPart = {
    start: (settings, recovered) => running.observe(settings.self, "its start", undefined, () => part.start(settings, recovered)),
    step: (settings, state, input) => {
      const { _tag, from } = input as { readonly _tag: string; readonly from?: number }
      return running.observe(settings.self, _tag, from, () => part.step(state, input))
    },
  }
  const declared = declaredIn(part, (problem) => {
    throw new UsageError(`${file}: ${name}.${problem}`)
  })
  return checkedPart(file, name, raw, declared)
}

/** Refuses a part under an unknown name, because the other parts would pass without it. @throws UsageError */
const refuseUnknownParts = (file: string, all: Readonly<Record<string, unknown>>): void => {
  const parts = partNames.map((name) => all[name])
  for (const [name, value] of Object.entries(all)) {
    if (!isPart(value) || partNames.includes(name as PartName) || (name === "default" && parts.includes(value))) continue
    const meant = suggestion(name, partNames)
    const remedy = meant === null ? `name it ${partNames.join(" or ")}, or do not export it` : `did you mean ${meant}?`
    throw new UsageError(`${file}: the export ${name} has the functions start and step, but is no known part; ${remedy}`)
  }
}

/** Loads a module, and returns its parts. @throws UsageError if it cannot be loaded, or provides no part */
export const openModule = async (file: string): Promise<OpenSubject> => {
  const path = resolve(file)
  let exported: Readonly<Record<string, unknown>>
  try {
    exported = (await import(pathToFileURL(path).href)) as typeof exported
  } catch (error) {
    throw new UsageError(
      `--subject: ${file} cannot be loaded: ${error instanceof Error ? error.message : String(error)}; node ${file} shows the place`,
      { cause: error },
    )
  }
  // A CommonJS module has its exports in `default`, unless Node.js recognises their names.
  const all = isObject(exported["default"]) ? { ...exported["default"], ...exported } : exported
  refuseUnknownParts(file, all)
  const named = partNames.filter((name) => all[name] !== undefined)
  // Beside another part, an export `log` is often a helper, such as a logger.
  const found = named.filter((name) => name !== "log" || named.length === 1 || hasProperty(all[name], "step"))
  if (found.length === 0) throw new UsageError(`${file} exports none of the parts ${partNames.join(", ")}; see docs/implementations.md`)
  const running = new RunningCalls(file)
  try {
    return {
      file,
      parts: Object.fromEntries(found.map((name) => [name, partIn(file, name, all[name], running)])),
      returnsStates: true,
      close: () => running.close(),
    }
  } catch (error) {
    running.close()
    throw error
  }
}

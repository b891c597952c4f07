/** Evaluates operators of the specification's modules, so that tests can compare the code with them. */
import { readFileSync } from "node:fs"
import { basename } from "node:path"
import type { Ensemble } from "../../src/base/ensemble.ts"
import { type ConstantValues, loadGrammar, loadSpec, type PlainData, type Spec } from "../../packages/tla/src/index.ts"
import { moduleFiles } from "../../src/cli/spec/files.ts"

const modules = new Map(moduleFiles().map((file) => [basename(file, ".tla"), readFileSync(file, "utf8")]))

/** A set of numbers as TLA+ text. */
export const setText = (elements: readonly number[]): string => `{${elements.join(", ")}}`

/** A function from numbers to expressions as TLA+ text. */
export const functionText = (entries: readonly (readonly [number, string | number])[]): string =>
  entries.length === 0 ? "[x \\in {} |-> 0]" : entries.map(([key, value]) => `(${key} :> ${value})`).join(" @@ ")

/** Defines the constants of module Quorums for an ensemble: definitions for a module, and lines for a configuration file. */
export const quorumConstants = ({ members }: Ensemble): { readonly definitions: string; readonly config: string } => {
  const voters = members.filter(({ role }) => role === "participant")
  return {
    definitions: [
      `TheWeight == ${functionText(voters.map(({ id, weight }) => [id, weight]))}`,
      `TheGroup == ${functionText(voters.map(({ id, group }) => [id, group]))}`,
    ].join("\n"),
    config: [
      "CONSTANTS",
      `  Server = ${setText(members.map(({ id }) => id))}`,
      `  Voter = ${setText(voters.map(({ id }) => id))}`,
      "  Weight <- TheWeight",
      "  Group <- TheGroup",
    ].join("\n"),
  }
}

/**
 * Loads the module `Asked`, which extends the module `extended` and adds these definitions. If `extended` is not in spec/, `text` is its
 * source.
 */
export const ask = async (
  extended: string,
  definitions: string,
  config: string,
  text?: string,
  constants: ConstantValues = {},
): Promise<Spec> => {
  await loadGrammar()
  const asked = `---- MODULE Asked ----\nEXTENDS ${extended}, TLC\n${definitions}\n====\n`
  const added: readonly (readonly [string, string])[] = text === undefined ? [] : [[extended, text]]
  return loadSpec({ modules: new Map([...modules, ...added, ["Asked", asked]]), root: "Asked", config, constants })
}

/** The elements of a set that is given as plain data. */
export const elementsOf = (data: PlainData): readonly PlainData[] => {
  const elements = (data as { readonly "#set"?: readonly PlainData[] })["#set"]
  if (elements === undefined) throw new TypeError(`not a set: ${JSON.stringify(data)}`)
  return elements
}

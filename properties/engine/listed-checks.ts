/** Finds the invariants and step properties that the models of `spec/` list, so that the same ones judge the code. */
import { join } from "node:path"
import { parseConfig, type ReplacementChecks } from "../../packages/tla/src/index.ts"
import { configurationText } from "../../src/cli/spec/configuration.ts"
import { modulesOf } from "../../src/cli/spec/dependencies.ts"
import { moduleFile, specFolder, specManifest, specSearchPath } from "../../src/cli/spec/files.ts"

const texts = new Map<string, ReadonlyMap<string, string>>()

const modulesBelow = (file: string): ReadonlyMap<string, string> =>
  texts.get(file) ?? texts.set(file, modulesOf(file, specSearchPath())).get(file)!

/** The text of a definition without parameters, up to the next definition. */
const definitionIn = (modules: Iterable<string>, name: string): string | undefined =>
  new RegExp(String.raw`^\s*${name}\s*==([^]*?)^(?=\s*\w+(?:\(.*\))?\s*==|====)`, "m").exec([...modules].join("\n"))?.[1]

/** True for a liveness property or a refinement, which concern whole behaviours. Of any other property, the checker selects the parts that a step can violate. */
const isOfBehaviours = (definition: string): boolean =>
  /^\s*(?:<>|\[\]<>|\w+!\w+\s*$)/.test(definition.replaceAll(/\\\*.*|\(\*[^]*?\*\)/g, ""))

/**
 * The checks that the module `root` defines, and that a model of the module `base`, or of an extension of it, lists. Models that must fail do not
 * count.
 */
export const listedChecks = (base: string, root: string): ReplacementChecks => {
  const configs = specManifest()
    .models.filter(
      ({ mutant, expected, spec }) => !mutant && expected.verdict === "holds" && modulesBelow(join(specFolder, spec)).has(base),
    )
    .map(({ config }) => parseConfig({ file: config, text: configurationText(join(specFolder, config)) }))
  const defined = (kind: "invariants" | "properties") =>
    [...new Set(configs.flatMap((config) => config[kind].map(({ name }) => name)))].flatMap((name) => {
      const definition = definitionIn(modulesBelow(moduleFile(root)).values(), name)
      return definition === undefined ? [] : [{ name, definition }]
    })
  return {
    invariants: defined("invariants").map(({ name }) => name),
    properties: defined("properties").flatMap(({ name, definition }) => (isOfBehaviours(definition) ? [] : [name])),
  }
}

export const namesOf = ({ invariants, properties }: ReplacementChecks): readonly string[] => [...invariants, ...properties]

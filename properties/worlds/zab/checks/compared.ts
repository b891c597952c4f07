/** Notices if the proved modules or their TypeScript copies have changed since `npm run compare:cores` last found them equivalent. */
import { createHash } from "node:crypto"
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { moduleCode } from "../../../../packages/tla/report/module-code.ts"
import { modulesOf } from "../../../../src/cli/spec/dependencies.ts"
import { moduleFile, specFolder, specSearchPath } from "../../../../src/cli/spec/files.ts"
import { runsFromSources } from "../../../engine/mutants/loader.ts"
import { codeOf } from "../../../engine/source-code.ts"

export const comparedFile = join(specFolder, "proofs/compared.json")

const modules = ["RepairCore", "ReconfigurationCore"]

/** A package has them only in compiled form, in which they cannot change. */
const copies = runsFromSources ? ["core.ts", "recorded-core.ts", "near.ts"] : []

const digestOf = (code: string): string => createHash("sha256").update(code).digest("hex").slice(0, 16)

export const moduleChecksum = (text: string): string => digestOf(moduleCode(text).replaceAll(/\s*\n/g, "\n").trim())

/** The checksums of the files, by name. They ignore comments and empty lines, and in TypeScript also imports and layout. */
export const checksums = (): Readonly<Record<string, string>> =>
  Object.fromEntries([
    ...modules
      .flatMap((name) => [...modulesOf(moduleFile(name), specSearchPath())])
      .filter(([, text]) => text !== "")
      .map(([name, text]) => [`${name}.tla`, moduleChecksum(text)] as const),
    ...copies.map((name) => {
      const code = codeOf(readFileSync(join(specFolder, "../properties/worlds/zab/checks", name), "utf8"))
      return [name, digestOf(code.replaceAll(/^import [^"]*"[^"]*"|\s/gm, ""))] as const
    }),
  ])

/** The gap of every check that uses the copies; empty if they are compared. */
export const uncomparedCores = (now = checksums()): readonly string[] => {
  const compared = JSON.parse(readFileSync(comparedFile, "utf8")) as Readonly<Record<string, string>>
  const changed = Object.keys(now).filter((name) => now[name] !== compared[name])
  const remedy = runsFromSources ? "run npm run compare:cores" : "only a clone can compare them again"
  return changed.length === 0
    ? []
    : [
        `the rules of the proofs are checked with a TypeScript copy, and ${changed.join(", ")} changed after their last comparison; ${remedy}`,
      ]
}

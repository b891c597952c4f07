/** Loads a model of `spec/` into the embedded engine. */
import { join } from "node:path"
import { loadFiles, type Spec } from "../../../packages/tla/src/index.ts"
import type { Model } from "../check-model/manifest.ts"
import { configurationText } from "./configuration.ts"
import { modelNamed, moduleFile, specFolder, specSearchPath } from "./files.ts"

type Input = { readonly module: string; readonly config: string; readonly configText: string; readonly searchPath: readonly string[] }

/** The argument of `loadFiles` for a model. */
export const inputOf = (model: Pick<Model, "spec" | "config">): Input => {
  const config = join(specFolder, model.config)
  return { module: join(specFolder, model.spec), config, configText: configurationText(config), searchPath: specSearchPath() }
}

/** `module` replaces the root module of the model. */
export const loadModelNamed = (name: string, module?: string): Promise<Spec> =>
  loadFiles({ ...inputOf(modelNamed(name)), ...(module !== undefined && { module: moduleFile(module) }) })

/** Loads a model of `spec/` into the embedded engine. */
import { join } from "node:path"
import { loadFiles, type Spec } from "../../../packages/tla/src/index.ts"
import { modelNamed, moduleFile, specFolder, specSearchPath } from "./files.ts"

/** `module` replaces the root module of the model. */
export const loadModelNamed = (name: string, module?: string): Promise<Spec> => {
  const model = modelNamed(name)
  const root = module === undefined ? join(specFolder, model.spec) : moduleFile(module)
  return loadFiles({ module: root, config: join(specFolder, model.config), searchPath: specSearchPath() })
}

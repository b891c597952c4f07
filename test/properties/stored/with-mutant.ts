/** For `node --import`: injects the mutant that ZOOCHECK_MUTANT names into the modules of a test. */
import { plant } from "../../../properties/engine/mutants/loader.ts"
import { sourceMutants } from "../../../properties/worlds/server/mutants/sources.ts"

plant(sourceMutants[process.env["ZOOCHECK_MUTANT"]!]!.edits)

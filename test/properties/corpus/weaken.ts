/** Preloaded into a check, whose processes and threads then run with the edit in the variable WEAKENING. */
import { plant } from "../../../properties/engine/mutants/loader.ts"

plant([JSON.parse(process.env["WEAKENING"]!)])

/** Precedes the proofs, because the general TLA+ command knows nothing about the copies in `spec`. */
import { hasEditedCopies } from "../../properties/commands/edited-copies.ts"

if (hasEditedCopies()) process.exitCode = 2

/** Keeps the commands that read the specification from passing while they ignore an edit of it. */
import { editedCopies, refreshCopies } from "../../src/cli/spec/copies.ts"

/** Passes the edits of copies in `spec` on to their originals. Prints those that remain, and returns true if there are any. */
export const hasEditedCopies = (): boolean => {
  if (editedCopies().length === 0) return false
  refreshCopies()
  const messages = editedCopies()
  for (const message of messages) console.error(message)
  return messages.length > 0
}

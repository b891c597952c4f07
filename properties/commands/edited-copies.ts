/** Keeps the commands that read the specification from passing while they ignore an edit of it. */
import { editedCopies } from "../../src/cli/spec/copies.ts"

/** Prints the edited copies in `spec`, and returns true if there are any. */
export const hasEditedCopies = (): boolean => {
  const messages = editedCopies()
  for (const message of messages) console.error(message)
  return messages.length > 0
}

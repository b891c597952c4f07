/** The errors that all tools share. */

/** The error of a tool that cannot continue. */
export class ToolFailure extends Error {
  /** The exit code that Apache's tool has for the same error. */
  readonly code: number

  constructor(code: number, message: string) {
    super(message)
    this.code = code
  }
}

/** Apache's exit codes. (Apache: ExitCode.) */
export const unexpectedError = 1
export const invalidInvocation = 2

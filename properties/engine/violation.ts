/** The parts of a system that a violation or an event concerns. A report shows the events that share them with its violation. */
export type Involved = {
  readonly servers?: readonly number[]
  readonly clients?: readonly string[]
  readonly paths?: readonly string[]
  readonly zxids?: readonly number[]
  /** Session IDs, as `sessionText` formats them. */
  readonly sessions?: readonly string[]
  /** The type of a packet between a leader and a learner. */
  readonly packet?: string
}

/** The place of a violation in its run, as far as it is known. */
type Located = {
  readonly atMs?: number
  /** The entries in the histories of clients that contradict each other. `atEnd` is a node of the final tree that contradicts them. */
  readonly evidence?: readonly { readonly client: string; readonly index: number }[]
  readonly atEnd?: string
}

/** A violated property. Checks and shrinkers decide by `property`; `message` is only for people. */
export type Violation<Property extends string = string> = Involved & Located & { readonly property: Property; readonly message: string }

let clock: (() => number | undefined) | undefined

/** Gives the violations of this thread the time at which they are found, unless they have one. Without a clock, this ends. */
export const timeViolations = (now?: typeof clock): void => void (clock = now)

export const violation = <Property extends string>(
  property: Property,
  message: string,
  facts?: Involved & Located,
): Violation<Property> => {
  const atMs = clock?.()
  return { ...(atMs !== undefined && { atMs }), ...facts, property, message }
}

/** The line of a report. */
export const textOf = ({ property, message }: Violation): string => `${property}: ${message}`

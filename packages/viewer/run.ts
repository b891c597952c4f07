/** A run of several processes, in the form in which a page shows it. Programs convert their own runs to this form. */

/** A column of the page: a server, a client, or a part of a server such as its disk. */
export type Lane = {
  readonly name: string
  /** Lanes with the same group stand side by side under this heading. */
  readonly group?: string
}

/** A new value of a variable. `lane` is the index of its lane, or -1 for a variable that belongs to no process. */
export type Change = readonly [lane: number, variable: string, value: string]

/** The name of the variable with the short description of a lane, such as `leads epoch 2`. The page shows it beside the lane. */
export const standing = ""

/** A value or a message of a step that is not the same in the correct protocol. */
export type Difference = { readonly what: string; readonly here: string; readonly correct: string }

export type Step = {
  readonly action: string
  /** More about this step, such as its parameters. */
  readonly detail?: string
  /** The time of the step as text. */
  readonly time?: string
  /** The lanes that take part. The first one takes the step. */
  readonly lanes: readonly number[]
  readonly changes: readonly Change[]
  /** The kind of the step, if it is not an ordinary one. */
  readonly kind?: "fault" | "violation" | "difference"
  /** The first differences from the correct protocol, if the page shows both. */
  readonly differences?: readonly Difference[]
}

export type Message = {
  readonly from: number
  readonly to: number
  /** The index of the step that sends the message; -1 if it was sent before the run. */
  readonly sent: number
  /** The index of the step in which the message is received or lost; null if it is under way at the end. */
  readonly ended: number | null
  readonly isLost: boolean
  readonly text: string
  /** A shorter text for the arrow. */
  readonly label?: string
}

/** A formula that contains the part that decides its value. */
export type Passage = { readonly name: string | null; readonly before: string; readonly part: string; readonly after: string }

/** A formula, or a part of it, with its value in the state that violates it. `within` has the formulas that contain it. */
export type Formula = {
  readonly text: string
  readonly value?: boolean
  readonly parts?: readonly Formula[]
  readonly within?: readonly Passage[]
}

/** A violated property, with its guarantee, and the address of the documentation that gives this guarantee. */
export type Violation = { readonly property: string; readonly guarantee?: string; readonly source?: string; readonly formula?: Formula }

export type Run = {
  readonly title: string
  /** Paragraphs above the run: what was checked, and with which result. */
  readonly summary: readonly string[]
  readonly violations: readonly Violation[]
  /** True if the check ended too early for a verdict. */
  readonly isUndecided?: boolean
  /** The command that repeats the run. */
  readonly command?: string
  readonly lanes: readonly Lane[]
  readonly initial: readonly Change[]
  readonly steps: readonly Step[]
  readonly messages: readonly Message[]
  /** Parts of the run, each with the index of its first step. */
  readonly chapters?: readonly { readonly title: string; readonly step: number }[]
  /** True if the page asks its server for new steps. */
  readonly isLive?: boolean
  /** Explanations of words or signs that only this run uses. */
  readonly signs?: readonly (readonly [sign: string, meaning: string])[]
  /** The first lane of the correct protocol, if the page shows both. */
  readonly correctFrom?: number
  /** The address of the page that lists this one. */
  readonly home?: string
  /** The address of the page that explains the protocol. */
  readonly introduction?: string
  /** The meaning of each action, by its name without parameters. */
  readonly explanations?: { readonly [action: string]: string }
  /** For a run that continues for ever: after its last step, it has the state after this step again; -1 is the initial state. */
  readonly repeatsFrom?: number
  /** Tables below the run, such as the number of checked states. The first row of each table is its heading. */
  readonly tables?: readonly { readonly title: string; readonly rows: readonly (readonly string[])[] }[]
}

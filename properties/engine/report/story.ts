/** The steps of a simulated ensemble, in the words of reports. */
import { standing } from "../../../packages/viewer/run.ts"
import type { Term } from "../../../src/cli/report/layout.ts"
import { endLines, focused, type Picture, type Story, storyOf } from "../../../src/cli/report/story.ts"
import type { Explained } from "../../../src/cli/spec/cause.ts"
import { withNobody } from "./nobody-text.ts"

/** Shorter names for the variables of pages. Those without a name are not shown. */
const names: Readonly<Record<string, string>> = {
  "accepted epoch": "acceptedEpoch",
  "current epoch": "currentEpoch",
  "election round": "round",
  "not committed": "pending",
  "flushed entries": "flushed",
  tasks: "diskQueue",
  "waits for a better vote": "waiting",
  "epoch that it serves": "servedEpoch",
  "believed end of the log": "",
}

const lists = ["pending", "diskQueue", "tree", "log", "snapshot"]

/** The variables of pages for those of the specification. */
const pageNames: Readonly<Record<string, string>> = {
  accepted: "accepted epoch",
  current: "current epoch",
  snap: "snapshot",
  flushed: "flushed entries",
  clock: "round",
}

const terms: readonly Term[] = [
  [/\btree\b/, "tree: the applied transactions"],
  [/\bpending=/, "pending: uncommitted proposals"],
  [/\bdiskQueue=/, "diskQueue: waiting disk writes"],
  [/\bflushed ?=/, "flushed: log entries that survive a power loss"],
  [/\bprocessed\b/, "processed: the last zxid that the server reports"],
  [/\bentitled\b/, "entitled: had the newest history in some quorum when it began to look"],
  [/\bwindow\b/, "window: the recent commits, for a DIFF"],
  [/\bwaiting=/, "waiting: has a quorum, and waits for a better vote"],
  [/\b[A-Z]+ING \d+ \(/, "LOOKING 3 (…): the sender's state, and its vote for 3"],
]

export const worldStory = (picture: Picture): Story => {
  // The values of a step already show its disk task, and the leader that it follows.
  const steps = picture.steps.map(({ detail, ...step }) =>
    detail === undefined || /^\d+(?: [→–] \d+|: [A-Z]\w+(?: [\d.]+)?)$/.test(detail) ? step : { ...step, detail },
  )
  const story = storyOf(
    { ...picture, steps },
    {
      short: (text) => withNobody(text).replace(/, tree \S+$/, ""),
      roles: [standing],
      assignments: (variable, value, before) => {
        const name = names[variable] ?? variable
        if (name === "" || ["", "NONE"].includes(value) || (["epoch", "leader"].includes(name) && value === "0")) return []
        if (value === "none" && (before === "" || name === "diskQueue")) return []
        if (lists.includes(name)) return [`${name}=[${value === "none" ? "" : value}]`]
        const text = withNobody(`${name}=${/^\w.*,/.test(value) ? `(${value})` : value}`)
        return text === "leader=nobody" ? [] : [text]
      },
    },
  )
  return { ...story, terms: [...(story.terms ?? []), ...terms] }
}

/** The values that break a property, and the steps that are weighed by them. Without a formula, the values are the last state. */
export const explainedBy = (cause: Explained | null | undefined, story: Story) => {
  const { lines: values, variables } = cause?.explain() ?? { lines: endLines(story), variables: [] }
  return {
    values,
    diagram: focused(
      story,
      values,
      variables.map((name) => pageNames[name] ?? name),
    ),
  }
}

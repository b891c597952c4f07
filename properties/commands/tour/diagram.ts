/** Draws a chapter of a run as a sequence diagram for Mermaid. */
import type { Run, Step } from "../../../packages/viewer/run.ts"

/** The variables whose changes the diagram shows, with their names in the manual. */
const shown: Readonly<Record<string, string>> = {
  state: "state",
  "accepted epoch": "acceptedEpoch",
  "current epoch": "currentEpoch",
  log: "log",
  snapshot: "snapshot",
  tree: "tree",
}

/** Each message is an arrow at the step that receives it. @throws an error if the run has no such chapter */
export const diagramOf = (run: Pick<Run, "lanes" | "steps" | "messages" | "chapters">, title: string): string => {
  const { lanes, steps, messages, chapters = [] } = run
  const [chapter, next] = chapters.slice(chapters.findIndex((one) => one.title === title))
  if (chapter?.title !== title) throw new Error(`the run has no chapter ${title}`)
  const servers = new Set<string>()
  const serverOf = (lane: number): string => {
    const id = lanes[lane]?.group?.replace("server ", "") ?? ""
    servers.add(id)
    return `S${id}`
  }
  let asked: string | undefined
  /** A client causes each proposal, and gets its answer when the same server changes its tree. */
  const clientArrows = ({ action, lanes: [lane = 0], changes }: Step): readonly string[] => {
    if (action === "Propose") return [`C->>${(asked = serverOf(lane))}: write`]
    return changes.some(([at, variable]) => variable === "tree" && serverOf(at) === asked) ? [`${asked}->>C: done`] : []
  }
  const lines = steps
    .slice(chapter.step, next?.step)
    .flatMap((step, index) => [
      ...messages
        .filter(({ ended, isLost }) => ended === chapter.step + index && !isLost)
        .map(({ from, to, text }) => `${serverOf(from)}->>${serverOf(to)}: ${text.replace(/ in round \d+$/, "")}`),
      ...step.changes
        .filter(([, variable, value]) => variable in shown && value !== "none")
        .map(([lane, variable, value]) => `Note over ${serverOf(lane)}: ${shown[variable]} ${value}`),
      ...clientArrows(step),
    ])
  const participants = [...servers].toSorted().map((id) => `participant S${id} as server ${id}`)
  return ["sequenceDiagram", ...participants, ...(asked === undefined ? [] : ["actor C as client"]), ...lines].join("\n  ")
}

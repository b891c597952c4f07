/** Prints a run of the specification as campaigns print theirs: a list of the steps with the changed values, and a diagram of the messages. */
import { actionText, type Step } from "../../../packages/tla/report/steps.ts"
import { networkVariables, traceRun } from "../../../packages/tla/report/trace-run.ts"
import { differences } from "../../../packages/tla/report/value-text.ts"
import { diagramOf, fitsArrow } from "../../../packages/viewer/diagram.ts"
import { linesOf, wrapped } from "../../../packages/viewer/lines.ts"
import type { Change } from "../../../packages/viewer/run.ts"
import type { Short } from "./short-values.ts"

type Picture = ReturnType<typeof traceRun>

/** The actions that remove messages without reading them. */
const losing = /^(?:Rounds|Peer)?(?:Crash|PowerLoss|Stop|Cut|Separate|Lose|Leave|Forgets|Connect|Follow$)/

/** The lanes, steps and messages of a run. */
export const pictureOf = (trace: readonly Step[]): Picture => traceRun(trace, (action) => losing.test(action))

/** The value of a variable after a number of steps. */
const valueAfter = ({ initial, steps }: Picture, count: number, lane: number, variable: string | undefined): string =>
  [...initial, ...steps.slice(0, count).flatMap(({ changes }) => changes)].findLast(
    ([its, name]) => its === lane && name === variable,
  )?.[2] ?? ""

/** The values at the start, without the empty ones. A value that all servers have is shown once. */
const startLines = ({ initial, lanes }: Picture, short: Short, width: number): readonly string[] => {
  const hasContent = ([, , text]: Change): boolean => /\w/.test(text.replaceAll(/\w+ (?:\|->|:>)|"NONE"|"UNHEARD"|\bFALSE\b|\b0\b/g, ""))
  const isCommon = ([, variable, text]: Change): boolean => initial.every((other) => other[1] !== variable || other[2] === text)
  const shown = initial.filter(hasContent)
  const line = (title: string, values: readonly Change[]): readonly string[] =>
    values.length === 0 ? [] : wrapped(`  ${title}`, values.map(([, name, text]) => `${name}=${short(text)}`).join(", "), width)
  const of = (lane: number): readonly Change[] => shown.filter(([its]) => its === lane)
  return [
    `At the start${shown.length < initial.length ? " (other values are empty, 0 or FALSE)" : ""}:`,
    ...line("each: ", of(0).filter(isCommon)),
    ...lanes.flatMap(({ name }, lane) =>
      line(
        `${short(name)}: `,
        of(lane).filter((one) => !isCommon(one)),
      ),
    ),
    ...line("", of(-1)),
  ]
}

/** The changed values and the sent messages of a step, by server. */
const effectsOf = (picture: Picture, index: number, network: readonly string[], short: Short): string => {
  const { lanes, steps, messages } = picture
  const nameOf = (lane: number): string => short(lanes[lane]?.name ?? "")
  const ofLane = (lane: number): readonly string[] => {
    const values = (steps[index]?.changes ?? [])
      .filter(([its, variable]) => its === lane && !network.includes(variable))
      .flatMap(([, variable, text]) => differences(variable, valueAfter(picture, index, lane, variable), text))
      .map(({ path, after }) => `${path}=${short(after)}`)
    const sent = messages.filter((one) => one.sent === index && one.from === lane)
    const texts = lanes.map((_, to) => sent.flatMap((one) => (one.to === to ? [short(one.text)] : [])).join(", "))
    const sends = [...new Set(texts)]
      .filter((text) => text !== "")
      .map((text) => `sends ${text} to ${texts.flatMap((its, to) => (its === text ? [nameOf(to)] : [])).join(" and ")}`)
    const all = [...values, ...sends].join(", ")
    return all === "" ? [] : [lane < 0 ? all : `${nameOf(lane)}: ${all}`]
  }
  const lost = messages
    .filter(({ ended, isLost }) => ended === index && isLost)
    .map(({ from, to, text }) => `${nameOf(from)} → ${nameOf(to)} loses ${short(text)}`)
  return [...[...lanes.keys(), -1].flatMap(ofLane), ...lost].join("; ")
}

const diagram = (picture: Picture, actions: readonly string[], short: Short, width: number): readonly string[] =>
  diagramOf<number, { readonly before: number; readonly action: string; readonly after: number }>({
    idsOf: () => picture.lanes.map(({ name }) => short(name)),
    standingOf: (count, lane) => short(valueAfter(picture, count, lane, "state") || valueAfter(picture, count, lane, "role")),
    lifelineOf: () => "│",
    draw: (canvas, columns, { before: index }) => {
      const message = picture.messages.find(({ ended, isLost }) => ended === index && !isLost)
      const at = columns[message?.to ?? picture.steps[index]?.lanes[0] ?? -1]
      if (at === undefined) return
      if (message !== undefined) {
        const [from = 0, label] = [columns[message.from], short(message.text)]
        canvas.arrow(from, at, "─", fitsArrow(from, at, label) ? label : label.replace(/ \(.*/, ""))
      }
      canvas.put(at, "●")
    },
    actionWidth: Math.max(...actions.map(({ length }) => length)) + 1,
    columnMax: 34,
    width,
  })(
    0,
    actions.map((action, before) => ({ before, action, after: before + 1 })),
  )

/** The lines have about `width` characters. */
export const runText = (trace: readonly Step[], short: Short, width: number): readonly string[] => {
  const picture = pictureOf(trace)
  const network = networkVariables(trace)
  const steps = trace.slice(1).filter(({ loop }) => loop === undefined)
  const listed = steps.map((step, index) => ({
    action: actionText({ ...step, parameters: step.parameters.map(({ name, value }) => ({ name, value: short(value) })) }),
    event: "",
    changed: [effectsOf(picture, index, network, short)].filter((text) => text !== ""),
  }))
  const actions = steps.map(({ action }) => action ?? "")
  return [
    ...startLines(picture, short, width),
    ...(steps.length === 0 ? [] : ["", ...linesOf(listed, width)]),
    ...trace.flatMap(({ loop }) => (loop === undefined ? [] : [`Then: ${loop}`])),
    ...(picture.messages.some(({ ended, isLost }) => ended !== null && !isLost) ? ["", ...diagram(picture, actions, short, width)] : []),
  ]
}

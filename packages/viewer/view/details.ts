/** The values of all variables after each step of a run, and the panel that shows the selected step. */
import { html } from "htm/preact"
import type { VNode } from "preact"
import { type Change, type Difference, type Lane, type Run, standing } from "../run.ts"

/** Values by lane and variable. Lane -1 has the variables that belong to no process. */
type Values = ReadonlyMap<number, ReadonlyMap<string, string>>

/** The number of steps between two stored states. Each state is computed from the stored one before it. */
const storedEvery = 200

const apply = (values: Values, changes: readonly Change[]): Values => {
  if (changes.length === 0) return values
  const next = new Map(values)
  const copied = new Map<number, Map<string, string>>()
  for (const [lane, variable, value] of changes) {
    const own = copied.get(lane) ?? new Map(next.get(lane))
    own.set(variable, value)
    copied.set(lane, own)
    next.set(lane, own)
  }
  return next
}

/** Returns a function that computes the state after a step. Step -1 is the initial state. */
export const statesOf = ({ initial, steps }: Run): ((step: number) => Values) => {
  const stored: Values[] = [apply(new Map(), initial)]
  return (step) => {
    const index = Math.floor((step + 1) / storedEvery)
    for (let next = stored.length; next <= index; next++) {
      const from = (next - 1) * storedEvery
      stored.push(
        steps.slice(from, from + storedEvery).reduce((values, { changes }) => apply(values, changes), stored[next - 1] ?? new Map()),
      )
    }
    return steps.slice(index * storedEvery, step + 1).reduce((values, { changes }) => apply(values, changes), stored[index] ?? new Map())
  }
}

type DetailsProps = { readonly run: Run; readonly selected: number; readonly values: Values; readonly before: Values }

/** The name of a lane with its group, such as `server 1, disk`. */
const nameOf = (lane: Lane | undefined): string => [lane?.group, lane?.name].filter(Boolean).join(", ")

/** The messages of a step. Those of the correct protocol are in the table of differences. */
const messagesOf = ({ messages, lanes, correctFrom = lanes.length }: Run, step: number): readonly string[] =>
  messages.flatMap(({ from, to, sent, ended, isLost, text }) => {
    if (from >= correctFrom) return []
    const way = `${nameOf(lanes[from])} → ${nameOf(lanes[to])}: ${text}`
    return [...(sent === step ? [`sent ${way}`] : []), ...(ended === step ? [`${isLost ? "lost" : "received"} ${way}`] : [])]
  })

const variables = (values: ReadonlyMap<string, string>, before: ReadonlyMap<string, string> | undefined): readonly VNode[] =>
  [...values]
    .filter(([name]) => name !== standing)
    .map(([name, value]) => {
      const old = before?.get(name)
      const isChanged = before !== undefined && old !== value
      return html`<tr class=${isChanged ? "changed" : ""}>
        <th scope="row">${name}</th>
        <td>${isChanged && old !== undefined ? html`<del>${old}</del> ` : null}${isChanged ? html`<ins>${value}</ins>` : value}</td>
      </tr>`
    })

const Differences = ({ differences }: { readonly differences: readonly Difference[] }): VNode =>
  html`<table class="differences">
    <caption>
      First difference from the correct protocol
    </caption>
    <thead>
      <tr>
        <td></td>
        <th scope="col">here</th>
        <th scope="col">correct</th>
      </tr>
    </thead>
    <tbody>
      ${differences.map(
        ({ what, here, correct }) =>
          html`<tr>
            <th scope="row">${what}</th>
            <td>${here}</td>
            <td>${correct}</td>
          </tr>`,
      )}
    </tbody>
  </table>`

/** The panel beside the lanes. */
export const Details = ({ run, selected, values, before }: DetailsProps): VNode => {
  const step = selected < 0 ? undefined : run.steps[selected]
  const owners = [...run.lanes.keys(), -1].filter((lane) => [...(values.get(lane)?.keys() ?? [])].some((name) => name !== standing))
  const isChanged = (lane: number): boolean =>
    selected >= 0 && [...(values.get(lane) ?? [])].some(([name, value]) => name !== standing && before.get(lane)?.get(name) !== value)
  const messages = messagesOf(run, selected)
  const explanation = run.explanations?.[step?.action.replace(/\(.*$/s, "") ?? ""]
  return html`<section class="details" aria-live="polite">
    <h2>${step === undefined ? "Initial state" : `${selected + 1}  ${step.action}`}</h2>
    ${
      step?.kind === "violation" && run.violations.length > 0
        ? html`<p class="violation">Violated here: <strong>${run.violations.map(({ property }) => property).join(", ")}</strong></p>`
        : null
    }
    ${step?.time === undefined ? null : html`<p class="time">${step.time}</p>`}
    ${step?.detail === undefined ? null : html`<p>${step.detail}</p>`}
    ${explanation === undefined ? null : html`<p class="explanation">${explanation}.</p>`}
    ${step?.differences === undefined ? null : html`<${Differences} differences=${step.differences} />`}
    ${
      messages.length === 0
        ? null
        : html`<ul class="messages">
            ${messages.map((text) => html`<li>${text}</li>`)}
          </ul>`
    }
    ${owners.map((lane) => {
      const own = values.get(lane) ?? new Map<string, string>()
      const name = lane < 0 ? "Shared" : nameOf(run.lanes[lane])
      return html`<details key=${`${lane}`} open=${isChanged(lane) || owners.length < 4}>
        <summary class=${isChanged(lane) ? "changed" : ""}>${name}</summary>
        <table>
          <tbody>
            ${variables(own, selected < 0 ? undefined : (before.get(lane) ?? new Map()))}
          </tbody>
        </table>
      </details>`
    })}
  </section>`
}

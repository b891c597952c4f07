/** The top of the page: the result, the violated properties, and the command that repeats the run. Also the tables below the run. */
import { html } from "htm/preact"
import type { VNode } from "preact"
import type { Formula, Passage, Run, Violation } from "../run.ts"

/** A definition with the part that decides its value. */
const passage = ({ name, before, part, after }: Passage): VNode =>
  html`<figure>
    ${name === null ? null : html`<figcaption><code>${name} ==</code></figcaption>`}
    <pre>${before}<mark>${part}</mark>${after}</pre>
  </figure>`

const formulaItem = ({ text, value, parts = [] }: Formula): VNode =>
  html`<li class=${value === undefined ? "" : String(value)}>
    <code>${text}</code>${value === undefined ? null : html` <b>${value ? "true" : "false"}</b>`}
    ${
      parts.length === 0
        ? null
        : html`<ul>
            ${parts.map(formulaItem)}
          </ul>`
    }
  </li>`

const signs: readonly (readonly [sign: string, meaning: string])[] = [
  ["filled and hollow dots", "the process that takes the step, and others that take part"],
  ["solid arrow", "a message, from its sending to its receipt"],
  ["grey dashed arrow", "a message that has not arrived yet"],
  ["red dashed arrow with a cross", "a message that was lost, or that a newer one has replaced"],
  ["orange", "a fault, or its effect"],
  ["yellow", "the first difference from the correct protocol"],
  ["red", "a violation"],
  ["violet", "steps that the search has found"],
]

const violated = ({ property, guarantee, source }: Violation): VNode => {
  const text = ` is violated${guarantee === undefined ? "" : `: ${guarantee}`}.`
  const link = source === undefined ? null : html` <a href=${source}>Documentation</a>`
  return html`<p class="violation"><strong>${property}</strong>${text}${link}</p>`
}

/** The header of the page. */
export const Summary = ({ run }: { readonly run: Run }): VNode => {
  const { title, summary, violations, command } = run
  return html`<header class=${violations.length > 0 ? "violated" : run.isUndecided === true ? "undecided" : "holds"}>
    ${
      run.home === undefined
        ? null
        : html`<span class="home">
            ${run.introduction === undefined ? null : html`<a href=${run.introduction}>Introduction</a> · `}<a href=${run.home}>All runs</a>
          </span>`
    }
    <h1>${title}</h1>
    ${violations.map(violated)} ${summary.map((text) => html`<p>${text}</p>`)}
    ${violations.map(({ property, formula }) =>
      formula === undefined
        ? null
        : html`<details open>
            <summary>${property} in the last state</summary>
            ${formula.within?.map(passage)}
            <ul class="formula">
              ${formulaItem(formula)}
            </ul>
          </details>`,
    )}
    ${
      run.steps.length === 0
        ? null
        : html`<details class="signs">
            <summary>Signs</summary>
            <dl>
              ${[...signs, ...(run.signs ?? [])].map(
                ([sign, meaning]) =>
                  html`<dt>${sign}</dt>
                    <dd>${meaning}</dd>`,
              )}
            </dl>
          </details>`
    }
    ${
      command === undefined
        ? null
        : html`<details>
            <summary>Repeat this run</summary>
            <pre>${command}</pre>
          </details>`
    }
  </header>`
}

/** The tables, which are closed if the page shows a run. */
export const Tables = ({ run }: { readonly run: Run }): VNode =>
  html`${(run.tables ?? []).map(
    ({ title, rows: [head = [], ...rows] }) =>
      html`<details class="table" open=${run.steps.length === 0}>
        <summary>${title}</summary>
        <table>
          <thead>
            <tr>
              ${head.map((cell) => html`<th>${cell}</th>`)}
            </tr>
          </thead>
          <tbody>
            ${rows.map(
              (row) =>
                html`<tr>
                  ${row.map((cell) => html`<td>${cell}</td>`)}
                </tr>`,
            )}
          </tbody>
        </table>
      </details>`,
  )}`

/** Starts the page: reads the run from the document, and draws it. */
import { html } from "htm/preact"
import { render } from "preact"
import type { Run } from "../run.ts"
import { App } from "./app.ts"

const run = JSON.parse(document.querySelector("#run")?.textContent ?? "null") as Run
const root = document.querySelector("#page")
if (root !== null) render(html`<${App} run=${run} />`, root)

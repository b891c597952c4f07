/** Follows a running ensemble: adds its new steps to the run, and shows the buttons that control its servers. */
import { html } from "htm/preact"
import type { VNode } from "preact"
import { useEffect, useState } from "preact/hooks"
import type { Message, Run, Step } from "../run.ts"

const everyMs = 400

type News = { readonly steps: readonly Step[]; readonly messages: readonly Message[] }

/** Adds the steps and messages that the server has sent. Messages that ended earlier are final. */
const withNews = (run: Run, { steps, messages }: News): Run => {
  if (steps.length === 0) return run
  const from = run.steps.length
  const final = run.messages.filter(({ ended }) => ended !== null && ended < from)
  return { ...run, steps: [...run.steps, ...steps], messages: [...final, ...messages] }
}

/** The run with all steps up to now. `isLost` is true while the ensemble does not answer. */
export const useLiveRun = (first: Run): { readonly run: Run; readonly isLost: boolean } => {
  const [run, setRun] = useState(first)
  const [isLost, setLost] = useState(false)
  useEffect(() => {
    if (first.isLive !== true) return undefined
    const timer = setTimeout(() => {
      fetch(`/run?from=${run.steps.length}`)
        .then((response) => response.json() as Promise<News>)
        .then((news) => {
          setLost(false)
          setRun((known) => ({ ...withNews(known, news) }))
        })
        .catch(() => {
          setLost(true)
          setRun((known) => ({ ...known }))
        })
    }, everyMs)
    return () => clearTimeout(timer)
  }, [run])
  return { run, isLost }
}

const buttons = ["kill", "restart", "pause", "resume"]

/** The buttons of each server. */
export const Controls = ({ run, isLost }: { readonly run: Run; readonly isLost: boolean }): VNode | null => {
  if (run.isLive !== true) return null
  const send = (server: number, command: string): void => void fetch(`/servers/${server}/${command}`, { method: "POST" })
  return html`<nav class="controls">
    ${isLost ? html`<strong>The ensemble does not answer.</strong>` : null}
    ${run.lanes.map(
      ({ name }, lane) =>
        html`<span class="control"
          >${name} ${buttons.map((command) => html`<button onClick=${() => send(lane + 1, command)}>${command}</button>`)}</span
        >`,
    )}
  </nav>`
}

/** The page of a run. The arrow keys step through the run, and the address of the page contains the selected step. */
import { html } from "htm/preact"
import type { VNode } from "preact"
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks"
import type { Run } from "../run.ts"
import { Details, statesOf } from "./details.ts"
import { Controls, useLiveRun } from "./live.ts"
import { Summary, Tables } from "./summary.ts"
import { Timeline } from "./timeline.ts"

/** The number of steps that Page Up and Page Down skip. */
const page = 20

/**
 * The step that the page shows first: the one in its address; the first difference from the correct protocol; the first violation; the last
 * step; or the initial state of a correct run.
 */
const stepInAddress = ({ steps, violations, isLive }: Run): number => {
  const [, number] = /^#(?:step[-=])?(\d+)$/.exec(window.location.hash) ?? []
  const last = steps.length - 1
  if (number !== undefined) return Math.min(Number(number) - 1, last)
  if (violations.length === 0 && isLive !== true) return -1
  const marked = (["difference", "violation"] as const).map((wanted) => steps.findIndex(({ kind }) => kind === wanted))
  return marked.find((step) => step >= 0) ?? last
}

const keyTargets = (selected: number, last: number): Readonly<Record<string, number>> => ({
  ArrowDown: selected + 1,
  ArrowRight: selected + 1,
  j: selected + 1,
  ArrowUp: selected - 1,
  ArrowLeft: selected - 1,
  k: selected - 1,
  PageDown: selected + page,
  PageUp: selected - page,
  Home: -1,
  End: last,
})

/** The whole page. */
export const App = ({ run: first }: { readonly run: Run }): VNode => {
  const { run, isLost } = useLiveRun(first)
  const last = run.steps.length - 1
  const [selected, setSelected] = useState(() => stepInAddress(run))
  const [query, setQuery] = useState("")
  const [isCorrectFirst, setCorrectFirst] = useState(false)
  const input = useRef<HTMLInputElement>(null)
  const stateAfter = useMemo(() => statesOf(run), [run])
  const search = useMemo(() => searchIn(run), [run])
  const found = useMemo(() => search(query), [search, query])

  // The selection follows a running ensemble as long as its last step is selected.
  const seen = useRef(last)
  useEffect(() => {
    if (selected === seen.current && last > selected) setSelected(last)
    seen.current = last
  }, [last])

  const select = (step: number): void => {
    const next = Math.max(-1, Math.min(step, last))
    setSelected(next)
    window.history.replaceState(null, "", `#step-${next + 1}`)
  }
  const nextFound = (direction: 1 | -1): void => {
    const after = direction === 1 ? found.find((step) => step > selected) : found.findLast((step) => step < selected)
    const step = after ?? (direction === 1 ? found[0] : found.at(-1))
    if (step !== undefined) select(step)
  }

  // A layout effect, because a normal one runs later than the next event of a key that repeats.
  useLayoutEffect(() => {
    const keyDown = (event: KeyboardEvent): void => {
      if (event.ctrlKey || event.metaKey || event.altKey) return
      const isTyping = event.target === input.current
      if (event.key === "Escape") input.current?.blur()
      else if (isTyping && event.key === "Enter") nextFound(event.shiftKey ? -1 : 1)
      else if (!isTyping && event.key === "/") input.current?.focus()
      else if (!isTyping && event.key === "n") nextFound(1)
      else if (!isTyping && event.key === "N") nextFound(-1)
      else if (!isTyping && event.key === "c" && run.correctFrom !== undefined) setCorrectFirst(!isCorrectFirst)
      else {
        const target = isTyping && !event.key.startsWith("Page") ? undefined : keyTargets(selected, last)[event.key]
        if (target === undefined) return
        select(target)
      }
      event.preventDefault()
    }
    const addressChanged = (): void => setSelected(stepInAddress(run))
    window.addEventListener("keydown", keyDown)
    window.addEventListener("hashchange", addressChanged)
    return () => {
      window.removeEventListener("keydown", keyDown)
      window.removeEventListener("hashchange", addressChanged)
    }
  })

  const matches = query.trim() === "" ? "" : `${found.length} found`
  const { repeatsFrom } = run
  const loop =
    repeatsFrom === last
      ? "the last state never changes again"
      : `after the last step, the run continues as after step ${(repeatsFrom ?? 0) + 1}`
  return html`<${Summary} run=${run} />
    <${Controls} run=${run} isLost=${isLost} />
    ${
      run.steps.length === 0 && run.lanes.length === 0
        ? null
        : html`<nav>
              <button onClick=${() => select(selected - 1)} disabled=${selected < 0} title="Previous step (↑)">↑</button>
              <button onClick=${() => select(selected + 1)} disabled=${selected >= last} title="Next step (↓)">↓</button>
              <span>step ${selected + 1} of ${last + 1}</span>
              <input
                ref=${input}
                type="search"
                placeholder="Search: action, zxid, path (/)"
                value=${query}
                onInput=${() => setQuery(input.current?.value ?? "")}
                aria-label="Search"
              />
              ${
                run.correctFrom === undefined
                  ? null
                  : html`<button onClick=${() => setCorrectFirst(!isCorrectFirst)} aria-pressed=${isCorrectFirst} title="Scroll (c)">
                      ${isCorrectFirst ? "← Faulty protocol" : "Correct protocol →"}
                    </button>`
              }
              ${(run.chapters ?? []).map(
                ({ title, step }) => html`<button class="chapter" onClick=${() => select(step)}>${title}</button>`,
              )}
              <span class="matches">${matches}</span>
              ${repeatsFrom === undefined ? null : html`<span class="loop">${loop}</span>`}
            </nav>
            <main>
              <${Timeline}
                run=${run}
                selected=${selected}
                found=${new Set(found)}
                select=${select}
                firstLane=${isCorrectFirst ? (run.correctFrom ?? 0) : 0}
              />
              <${Details} run=${run} selected=${selected} values=${stateAfter(selected)} before=${stateAfter(Math.max(-1, selected - 1))} />
            </main>`
    }
    <${Tables} run=${run} />`
}

/** Returns a function that finds all steps with this text. Upper and lower case are the same. */
const searchIn = ({ steps, messages }: Run): ((query: string) => readonly number[]) => {
  const texts = steps.map(({ action, detail = "", time = "", changes }) =>
    [action, detail, time, ...changes.map(([, variable, value]) => `${variable} = ${value}`)].join("\n").toLowerCase(),
  )
  for (const { sent, ended, text } of messages) {
    for (const step of new Set([sent, ended ?? -1])) if (step >= 0) texts[step] += `\n${text.toLowerCase()}`
  }
  return (query) => {
    const wanted = query.trim().toLowerCase()
    return wanted === "" ? [] : texts.flatMap((text, step) => (text.includes(wanted) ? [step] : []))
  }
}

/** The lanes of a run, with time from top to bottom. Only the visible part is drawn, so long runs scroll smoothly. */
import { html } from "htm/preact"
import type { VNode } from "preact"
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks"
import { type Message, type Run, standing } from "../run.ts"
import { endsOf, type Label, labelsOf } from "./labels.ts"
import { type Layout, layoutOf, rowHeight, rowY, shortened, standingMax } from "./layout.ts"

const headerHeight = 44
/** Space for the description beside a lane. */
const standingWidth = 110
/** Rows that are drawn above and below the visible ones. */
const margin = 12

type TimelineProps = {
  readonly run: Run
  /** The selected step; -1 is the initial state. */
  readonly selected: number
  readonly found: ReadonlySet<number>
  readonly select: (step: number) => void
  /** The lane at the left edge, if there is not enough space for all lanes. */
  readonly firstLane: number
}

/** The steps after which the short description of a lane changes, with the new description. */
const standingsOf = ({ initial, steps }: Run): readonly (readonly { readonly lane: number; readonly text: string }[])[] =>
  [{ changes: initial }, ...steps].map(({ changes }) =>
    changes.flatMap(([lane, variable, text]) => (variable === standing && lane >= 0 ? [{ lane, text }] : [])),
  )

/** Combines the messages that have the same way and the same steps, because their arrows would cover each other. */
const bundled = (messages: readonly Message[]): readonly Message[] => {
  const bundles = new Map<string, Message>()
  for (const message of messages) {
    const { from, to, sent, ended, isLost, text, label = text } = message
    const key = [from, to, sent, ended, isLost].join()
    const known = bundles.get(key)
    bundles.set(key, known === undefined ? { ...message, label } : { ...known, label: `${known.label}, ${label}` })
  }
  return [...bundles.values()]
}

/** Scrolls so that a place is visible. */
const reveal = (element: HTMLElement, actionWidth: number, x: number | undefined, y: number): void => {
  const bottom = element.scrollTop + element.clientHeight - headerHeight - rowHeight
  if (y < element.scrollTop + rowHeight || y > bottom) element.scrollTop = y - element.clientHeight / 2
  const right = element.scrollLeft + element.clientWidth - actionWidth - standingWidth
  if (x !== undefined && (x < element.scrollLeft || x > right)) element.scrollLeft = x - (element.clientWidth - actionWidth) / 2
}

/** The lanes with their steps and messages. */
export const Timeline = ({ run, selected, found, select, firstLane }: TimelineProps): VNode => {
  const box = useRef<HTMLDivElement>(null)
  const [view, setView] = useState({ top: 0, height: 800, width: 900 })
  const standings = useMemo(() => standingsOf(run), [run])
  const layout = useMemo(() => layoutOf(run, view.width), [run, view.width])
  const { actionWidth } = layout
  const { lanes, steps } = run
  const messages = useMemo(() => bundled(run.messages), [run])
  const labels = useMemo(() => labelsOf(messages, layout, steps.length, standings), [messages, layout, standings])
  const measure = (): void => {
    const element = box.current
    if (element !== null) setView({ top: element.scrollTop, height: element.clientHeight, width: element.clientWidth })
  }
  useLayoutEffect(measure, [])
  useEffect(() => {
    window.addEventListener("resize", measure)
    return () => window.removeEventListener("resize", measure)
  }, [])
  useLayoutEffect(() => {
    const [lane] = steps[selected]?.lanes ?? []
    if (box.current !== null) reveal(box.current, actionWidth, lane === undefined ? undefined : layout.lineOf(lane), rowY(selected))
  }, [selected, layout])
  const shownFirst = useRef(firstLane)
  useLayoutEffect(() => {
    if (shownFirst.current !== firstLane) box.current?.scrollTo({ left: layout.edges[firstLane] ?? 0 })
    shownFirst.current = firstLane
  }, [firstLane])

  const first = Math.max(-1, Math.floor(view.top / rowHeight) - margin)
  const last = Math.min(steps.length - 1, Math.ceil((view.top + view.height) / rowHeight) + margin)
  const rows = Array.from({ length: last - first + 1 }, (_, index) => first + index)
  const width = layout.edges.at(-1) ?? 0
  const height = (steps.length + 1) * rowHeight
  const visible = messages.filter(({ sent, ended }) => sent <= last && (ended ?? steps.length) >= first)
  const lines = { y1: Math.max(0, first * rowHeight), y2: Math.min(height, (last + 2) * rowHeight) }
  const groups = lanes.some(({ group }) => group !== undefined)
  const kindOf = (step: number): string =>
    ["row", steps[step]?.kind ?? "", step === selected ? "selected" : "", found.has(step) ? "found" : ""].filter(Boolean).join(" ")
  const background = (step: number, rowWidth: number): VNode =>
    html`<rect x="0" y=${(step + 1) * rowHeight} width=${rowWidth} height=${rowHeight} />`

  return html`<div class="timeline" ref=${box} onScroll=${measure} tabindex="0" role="listbox" aria-label="Steps">
    <div class="lanes" style=${`width:${actionWidth + width}px`}>
      <span class="heading first" style=${`width:${actionWidth}px`}>step</span>
      ${lanes.map(
        ({ name, group }, lane) =>
          html`<span class="heading" style=${`width:${(layout.edges[lane + 1] ?? 0) - (layout.edges[lane] ?? 0)}px`} title=${name}>
            ${groups ? html`<small>${group ?? ""}</small>` : null}<b>${name}</b>
          </span>`,
      )}
    </div>
    <div class="run" style=${`width:${actionWidth + width}px`}>
      <svg class="actions" width=${actionWidth} height=${height}>
        ${rows.map((step) => {
          const { action, time, detail } = steps[step] ?? { action: "initial state" }
          return html`<g key=${step} class=${kindOf(step)} role="option" aria-selected=${step === selected} onClick=${() => select(step)}>
            ${background(step, actionWidth)}
            <text class="number" x="40" y=${rowY(step) + 4} text-anchor="end">${step + 1}</text>
            <text class="action" x="50" y=${rowY(step) + 4}>${shortened(action, Math.floor((actionWidth - 50) / 7))}</text>
            <title>${[time, action, detail].filter(Boolean).join(" ")}</title>
          </g>`
        })}
      </svg>
      <svg width=${width} height=${height}>
        <defs>
          <marker id="arrow" viewBox="0 0 8 8" refX="8" refY="4" markerWidth="7" markerHeight="7" orient="auto">
            <path d="M0 0 L8 4 L0 8 z" />
          </marker>
          <marker id="lost" viewBox="0 0 8 8" refX="4" refY="4" markerWidth="9" markerHeight="9" orient="auto">
            <path class="cross" d="M1 1 L7 7 M7 1 L1 7" />
          </marker>
        </defs>
        ${rows.map((step) => html`<g key=${step} class=${kindOf(step)} onClick=${() => select(step)}>${background(step, width)}</g>`)}
        ${lanes.map((_, lane) => html`<line class="lane" x1=${layout.lineOf(lane)} x2=${layout.lineOf(lane)} y1=${lines.y1} y2=${lines.y2} />`)}
        ${visible.map(
          (message) =>
            html`<${Arrow}
              message=${message}
              label=${labels.get(message)}
              layout=${layout}
              steps=${steps.length}
              isSelected=${selected >= 0 && (selected === message.sent || selected === message.ended)}
            />`,
        )}
        ${rows.map(
          (step) =>
            html`<g key=${step} class=${`marks ${steps[step]?.kind ?? ""}`}>
              ${(steps[step]?.lanes ?? []).map(
                (lane, index) =>
                  html`<circle
                    class=${index === 0 ? "actor" : "other"}
                    cx=${layout.lineOf(lane)}
                    cy=${rowY(step)}
                    r=${index === 0 ? 6 : 4}
                  />`,
              )}
              ${(standings[step + 1] ?? []).map(
                ({ lane, text }) =>
                  html`<text class="standing" x=${layout.lineOf(lane) + 12} y=${rowY(step) + 4}>${shortened(text, standingMax)}</text>`,
              )}
            </g>`,
        )}
      </svg>
    </div>
  </div>`
}

type ArrowProps = {
  readonly message: Message
  readonly label: Label
  readonly layout: Layout
  readonly steps: number
  readonly isSelected: boolean
}

/** An arrow with its text. */
const Arrow = ({ message, label, layout, steps, isSelected }: ArrowProps): VNode => {
  const { ended, isLost } = message
  const [start, end] = endsOf(message, layout, steps)
  const kind = `message${isLost ? " lost" : ended === null ? " pending" : ""}${isSelected ? " selected" : ""}`
  return html`<g class=${kind}>
    <line x1=${start.x} y1=${start.y} x2=${end.x} y2=${end.y} marker-end=${isLost ? "url(#lost)" : "url(#arrow)"} />
    ${label.isFree || isSelected ? html`<text x=${label.x} y=${label.y} text-anchor="middle">${label.text}</text>` : null}
  </g>`
}

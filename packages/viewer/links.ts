/** Finds the steps in which messages are sent, received and lost, from the messages under way after each step. */
import type { Message } from "./run.ts"

/**
 * The messages under way, by link: those from process `s` to process `d`, the oldest first, are in list `s * processes + d`. Processes with
 * two kinds of connections have a second set of links behind the first one.
 */
export type LinksNow<M> = readonly (readonly M[])[]

type Sent<M> = { readonly sent: number; readonly message: M }

export type LinkTexts<M> = {
  readonly processes: number
  /** A message in full, and in a few words. */
  readonly messageText: (message: M) => Pick<Message, "text" | "label">
  /** The lane from which a process sends, and at which it receives. */
  readonly laneOf: (process: number) => number
}

/** Follows the messages of a run. `changed` must be called for each step, and `finish` at the end. */
export class Links<M> {
  readonly #messages: Message[] = []
  readonly #links: Sent<M>[][]
  readonly #texts: LinkTexts<M>

  constructor(links: LinksNow<M>, texts: LinkTexts<M>) {
    this.#links = links.map((messages) => messages.map((message) => ({ sent: -1, message })))
    this.#texts = texts
  }

  /**
   * Compares the links with those after a step. `delivered` is the link from which the step takes a message: the first one that has gone.
   * Another message that has gone is lost.
   */
  changed(step: number, after: LinksNow<M>, delivered: number | undefined): void {
    for (const [link, now] of after.entries()) {
      const known = this.#links[link] ?? []
      if (link === delivered) {
        const gone = known.findIndex(({ message }) => !now.includes(message))
        const [received] = known.splice(Math.max(0, gone), 1)
        if (received !== undefined) this.#end(link, received, step, false)
      }
      const added = [...now]
      const kept = known.filter((one) => {
        const place = added.indexOf(one.message)
        if (place >= 0) added.splice(place, 1)
        else this.#end(link, one, step, true)
        return place >= 0
      })
      this.#links[link] = [...kept, ...added.map((message) => ({ sent: step, message }))]
    }
  }

  /** All messages, in the order in which they were sent. Must be called after the last step. */
  finish(): readonly Message[] {
    for (const [link, messages] of this.#links.entries()) for (const pending of messages) this.#end(link, pending, null, false)
    return this.#messages.toSorted((a, b) => a.sent - b.sent)
  }

  #end(link: number, { sent, message }: Sent<M>, ended: number | null, isLost: boolean): void {
    const { processes, laneOf, messageText } = this.#texts
    const [from, to] = [laneOf(Math.floor(link / processes) % processes), laneOf(link % processes)]
    this.#messages.push({ from, to, sent, ended, isLost, ...messageText(message) })
  }
}

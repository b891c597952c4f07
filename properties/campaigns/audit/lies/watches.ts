/** Lies about watch events, and about the order and the format of messages. */
import { compare } from "../../../../src/base/zxid.ts"
import { eventType } from "../../../../src/request/reply.ts"
import { type Answer, changeAnswer, type Connection, handleRequest, type Lie, requestOf, type Told, violating } from "./lie.ts"

type Matches = (told: Told) => boolean

const isDataChange: Matches = ({ event }) => event.type === eventType.dataChanged && event.path.includes("/registers/")
/** Events of a recursive watch. */
const isQueued: Matches = ({ event }) => event.type === eventType.created && event.path.includes("/queue/")

type Held<Message> = { readonly message: Message; readonly connection: Connection }

/** Holds an event back until the next answer to its client, which shows the change. The client gets the event after it, or not at all. */
const holdBack =
  (matches: Matches, isLate: boolean): Lie =>
  (_, lied) => {
    let held: Held<Told> | undefined
    return {
      told: (message, connection) => {
        if (held !== undefined || !matches(message)) return undefined
        held = { message, connection }
        return []
      },
      answered: (answer, _asked, connection) =>
        held?.connection === connection ? lied(answer, ...(isLate ? [held.message] : [])) : undefined,
    }
  }

/** Replaces an event by others. */
const replaceEvent =
  (matches: Matches, replacements: (told: Told) => readonly Told[]): Lie =>
  (_, lied) => ({ told: (told) => (matches(told) ? lied(...replacements(told)) : undefined) })

/** Swaps two events that arrive one after the other. */
const swapEvents =
  (matches: Matches): Lie =>
  (_, lied) => {
    let held: Held<Told> | undefined
    /** Returns the messages that the client gets if the held event cannot be swapped. */
    const release = (next: Answer | Told, connection: Connection) => {
      if (held?.connection !== connection) return undefined
      const { message } = held
      held = undefined
      return [message, next]
    }
    return {
      told: (told, connection) => {
        if (held === undefined && matches(told)) {
          held = { message: told, connection }
          return []
        }
        if (held?.connection !== connection || !matches(told) || held.message.event.path === told.event.path)
          return release(told, connection)
        return lied(told, held.message)
      },
      answered: (answer, _asked, connection) => release(answer, connection),
    }
  }

/** Sends an event for a change that has not happened. */
const inventEvent: Lie = (_, lied) => ({
  answered: (answer, { request }) =>
    request._tag === "getData" && request.watch && answer.err === 0
      ? lied(answer, { zxid: answer.zxid, event: { type: eventType.dataChanged, state: 3, path: request.path } })
      : undefined,
})

/** Holds an answer back while the client waits for another one. `then` returns the messages for both. */
const holdAnswer =
  (then: (first: Answer, second: Answer) => readonly Answer[]): Lie =>
  (_, lied) => {
    let held: Held<Answer> | undefined
    return {
      answered: (message, { xid }, connection) => {
        if (xid < 0) return undefined
        if (held !== undefined) return held.connection === connection ? lied(...then(held.message, message)) : undefined
        if (!connection.isWaiting()) return undefined
        held = { message, connection }
        return []
      },
    }
  }

/** Forgets the watches of a client that has moved to another server. */
const forgetWatches: Lie = (memory, lied) => {
  let forgotten: { readonly paths: readonly string[]; readonly connection: Connection } | undefined
  const isForgotten = requestOf("setWatches", ({ data }) => data.length > 0)
  const forget = handleRequest(isForgotten, ({ xid, request }, connection) => {
    forgotten = { paths: request.data, connection }
    connection.ask({ _tag: "exists", path: "/", watch: false }, ({ zxid }) =>
      connection.say({ xid, zxid, err: 0, reply: { _tag: "setWatches" } }),
    )
  })(memory, lied)
  return {
    ...forget,
    answered: ({ zxid }, _asked, connection) => {
      if (forgotten?.connection !== connection) return undefined
      const isNoticed = forgotten.paths.some((path) =>
        memory.seen(path).some(({ stat, at }) => stat !== null && compare(stat.mzxid, at) === 0 && compare(at, zxid) <= 0),
      )
      if (isNoticed) lied()
      return undefined
    },
  }
}

const withEvent = ({ zxid, event }: Told, changed: Partial<Told["event"]>): Told => ({ zxid, event: { ...event, ...changed } })

export const liesAboutWatches = {
  ...violating("WatchesNotLost", {
    loseEvent: holdBack(isDataChange, false),
    loseRecursiveEvent: holdBack(isQueued, false),
    forgetWatches,
  }),
  ...violating("WatchBeforeState", { delayEvent: holdBack(isDataChange, true), delayRecursiveEvent: holdBack(isQueued, true) }),
  ...violating("WatchesNotRepeated", {
    repeatEvent: replaceEvent(isDataChange, (told) => [told, told]),
    repeatRecursiveEvent: replaceEvent(isQueued, (told) => [told, told]),
    tellOther: replaceEvent(isDataChange, (told) => [told, withEvent(told, { path: `${told.event.path}0` })]),
    changeEventType: replaceEvent(isDataChange, (told) => [withEvent(told, { type: eventType.deleted })]),
  }),
  // If the node changes later, the clients cannot tell an invented event from an early one.
  inventEvent: { lie: inventEvent, violates: "WatchesNotRepeated", resembles: "WatchesInOrder" },
  ...violating("WatchesInOrder", { swapEvents: swapEvents(isDataChange), swapRecursiveEvents: swapEvents(isQueued) }),
  ...violating("ValidReplies", {
    swapAnswers: holdAnswer((first, second) => [second, first]),
    skipAnswer: holdAnswer((_, second) => [second]),
    repeatAnswer: (_, lied) => ({ answered: (answer, { xid }) => (xid < 0 ? undefined : lied(answer, answer)) }),
    cutAnswer: changeAnswer((answer) => (answer.reply?._tag === "getData" ? { ...answer, reply: { _tag: "sync", path: "/" } } : undefined)),
  }),
} as const

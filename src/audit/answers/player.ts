/** Plays a conversation on a server, or on the reference. */
import { isDeepStrictEqual } from "node:util"
import { zero, type Zxid } from "../../base/zxid.ts"
import type { ConnectRequest, ConnectResponse } from "../../request/connect.ts"
import { errorCode } from "../../request/error-code.ts"
import type { Request } from "../../request/request.ts"
import { openAcl } from "../../store/tree/acl.ts"
import { type Answer, answersBelow, type Fields, type Notification, ok, resultOf } from "./answers.ts"
import { Broken, closedText, closeSession, type Connection, connectTo, openSession, type Target, unlessBroken } from "./connection.ts"
import { type Action, clientCount, type Conversation, isInPipeline, isSlow, ofQuota, pathBelow, withPaths } from "./conversation.ts"
import { referenceTarget } from "./reference.ts"
import { createRoot, removeTree } from "./root-node.ts"

type Client = {
  readonly index: number
  server: number
  /** The client's last session, which may have ended. */
  session: ConnectResponse | undefined
  hasEnded: boolean
  connection: Connection | undefined
  /** The last zxid that the client had seen when it lost its connection. */
  lostAt: Zxid | undefined
}

/** The state of a conversation. `observer` is a session that takes no steps. */
type Play = {
  readonly target: Target
  readonly root: string
  readonly conversation: Conversation
  readonly clients: readonly Client[]
  readonly observer: Connection
  readonly convert: ReturnType<typeof answersBelow>
  /** The answers so far. Their number is the index of the present step. */
  readonly answers: Answer[]
}

/** The timeout of a session that will expire. It is the minimum of ZooKeeper's default configuration. */
const shortTimeoutMs = 4000
/** The time for which a session may exist after twice its timeout. */
const expiryMarginMs = 5000
const pollMs = 200
const pauseMs = 20
/** The number of attempts to move to a server, which refuses the client while it is behind. */
const moveAttemptsMax = 10

const continuesText = "the session continues"
const expiredText = "the session has expired"

const create = (path: string, text: string, flags = 0): Request => ({
  _tag: "create",
  path,
  data: new TextEncoder().encode(text),
  acl: openAcl,
  flags,
  ttl: -1n,
})

/** Waits until a connection has seen all changes so far, and so has received their watch events. Returns the server's zxid. */
const catchUp = async ({ target, root }: Play, connection: Connection): Promise<Zxid> => {
  if (target.serverCount > 1) await connection.ask({ _tag: "sync", path: root })
  return (await connection.ask({ _tag: "exists", path: root, watch: false })).zxid
}

/** Records changes without a reply that has their zxid, such as the deletion of ephemeral nodes. */
const markChanges = async (play: Play, step: number): Promise<void> => play.convert.mark(step, await catchUp(play, play.observer))

const disconnect = ({ convert }: Play, client: Client): void => {
  if (client.connection !== undefined) client.lostAt = convert.newest()
  client.connection?.close()
  client.connection = undefined
}

/** Connects with the client's last session, and describes the result. */
const resume = async (play: Play, client: Client, given: Partial<ConnectRequest> = {}): Promise<string> => {
  const { target } = play
  const { sessionId, passwd, timeOut } = client.session as ConnectResponse
  const connect = async (attempt: number): Promise<Connection | undefined> => {
    try {
      return await connectTo(target, client.server, { sessionId, passwd, timeOut, lastZxidSeen: client.lostAt ?? zero, ...given })
    } catch (error) {
      if (target.serverCount === 1 || attempt === moveAttemptsMax || (error as Error).message !== closedText) throw error
      await target.sleep(pollMs)
      return connect(attempt + 1)
    }
  }
  client.connection = await connect(1)
  if (client.connection === undefined) return expiredText
  if (client.connection.session.sessionId !== sessionId) throw new Broken("a new session with another id")
  if (target.serverCount > 1) await catchUp(play, client.connection)
  return continuesText
}

/** The connection of a client. Opens or resumes its session if necessary. */
const connectionOf = async (play: Play, client: Client): Promise<Connection> => {
  const { target, conversation, convert, answers } = play
  if (client.connection !== undefined) return client.connection
  if (client.session !== undefined && !client.hasEnded) {
    const result = await resume(play, client)
    if (result !== continuesText) throw new Broken(result)
    return connectionOf(play, client)
  }
  const waits = conversation.slice(answers.length).some((step) => step.client === client.index && isSlow(step))
  const connection = await openSession(target, client.server, waits ? { timeOut: shortTimeoutMs } : {})
  Object.assign(client, { connection, session: connection.session, hasEnded: false, lostAt: undefined })
  if (!convert.open(client.index, answers.length, connection.session.sessionId)) throw new Broken("a session id that is 0, or was in use")
  if (target.serverCount > 1) await catchUp(play, connection)
  return connection
}

/** Lets time pass until `isOver`. All clients except `actor` send pings meanwhile. */
const wait = async ({ target, clients, observer }: Play, actor: Client, isOver: () => Promise<boolean>): Promise<void> => {
  while (!(await isOver())) {
    for (const connection of [observer, ...clients.map((one) => (one === actor ? undefined : one.connection))])
      await connection?.ask({ _tag: "ping" })
    await target.sleep(pollMs)
  }
}

/** Waits for the end of a silent client's session, which an ephemeral node beside the root shows. */
const expire = async (play: Play, client: Client, connection: Connection): Promise<string> => {
  const { target, root, observer, answers } = play
  const { timeOut } = connection.session
  const path = `${root}-expiring`
  const begunMs = target.nowMs()
  const { err } = await connection.ask(create(path, "", 1))
  if (err !== errorCode.ok) throw new Broken(`${resultOf(err)} for an ephemeral node`)
  await catchUp(play, observer)
  await wait(play, client, async () => {
    const isLate = target.nowMs() - begunMs > 2 * timeOut + expiryMarginMs
    const isGone = (await observer.ask({ _tag: "exists", path, watch: false })).err === errorCode.noNode
    if (isLate && !isGone) throw new Broken("its ephemeral nodes still exist after twice the timeout")
    return isGone
  })
  // The tolerance is for the different speeds of two clocks.
  const isEarly = target.nowMs() - begunMs < 0.9 * timeOut
  disconnect(play, client)
  client.hasEnded = true
  await markChanges(play, answers.length)
  return isEarly ? "the session expires before its timeout" : "the session expires"
}

const keepAlive = async (play: Play, client: Client, connection: Connection, request: Request): Promise<string> => {
  const endMs = play.target.nowMs() + 2 * connection.session.timeOut
  await wait(play, client, async () => {
    const { err } = await connection.ask(request)
    if (err !== errorCode.ok) throw new Broken(resultOf(err))
    return play.target.nowMs() >= endMs
  })
  return continuesText
}

const move = async (play: Play, client: Client, former: Connection): Promise<string> => {
  try {
    client.lostAt = play.convert.newest()
    client.server += 1
    const result = await resume(play, client)
    // No node has this version, so the write has no effect.
    const reply = await former.ask({ _tag: "setData", path: play.root, data: null, version: 2 ** 30 }).catch(unlessBroken)
    return `${result}, and the former connection is ${reply?.err === errorCode.badVersion ? "still served" : "not served"}`
  } finally {
    former.close()
  }
}

/** Asks for another session, describes the reply, and closes the session. */
const greet = async (
  { target }: Play,
  { server }: Client,
  given: Partial<ConnectRequest>,
  describe: (session: ConnectResponse) => string = () => "a new session",
): Promise<string> => {
  const connection = await connectTo(target, server, given)
  if (connection === undefined) return expiredText
  await closeSession(connection)
  return describe(connection.session)
}

const askForTimeout = (play: Play, client: Client, asked: number): Promise<string> =>
  greet(
    play,
    client,
    { timeOut: asked },
    ({ timeOut }) => `${timeOut === asked ? "this" : timeOut > asked ? "a longer" : "a shorter"} timeout`,
  )

const setQuota = async (play: Play, connection: Connection): Promise<string> => {
  const nodes = { "": "", "/zookeeper_limits": "count=2,bytes=-1", "/zookeeper_stats": "count=0,bytes=0" }
  for (const [name, text] of Object.entries(nodes)) {
    const { err } = await connection.ask(create(pathBelow(play.root, ofQuota + name), text))
    if (err !== errorCode.ok) return resultOf(err)
  }
  await markChanges(play, play.answers.length)
  return ok
}

/** Takes a step that is no request, and describes its result. */
const act = async (play: Play, client: Client, action: Action): Promise<string> => {
  const connected = (): Promise<Connection> => connectionOf(play, client)
  switch (action) {
    case "disconnect":
      await connected()
      disconnect(play, client)
      return ok
    case "resume":
    case "wrong-password": {
      const { passwd } = client.session ?? (await connected()).session
      disconnect(play, client)
      return resume(play, client, action === "resume" ? {} : { passwd: passwd.map((byte) => byte ^ 0xff) })
    }
    case "move":
      return move(play, client, await connected())
    case "ahead": {
      const lastZxidSeen = { epoch: play.convert.newest().epoch + 1000, counter: 1 }
      return (await greet(play, client, { lastZxidSeen }).catch(unlessBroken)) ?? "no session"
    }
    case "short-timeout":
      return askForTimeout(play, client, 1)
    case "long-timeout":
      return askForTimeout(play, client, 2 ** 31 - 1)
    case "old-handshake":
      return greet(play, client, { readOnly: undefined })
    case "pause":
      play.convert.pause()
      await play.target.sleep(pauseMs)
      return ok
    case "expire":
      return expire(play, client, await connected())
    case "only-pings":
      return keepAlive(play, client, await connected(), { _tag: "ping" })
    case "only-reads":
      return keepAlive(play, client, await connected(), { _tag: "exists", path: play.root, watch: false })
    case "quota":
      return setQuota(play, await connected())
  }
}

/** The requests whose replies show nodes. The event for a change must arrive before them, but may follow the reply to the change itself. */
const showsNodes = ({ _tag }: Request): boolean => /^(?:exists|get|multiRead)/.test(_tag)

/** Sends requests together, and records their answers. */
const send = async (play: Play, client: Client, requests: readonly Request[]): Promise<void> => {
  const { root, convert, answers } = play
  const connection = await connectionOf(play, client)
  const relativeZxid = client.lostAt ?? convert.newest()
  const sent = requests.map((one) => withPaths(one._tag === "setWatches" ? { ...one, relativeZxid } : one, (path) => pathBelow(root, path)))
  for (const [index, receive] of connection.send(sent).entries()) {
    const request = requests[index] as Request
    const received = await receive()
    const fields = convert.reply(answers.length, request, received)
    const early = showsNodes(request) ? connection.events.splice(0) : []
    if (request._tag === "closeSession") {
      client.hasEnded = true
      await markChanges(play, answers.length)
    }
    // Clients give up the connection after these replies.
    if (request._tag === "closeSession" || received.err === errorCode.authFailed) disconnect(play, client)
    answers.push({ fields, events: early.map((event) => convert.event(client.index, event, " before the reply")) })
  }
}

/** Collects the watch events of all clients. A lost connection counts as an event. */
const eventsOf = async (play: Play): Promise<readonly Notification[]> => {
  const all = play.clients.map(async (client): Promise<readonly Notification[]> => {
    const { connection, index } = client
    if (connection === undefined) return []
    const isLost = (await catchUp(play, connection).catch(unlessBroken)) === undefined
    const events = connection.events.splice(0).map((event) => play.convert.event(index, event))
    if (isLost) disconnect(play, client)
    return isLost ? [...events, { client: index, text: "the end of its connection", zxid: "none" }] : events
  })
  return (await Promise.all(all)).flat()
}

/** Takes the next step, or all steps of a pipeline. */
const advance = async (play: Play): Promise<void> => {
  const { conversation, clients, answers } = play
  let end = answers.length + 1
  while (isInPipeline(conversation[end], conversation[end - 1])) end += 1
  const steps = conversation.slice(answers.length, end)
  const [first] = steps
  if (first === undefined) return
  const client = clients[first.client] as Client
  const requests = steps.flatMap((step) => ("request" in step ? [step.request] : []))
  if ("action" in first) answers.push({ fields: { result: await act(play, client, first.action) }, events: [] })
  else await send(play, client, requests)
  if (requests.length > 0 && requests.every(showsNodes)) return
  const last = answers.pop() as Answer
  answers.push({ ...last, events: [...last.events, ...(await eventsOf(play))] })
}

/** Closes the sessions, so that none expires later, and removes the nodes. Returns false if nodes remain. */
const clean = async ({ target, root, conversation, clients, observer }: Play): Promise<boolean> => {
  const closing = clients.map(async ({ connection, session, hasEnded, server }) => {
    const open =
      connection ?? (session === undefined || hasEnded ? undefined : await connectTo(target, server, session).catch(unlessBroken))
    if (open !== undefined) await closeSession(open)
  })
  await Promise.all(closing)
  const parts = conversation.flatMap((step): readonly object[] =>
    "action" in step ? [] : "operations" in step.request ? step.request.operations : [step.request],
  )
  const isRestricted = parts.some((part) => "acl" in part && !isDeepStrictEqual(part.acl, openAcl))
  const hasQuota = conversation.some((step) => "action" in step && step.action === "quota")
  const removeAll = async (connection: Connection): Promise<boolean> => {
    try {
      if (target.serverCount > 1) await connection.ask({ _tag: "sync", path: root })
      const isRemoved = await removeTree(connection, root, isRestricted)
      return (!hasQuota || (await removeTree(connection, pathBelow(root, ofQuota), false))) && isRemoved
    } finally {
      await closeSession(connection)
    }
  }
  // The observer's session can expire while a server does not answer another client.
  return (await removeAll(observer).catch(unlessBroken)) ?? (await openSession(target, 0).then(removeAll).catch(unlessBroken)) ?? false
}

const begin = async (target: Target, root: string, conversation: Conversation): Promise<Play> => {
  const observer = await openSession(target, 0)
  const created = await createRoot(observer, root).catch(async (error: unknown) => {
    await closeSession(observer)
    throw error
  })
  const clients = Array.from({ length: clientCount }, (_, index): Client => ({
    index,
    server: index,
    session: undefined,
    hasEnded: false,
    connection: undefined,
    lostAt: undefined,
  }))
  return { target, root, conversation, clients, observer, convert: answersBelow(root, created), answers: [] }
}

/** Takes all steps. A broken connection ends the conversation, and is the answer to the first step without a reply. */
const takeSteps = async (play: Play): Promise<readonly Answer[]> => {
  const { conversation, answers } = play
  try {
    while (answers.length < conversation.length) await advance(play)
  } catch (error) {
    if (!(error instanceof Broken)) throw error
    const fields: Fields = { result: error.message }
    const client = play.clients[conversation[answers.length]?.client ?? 0] as Client
    disconnect(play, client)
    answers.push({ fields, events: [] })
  }
  return answers
}

/**
 * Plays a conversation below a new node `root`, and removes this node. `isClean` is false if that fails.
 * @throws Broken or NotAudited if the server does not create a session or the root
 */
export const playOn = async (
  target: Target,
  root: string,
  conversation: Conversation,
): Promise<{ readonly answers: readonly Answer[]; readonly isClean: boolean }> => {
  const play = await begin(target, root, conversation)
  return { answers: await takeSteps(play), isClean: await clean(play) }
}

/** The answers of the reference. */
export const expectedAnswers = async (conversation: Conversation): Promise<readonly Answer[]> =>
  takeSteps(await begin(referenceTarget(), "/zoocheck-answers", conversation))

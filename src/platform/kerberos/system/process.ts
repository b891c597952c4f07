/**
 * Runs the system's GSS-API in a child process. A call can wait a minute for a silent KDC, and Node.js cannot end while one of its threads does
 * that. Besides, a crash of the library then only interrupts logins.
 */
import { fork } from "node:child_process"
import { fileURLToPath } from "node:url"
import type { Failure, Gss } from "../gss.ts"

/** The messages to the child process, and its answers. */
export type Call = { readonly number: number; readonly name: keyof Gss; readonly request: unknown }
export type Answer = { readonly number: number; readonly result: unknown }

type Ask = (name: keyof Gss, request: unknown) => Promise<unknown>

/** The running processes, by the path of their krb5.conf. Each ends with this process. */
const running = new Map<string | undefined, Ask>()

/** The number of services for which the process can wait for the KDC at the same time. */
const threads = 32

const interrupted = (why: string): Failure => ({ _tag: "Failed", cause: "interrupted", text: `the process for Kerberos ${why}` })

const start = (config: string | undefined): Ask => {
  const child = fork(fileURLToPath(new URL("./program.ts", import.meta.url)), {
    env: { ...process.env, ...(config !== undefined && { KRB5_CONFIG: config }), UV_THREADPOOL_SIZE: String(threads) },
    execArgv: [],
    serialization: "advanced",
    stdio: ["ignore", "ignore", "ignore", "ipc"],
  })
  const waiting = new Map<number, (result: unknown) => void>()
  let count = 0
  /** The number of inspections. They keep this process running, because a starting server has no sockets yet. Other calls belong to a socket. */
  let inspections = 0
  const hold = (change: number): void => {
    inspections += change
    for (const handle of [child, child.channel]) handle?.[inspections > 0 ? "ref" : "unref"]()
  }
  const ended = (why: string): void => {
    if (running.get(config) === ask) running.delete(config)
    child.kill("SIGKILL")
    for (const resolve of waiting.values()) resolve(interrupted(why))
    waiting.clear()
  }
  child.on("error", (error) => ended(`has failed: ${error.message}`))
  child.on("exit", (code, signal) => ended(`has ended with ${signal ?? `exit code ${code}`}`))
  child.on("message", ({ number, result }: Answer) => {
    waiting.get(number)?.(result)
    waiting.delete(number)
  })
  hold(0)
  const ask: Ask = (name, request) => {
    count += 1
    child.send({ number: count, name, request } satisfies Call)
    const answered = new Promise((resolve) => void waiting.set(count, resolve))
    if (name !== "inspect") return answered
    hold(1)
    return answered.finally(() => hold(-1))
  }
  return ask
}

/** The GSS-API with this krb5.conf, or with the system's. The process starts at the first call, and again after its end. */
export const gssInProcess = (config: string | undefined): Gss => {
  const remote = <Name extends keyof Gss>(name: Name): Gss[Name] =>
    (async (request: unknown) => {
      try {
        const ask = running.get(config) ?? start(config)
        const answered = ask(name, request)
        running.set(config, ask)
        return await answered
      } catch (error) {
        // Without free memory or file descriptors, Node.js throws instead of reporting an event.
        return interrupted(`cannot start: ${(error as Error).message}`)
      }
    }) as Gss[Name]
  return {
    inspect: remote("inspect"),
    accept: remote("accept"),
    initiate: remote("initiate"),
    wrap: remote("wrap"),
    unwrap: remote("unwrap"),
  }
}

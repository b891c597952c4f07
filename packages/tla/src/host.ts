// Gives the specifications that this process loads from files access to files, programs and the environment, as in TLC.
import { spawnSync } from "node:child_process"
import { appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs"
import { dirname } from "node:path"
import process from "node:process"
import type { Host } from "./library/library.ts"

/** The maximum length of a program's output, in bytes. */
const outputMax = 2 ** 28

export const nodeHost: Host = {
  read: (path) => (existsSync(path) ? readFileSync(path, "utf8") : null),
  write: (path, text, { create, append, truncate, folders }) => {
    if (!create && !existsSync(path)) throw new Error(`there is no file ${path}, and the option CREATE is missing`)
    if (folders) mkdirSync(dirname(path), { recursive: true })
    if (append) appendFileSync(path, text)
    else if (truncate || !existsSync(path)) writeFileSync(path, text)
    // Without truncation, the end of a longer file stays.
    else writeFileSync(path, Buffer.concat([Buffer.from(text), readFileSync(path).subarray(Buffer.byteLength(text))]))
  },
  run: ([command = "", ...parameters], environment) => {
    const result = spawnSync(command, parameters, { encoding: "utf8", env: { ...process.env, ...environment }, maxBuffer: outputMax })
    if (result.error !== undefined) throw result.error
    return { status: result.status ?? 1, stdout: result.stdout, stderr: result.stderr }
  },
  environment: Object.fromEntries(Object.entries(process.env).flatMap(([name, value]) => (value === undefined ? [] : [[name, value]]))),
  seconds: () => Math.floor(Date.now() / 1000),
}

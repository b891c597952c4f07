/** The program of the child process that calls the system's GSS-API. */
import type { Failure, Gss } from "../gss.ts"
import { loadBinding } from "./binding.ts"
import { gssOver } from "./library.ts"
import type { Answer, Call } from "./process.ts"

let gss: Gss | undefined

const resultOf = async ({ name, request }: Call): Promise<unknown> => {
  if (gss === undefined) {
    const binding = loadBinding()
    if (typeof binding === "string") return { _tag: "Failed", cause: "not installed", text: binding } satisfies Failure
    gss = gssOver(binding)
  }
  return gss[name](request as never)
}

process.on("message", (call: Call) => {
  void resultOf(call)
    .catch((error: unknown): Failure => ({ _tag: "Failed", cause: "interrupted", text: String(error) }))
    .then((result) => process.send?.({ number: call.number, result } satisfies Answer, () => undefined))
})

// An ordinary exit would wait for the threads that wait for a KDC.
process.on("disconnect", () => process.kill(process.pid, "SIGKILL"))

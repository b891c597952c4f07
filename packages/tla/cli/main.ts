/** The entry point of the checker. Stores the compiled code on disk for the next start. */
import nodeModule from "node:module"

/** This function is missing in Node.js 20. */
const { enableCompileCache } = nodeModule as { readonly enableCompileCache?: () => void }

enableCompileCache?.()
void import("./command.ts").then(async ({ runTla }) => {
  process.exitCode = await runTla(process.argv.slice(2))
})

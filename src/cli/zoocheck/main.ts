/** The entry point of the command `zoocheck`. Stores the compiled code on disk for the next start, which halves the time of a restart. */
import nodeModule from "node:module"

/** These functions are missing in Node.js 20. */
const { enableCompileCache, flushCompileCache } = nodeModule as {
  readonly [name in "enableCompileCache" | "flushCompileCache"]?: () => void
}

const run = async (args: readonly string[]): Promise<void> => {
  const [command, ...rest] = args
  if (command === "cli") {
    const { runShell } = await import("../shell/main.ts")
    process.exitCode = await runShell(rest)
    return
  }
  if (command === "apache-tool") {
    const { runApacheTool } = await import("../apache-tools/main.ts")
    process.exitCode = await runApacheTool(rest)
    return
  }
  if (command === "image-variables") {
    const { printImageVariables } = await import("../image/main.ts")
    process.exitCode = printImageVariables(process.env)
    return
  }
  const { fastStartOptions, runServer } = await import("../zk-server/fast-start.ts")
  const options = fastStartOptions(args)
  if (options === undefined) {
    const { runZoocheck } = await import("./command.ts")
    flushCompileCache?.()
    runZoocheck()
  } else {
    // Without this call, Node.js writes the cache only at the end of the process, which a killed server never reaches.
    flushCompileCache?.()
    runServer(options)
  }
}

// Each file and each lookup of a name that hangs keeps one of these threads. With Node's four, a hanging volume would stop the work of others.
if (process.argv[2] === "server") process.env["UV_THREADPOOL_SIZE"] ??= "24"
enableCompileCache?.()
void run(process.argv.slice(2))

/** Runs the command `zoocheck tla` as a process, from its sources. */
import { execFile } from "node:child_process"
import { fileURLToPath } from "node:url"

/** The command. */
export const main = fileURLToPath(new URL("../../cli/main.ts", import.meta.url))

/** The folder with the specifications of these tests. */
export const specs = fileURLToPath(new URL("specs", import.meta.url))

export type Run = { readonly code: number; readonly stdout: string; readonly stderr: string }

/** Runs the command in a folder. */
export const zoocheckTla = (words: readonly string[], folder = specs, input = ""): Promise<Run> =>
  new Promise((resolve) => {
    const child = execFile(process.execPath, [main, ...words], { cwd: folder, encoding: "utf8" }, (error, stdout, stderr) =>
      resolve({ code: typeof error?.code === "number" ? error.code : error === null ? 0 : -1, stdout, stderr }),
    )
    child.stdin?.end(input)
  })

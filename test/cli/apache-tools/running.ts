/** Runs the tools in this process. */
import { runTool } from "../../../src/cli/apache-tools/main.ts"
import type { Environment } from "../../../src/server/config/java-properties.ts"

/** The exit code and the output of a tool. */
export type Result = { readonly code: number; readonly out: string; readonly err: string }

/** Runs a tool with these lines as its input. Its messages are in English, and its times in the time zone of the tests. */
export const runWith = async (
  name: string,
  args: readonly string[],
  { input = [], environment = {} }: { readonly input?: readonly string[]; readonly environment?: Environment } = {},
): Promise<Result> => {
  let out = ""
  let err = ""
  const lines = [...input]
  const code = await runTool([name, ...args], {
    out: (text) => void (out += text),
    err: (text) => void (err += text),
    readLine: () => lines.shift(),
    environment,
  })
  return { code, out, err }
}

/**
 * Runs a script of this folder with `sh`. Yarn starts the commands of packages with Node.js, which skips the text of the script as a comment, and loads
 * this file. On a system without `sh`, the command `zoocheck` runs in this process.
 */
const { spawn } = require("node:child_process")
const { existsSync, realpathSync } = require("node:fs")
const { basename, join } = require("node:path")
const { pathToFileURL } = require("node:url")

const runWithShell = () => {
  const child = spawn("/bin/sh", process.argv.slice(1), { stdio: "inherit" })
  child.on("error", ({ message }) => {
    console.error(`zoocheck needs a shell: ${message}`)
    process.exit(2)
  })
  // A terminal sends SIGINT to the child, too.
  process.on("SIGINT", () => process.stdin.isTTY || child.kill("SIGINT"))
  for (const signal of ["SIGHUP", "SIGQUIT", "SIGTERM"]) process.on(signal, () => child.kill(signal))
  child.on("exit", (code, signal) => {
    if (signal === null) process.exit(code)
    process.removeAllListeners(signal)
    process.kill(process.pid, signal)
  })
}

/** Runs the built program for the subcommand, as bin/zoocheck does. */
const runHere = () => {
  const [subcommand = ""] = process.argv.slice(2)
  const isSeparate = /^(?:campaign|check-model|check-trace|explore|setup-apache|setup-tlc|tla)$/.test(subcommand)
  const program = join(__dirname, "../dist", `${isSeparate ? subcommand.replace(/^tla$/, "tla-command") : "zoocheck"}.js`)
  if (!existsSync(program)) {
    console.error(`${program} is missing; run npm run build`)
    process.exit(2)
  }
  process.argv.splice(1, isSeparate ? 2 : 1, program)
  void import(pathToFileURL(program).href)
}

if (!existsSync("/bin/sh") && basename(realpathSync(process.argv[1])) === "zoocheck") runHere()
else runWithShell()

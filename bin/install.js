/** Installs a clone for bin/run. The state comes from the installed files, so it is also right after `npm install`, a checkout or an interruption. */
const { spawn } = require("node:child_process")
const { once } = require("node:events")
const { existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } = require("node:fs")
const { signals } = require("node:os").constants
const { join } = require("node:path")
const { setTimeout: sleep } = require("node:timers/promises")

const root = join(__dirname, "..")
const has = (path) => existsSync(join(root, path))

const packagesIn = (lockFile) => {
  try {
    return JSON.parse(readFileSync(join(root, lockFile), "utf8")).packages
  } catch {
    return undefined
  }
}

/** True if the packages of the lock file are installed. npm lists the installed ones at the end of an installation. */
const hasDependencies = () => {
  const [locked, installed] = ["package-lock.json", "node_modules/.package-lock.json"].map(packagesIn)
  // A lock file with a merge conflict, or another package manager, is no reason to replace packages that work.
  if (locked === undefined) return installed !== undefined
  if (installed === undefined) return has("node_modules/.modules.yaml") || has("node_modules/.yarn-integrity")
  return Object.entries(locked).every(([path, { version, optional, peer }]) =>
    path in installed ? installed[path].version === version : path === "" || optional || peer,
  )
}

/** True if bin/prepare has finished. An outdated build is good enough, because the scripts run the sources. */
const isPrepared = () =>
  (process.platform === "win32" || has("node_modules/.bin/node")) && has("dist/zoocheck.js") && !has("dist/unfinished")

const isInstalled = () => Boolean(process.features.typescript) && hasDependencies() && isPrepared()

const endingSignals = ["SIGINT", "SIGTERM", "SIGHUP"]

/**
 * Starts a process, and returns its exit code as a shell would. Meanwhile, `forward` gets the signals that would end this process. It listens before
 * the start, or an early signal would leave the child behind.
 */
const statusOf = async (start, forward = (child, signal) => child.kill(signal)) => {
  const listener = (signal) => forward(child, signal)
  for (const signal of endingSignals) process.on(signal, listener)
  const child = start()
  const [code, signal] = await once(child, "close").finally(() => endingSignals.forEach((one) => process.off(one, listener)))
  return code ?? 128 + signals[signal]
}

/** Runs a step, and shows its output only if it fails. Ends this process after a signal. */
const step = async (name, command, args) => {
  const isWindows = process.platform === "win32"
  let output = ""
  let received
  const start = () => {
    // With its own process group, all processes of the step can be ended. They could otherwise disturb the next installation.
    const child = spawn(command, args, {
      cwd: root,
      env: { ...process.env, npm_command: "ci", npm_config_local_prefix: root },
      stdio: ["ignore", "pipe", "pipe"],
      detached: !isWindows,
      shell: isWindows && command === "npm",
    })
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (bytes) => (output += bytes))
    return child
  }
  const status = await statusOf(start, (child, signal) => {
    if (received === undefined && child.exitCode === null) process.kill(isWindows ? child.pid : -child.pid, "SIGKILL")
    received = signal
  })
  if (received !== undefined) process.exit(128 + signals[received])
  if (status !== 0) throw new Error(`${name} has failed; the next command tries it again\n${output.trimEnd()}`)
}

const lockFile = join(root, ".cache/installing")
const renewalMs = 1000
/** The age of a lock whose owner was killed. A process ID would not show that in another container, or after a reboot. */
const abandonedMs = 20_000

/** Waits until no other command installs. Returns a function that releases the lock. */
const lock = async () => {
  mkdirSync(join(root, ".cache"), { recursive: true })
  for (let attempt = 0; ; attempt++) {
    try {
      writeFileSync(lockFile, "", { flag: "wx" })
      break
    } catch (error) {
      if (error.code !== "EEXIST") throw error
    }
    if (attempt === 0) console.error("zoocheck: waiting for another command, which installs this clone")
    const renewedMs = statSync(lockFile, { throwIfNoEntry: false })?.mtimeMs ?? Date.now()
    if (Math.abs(Date.now() - renewedMs) > abandonedMs) rmSync(lockFile, { force: true })
    else await sleep(renewalMs * Math.random())
  }
  const renewal = setInterval(() => writeFileSync(lockFile, "renewed"), renewalMs)
  const release = () => {
    clearInterval(renewal)
    process.off("exit", release)
    rmSync(lockFile, { force: true })
  }
  process.on("exit", release)
  return release
}

/** Installs the missing parts. Writes only to standard error, which leaves standard output to the script. */
const install = async () => {
  const release = await lock()
  try {
    // Without `node_modules/node`, the download of Node.js 24 may have failed only because of the network.
    const hasNode = process.features.typescript || has("node_modules/node")
    if (hasDependencies() && isPrepared() && hasNode) return
    console.error("zoocheck: installing the dependencies and building first, which takes about a minute")
    // The options of the user's npm command also reach this one.
    const options = ["--ignore-scripts", "--include=dev", "--include=optional", "--dry-run=false", "--json=false", "--loglevel=error"]
    if (!hasDependencies()) await step("npm ci", "npm", ["ci", ...options])
    await step("the build", process.execPath, ["bin/prepare"])
  } finally {
    release()
  }
}

module.exports = { install, isInstalled, root, statusOf }

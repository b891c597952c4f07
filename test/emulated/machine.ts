/**
 * A machine with Debian and one processor in QEMU. It has the installed package in /opt/zoocheck, and the host's Node.js. It reaches no
 * network, and only the host reaches its ports.
 */
import { spawn } from "node:child_process"
import { readFileSync, rmSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { createInterface } from "node:readline"
import { freePorts } from "../../properties/campaigns/processes/real/ports.ts"
import { installPackage } from "./package.ts"
import { rootFolder } from "./root.ts"
import { temporaryFolder } from "./temporary.ts"
import { onHost } from "./tools.ts"

export type MachineOptions = {
  readonly memoryMib?: number
  /** The ports of the guest that the host can reach. */
  readonly ports?: readonly number[]
  /** Files or folders of the host, by their names in the guest's read-only folder /mnt. */
  readonly files?: Readonly<Record<string, string>>
  /** The number of empty disks, from /dev/vdb on. Only these keep their content for the next boot. */
  readonly disks?: number
  /** While the guest computes, its clock counts instructions, so a slow host exceeds no time limit there. This excludes KVM. */
  readonly countsInstructions?: boolean
}

export type Outcome = { readonly status: number; readonly stdout: string; readonly stderr: string }

export type Machine = {
  readonly boot: () => Promise<void>
  /** Runs a script as root, with `bash -e -o pipefail`. Calls may overlap. */
  readonly attempt: (script: string) => Promise<Outcome>
  /** The same, but returns the trimmed output. @throws all output if the script fails */
  readonly run: (script: string) => Promise<string>
  /** Writes a short file, and creates its folder. */
  readonly write: (path: string, text: string) => Promise<void>
  /** The port of 127.0.0.1 that leads to this one. It accepts connections even if nothing listens in the guest. */
  readonly port: (guestPort: number) => number
  /** Kills the emulator. The guest's page cache is lost, but the disks keep all that they have got, even without a flush. */
  readonly cutPower: () => Promise<void>
  /** Cuts the power, and removes the disks. */
  readonly close: () => Promise<void>
}

const encoded = (text: string): string => Buffer.from(text).toString("base64")
const decoded = (text = ""): string => Buffer.from(text, "base64").toString()

/** Starts QEMU, whose standard input and output lead to agent.sh. */
const startEmulator = (folder: string, args: readonly string[]) => {
  const consoleFile = join(folder, "console")
  writeFileSync(consoleFile, "")
  const child = spawn("setpriv", ["--pdeathsig", "KILL", "qemu-system-x86_64", ...args, "-serial", `file:${consoleFile}`], { cwd: folder })
  let errors = ""
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    errors += text
    // QEMU only pauses the guest then, so the test would wait for its timeout.
    if (errors.includes("KVM internal error")) child.kill("SIGKILL")
  })
  for (const source of [child, child.stdin]) source.on("error", (error: Error) => void (errors += `${error.message}\n`))
  const ended = new Promise((resolve) => void child.once("close", resolve)).then(
    () => `the machine is off\n${errors}${readFileSync(consoleFile, "utf8").slice(-4000)}`,
  )

  const waiting: ((outcome: Outcome) => void)[] = []
  createInterface(child.stdout).on("line", (line) => {
    const [id, status, stdout, stderr] = line.split(" ")
    waiting[Number(id)]?.({ status: Number(status), stdout: decoded(stdout), stderr: decoded(stderr) })
  })
  const nextAnswer = (): Promise<Outcome> =>
    new Promise((resolve, reject) => {
      waiting.push(resolve)
      void ended.then((reason) => reject(new Error(reason)))
    })
  return {
    booted: nextAnswer(),
    attempt: (script: string): Promise<Outcome> => {
      child.stdin.write(`${waiting.length} ${encoded(script)}\n`)
      return nextAnswer()
    },
    kill: async (): Promise<void> => {
      child.kill("SIGKILL")
      await ended
    },
  }
}

/** Writes the disk that the guest mounts at /mnt. */
const writeFilesImage = async (image: string, files: MachineOptions["files"]): Promise<void> => {
  const content = temporaryFolder()
  await installPackage(join(content, "npm"))
  for (const [name, source] of Object.entries({ ...files, node: process.execPath, "agent.sh": join(import.meta.dirname, "agent.sh") }))
    await onHost("cp", ["-aH", source, join(content, name)])
  await onHost("chmod", ["-R", "a+rX", content])
  await onHost("mkfs.ext4", ["-q", "-O", "^has_journal", "-d", content, image, "8G"])
  rmSync(content, { recursive: true })
}

const kernelOptions = [
  "root=/dev/nvme0n1 rootwait rw console=ttyS0 quiet systemd.show_status=error panic=-1 systemd.unit=agent.service",
  // A busy host must not look like a fault to the guest.
  "no_timer_check nvme_core.io_timeout=3600 systemd.service_watchdogs=no systemd.default_timeout_start_sec=0",
  // These only save time. With fixed addresses, QEMU translates a library once for all processes.
  "mitigations=off cryptomgr.notests norandmaps init_on_alloc=0 lsm=capability",
].join(" ")

/** Some virtual hosts have /dev/kvm without the processor's support. QEMU accepts that, but the guest stops before it has booted. */
const hasVirtualization = (): boolean => /^flags.*\b(vmx|svm)\b/m.test(readFileSync("/proc/cpuinfo", "utf8"))

/** Creates the disks of a machine that is still off. */
export const createMachine = async ({
  memoryMib = 2048,
  ports = [],
  files,
  disks = 0,
  countsInstructions = false,
}: MachineOptions = {}): Promise<Machine> => {
  const root = await rootFolder()
  const folder = temporaryFolder()
  await writeFilesImage(join(folder, "files.img"), files)
  const images = Array.from({ length: disks }, (_, at) => `disk-${at}.img`)
  for (const image of images) await onHost("truncate", ["--size=4G", join(folder, image)])

  const hostPorts = await freePorts(ports.length)
  const port = (guestPort: number): number => {
    const found = hostPorts[ports.indexOf(guestPort)]
    if (found === undefined) throw new Error(`port ${guestPort} is not among the machine's ports`)
    return found
  }
  const drives = ["files.img,readonly=on", ...images]
  const args = [
    ["-nodefaults", "-no-reboot", "-display", "none", "-m", String(memoryMib)],
    // QEMU takes the first accelerator that works. The vector instructions of later processors are slow in software.
    countsInstructions ? ["-icount", "shift=0"] : hasVirtualization() ? ["-accel", "kvm"] : [],
    ["-accel", "tcg", "-cpu", "Nehalem,+rdrand"],
    ["-kernel", join(root, "kernel"), "-append", kernelOptions],
    // The kernel has this driver built in, so it needs no initrd.
    ["-drive", `file=${join(root, "root.img")},format=raw,if=none,id=root,snapshot=on`, "-device", "nvme,drive=root,serial=root"],
    // The host keeps its power, so it need not flush.
    drives.flatMap((drive) => ["-drive", `file=${drive},format=raw,if=virtio,cache=unsafe`]),
    ["-nic", ["user,model=virtio-net-pci,restrict=on", ...ports.map((one) => `hostfwd=tcp:127.0.0.1:${port(one)}-:${one}`)].join()],
    ["-device", "virtio-serial", "-chardev", "stdio,id=agent", "-device", "virtserialport,chardev=agent"],
  ].flat()

  let emulator: ReturnType<typeof startEmulator> | undefined
  const cutPower = async (): Promise<void> => emulator?.kill()
  const attempt = (script: string): Promise<Outcome> => emulator?.attempt(script) ?? Promise.reject(new Error("the machine is off"))
  const run = async (script: string): Promise<string> => {
    const { status, stdout, stderr } = await attempt(script)
    if (status !== 0) throw new Error(`exit code ${status} in the guest: ${script}\n${stdout}${stderr}`)
    return stdout.trim()
  }
  return {
    boot: async () => {
      await cutPower()
      emulator = startEmulator(folder, args)
      await emulator.booted
    },
    attempt,
    run,
    write: async (path, text) => void (await run(`mkdir -p '${dirname(path)}'; base64 -d <<<'${encoded(text)}' >'${path}'`)),
    port,
    cutPower,
    close: async () => {
      await cutPower()
      rmSync(folder, { recursive: true, force: true })
    },
  }
}

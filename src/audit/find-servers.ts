/** Finds the files of a server, from its data directory or its zoo.cfg. */
import { existsSync, readdirSync, realpathSync, statSync } from "node:fs"
import { dirname, join, resolve } from "node:path"
import { type Ensemble, isVoter } from "../base/ensemble.ts"
import { nodeFiles } from "../platform/files.ts"
import { readBytes, readNamed, textOf } from "../platform/small-files.ts"
import { readMyId as readOwnLine } from "../server/config/data-folders.ts"
import { isMembershipKey, type Membership, membersIn, readMembership } from "../server/config/membership.ts"
import { parseProperties } from "../server/config/properties.ts"
import type { Problem } from "../server/config/settings-reader.ts"
import { kindOf } from "../server/config/zoo-cfg.ts"
import { readInParts } from "../server/disk/file-reading.ts"
import type { Folders } from "../server/disk/file-steps.ts"
import { foldersOf, namesIn } from "../server/disk/folders.ts"
import { nodeSystem } from "../server/system/system.ts"
import { type FileNames, logsIn, snapshotsIn } from "../store/storage/directory.ts"
import { recordsIn } from "../store/storage/log-record.ts"
import { readMyId } from "../store/storage/number-file.ts"
import type { ConfigurationFacts, Source } from "./data-folders.ts"
import { NotAudited } from "./not-audited.ts"
import { isForThread, readInThread } from "./server-thread.ts"

/** A server on this machine, and the members of its ensemble if a configuration names them. */
type FoundServer = { readonly source: Source; readonly ensemble: Ensemble | undefined }

/** Describes an error of the file system. */
const reasonOf = (error: unknown): string => {
  const { code = "", message, syscall } = error as NodeJS.ErrnoException
  if (syscall === "mkdir" && ["EACCES", "EPERM"].includes(code)) return "this user has no permission to create it"
  const reasons: Readonly<Record<string, string>> = {
    ENOENT: "there is no such file or folder",
    ENOTDIR: "it is not a folder",
    EEXIST: "it is not a folder",
    EACCES: "this user has no permission to read it",
    EPERM: "this user has no permission to read it",
  }
  return reasons[code] ?? message
}

/** Runs an operation of the file system. @throws NotAudited with the path and the reason if it fails */
export const attempt = <A>(path: string, run: () => A): A => {
  try {
    return run()
  } catch (error) {
    throw new NotAudited(`${path}: ${reasonOf(error)}`)
  }
}

const hasData = (names: readonly string[]): boolean => snapshotsIn(names).length + logsIn(names).length > 0

/** True for the files in the data directory of a server without data: it is new, its data was moved away, or its disk was replaced. */
const isWithoutData = (names: readonly string[]): boolean =>
  names.includes("myid") || names.every((name) => name === "initialize" || name === "lost+found")

/** The folders of a server. `problem` is the error message if they contain no data. */
type Found = { readonly folders: Folders; readonly problem: string | undefined }

/** Finds the folders of a data directory. Also accepts the folder version-2 itself, and a copy of it with another name. */
const foldersIn = (path: string, logPath: string | undefined): Found => {
  const entries = attempt(path, () => readdirSync(path))
  const versionFolder = (folder: string): string =>
    attempt(folder, () => readdirSync(folder)).includes("version-2") ? join(folder, "version-2") : folder
  const problem =
    entries.includes("version-2") || hasData(entries)
      ? undefined
      : `${path}: this is not a data directory of ZooKeeper: it has no folder version-2, no snapshot.* and no log.*`
  if (problem !== undefined && !isWithoutData(entries)) throw new NotAudited(problem)
  return { folders: { data: versionFolder(path), log: versionFolder(logPath ?? path) }, problem }
}

type Configured = Found & {
  readonly dataDir: string
  readonly isMember: boolean
  readonly autoRepair: boolean
  readonly configuration: ConfigurationFacts
}

/** Checks `myid` as a member does at its start. A file that only the audit cannot read is no problem. */
const idProblemIn = (dataDir: string, membership: Membership): Problem | undefined => {
  const path = join(dataDir, "myid")
  const found = readBytes(path, nodeSystem)
  if ("wrong" in found && !found.isAbsent) return undefined
  return readOwnLine({ path, text: "wrong" in found ? null : textOf(found) }, membership).problems[0]
}

/** Reads the folders and the members from a zoo.cfg. Ignores all other keys, so that it accepts the file of any release. */
const readConfiguration = (path: string, logPath: string | undefined): Configured => {
  const found = readBytes(path, nodeSystem)
  if ("wrong" in found) throw new NotAudited(`${path}: ${found.wrong}`)
  const { entries } = parseProperties(textOf(found))
  const valueOf = (key: string): string | undefined => entries.findLast((entry) => entry.key === key)?.value
  const dataDir = valueOf("dataDir")
  if (dataDir === undefined) throw new NotAudited(`${path}: this is neither a data directory nor a zoo.cfg: it does not set dataDir`)
  const dynamicFile = valueOf("dynamicConfigFile")
  const problems: Problem[] = []
  const members =
    dynamicFile === undefined
      ? { file: path, version: 0n, entries: entries.filter(({ key }) => isMembershipKey(key)) }
      : membersIn(dynamicFile, readNamed, problems)
  const { membership, problems: more } = readMembership(members)
  const kind = membership && kindOf(membership, valueOf("standaloneEnabled")?.toLowerCase() !== "false")
  const [problem] = [...problems, ...more, ...(kind?._tag === "Refused" ? [{ key: "server.N", wrong: kind.wrong }] : [])]
  return {
    folders: foldersOf(dataDir, logPath ?? valueOf("dataLogDir") ?? dataDir),
    problem: undefined,
    dataDir,
    isMember: (membership?.servers.length ?? 0) > 1,
    autoRepair: valueOf("autoRepair")?.toLowerCase() !== "false",
    configuration: {
      path: members.file,
      version: members.version,
      ensemble: problem === undefined ? membership?.ensemble : undefined,
      problem: problem === undefined ? undefined : `${problem.key === null ? "" : `${problem.key} `}${problem.wrong}`,
      idProblem:
        kind?._tag === "Ensemble" && membership !== undefined && problem === undefined ? idProblemIn(dataDir, membership) : undefined,
    },
  }
}

const idIn = (dataDir: string): number | undefined => {
  const found = readBytes(join(dataDir, "myid"), nodeSystem)
  if ("wrong" in found) return undefined
  const read = readMyId(new TextEncoder().encode(/^[^\r\n]*/.exec(textOf(found))?.[0] ?? ""))
  return read._tag === "Number" ? read.value : undefined
}

/** The names, sizes and modification times of all files in the folders. */
const fileVersionsOf = (folders: Folders): string =>
  [...new Set(Object.values(folders))]
    .flatMap((folder) =>
      (existsSync(folder) ? namesIn(folder, nodeFiles).names : []).map((name) => {
        const stat = statSync(join(folder, name), { throwIfNoEntry: false })
        return `${folder}/${name} ${stat?.size} ${stat?.mtimeMs}`
      }),
    )
    .join("\n")

/** Finds a server, which can be without data. `problem` is then the error message. `realPath` is the same for all names of its data folder. */
const locate = (
  path: string,
  logPath: string | undefined,
  progress: (step: string) => void,
): FoundServer & { readonly problem: string | undefined; readonly realPath: string } => {
  const isFolder = attempt(path, () => statSync(path)).isDirectory()
  const { folders, problem, dataDir, isMember, autoRepair, configuration } = isFolder
    ? { ...foldersIn(path, logPath), dataDir: path, isMember: undefined, autoRepair: true, configuration: undefined }
    : readConfiguration(path, logPath)
  const isSameFolder = resolve(folders.data) === resolve(folders.log)
  const list = (): FileNames => {
    // An operator can have moved version-2 away. If the data directory is also missing, its disk is probably not mounted.
    const isMoved = !existsSync(folders.data) && existsSync(dirname(folders.data))
    const namesOf = (folder: string, mayBeGone: boolean): FileNames["data"] =>
      mayBeGone && !existsSync(folder) ? { names: [] } : attempt(folder, () => namesIn(folder, nodeFiles))
    const data = namesOf(folders.data, isMoved)
    // With the record of the newest log, a rule reports the loss of the logs.
    return { data, log: isSameFolder ? data : namesOf(folders.log, isMoved || recordsIn(data.names).length > 0) }
  }
  const id = idIn(dataDir)
  const ensemble = configuration?.ensemble
  const hasOtherVoters = ensemble?.members.some((member) => member.id !== id && isVoter(ensemble, member.id)) ?? true
  const { data, log } = list()
  return {
    problem: problem ?? (data.names.length + log.names.length === 0 ? `${folders.data}: the folder is empty` : undefined),
    realPath: attempt(folders.data, () => realpathSync(existsSync(folders.data) ? folders.data : dirname(folders.data))),
    ensemble: isMember === true ? ensemble : undefined,
    source: {
      configuration,
      name: dataDir,
      id,
      isMember,
      repairs: autoRepair && hasOtherVoters,
      isLogFolderAssumed: isFolder && logPath === undefined,
      list,
      fileVersions: () => attempt(folders.data, () => fileVersionsOf(folders)),
      pathOf: (name, folder = name.startsWith("log.") ? "log" : "data") => join(name === "myid" ? dataDir : folders[folder], name),
      read: (reading, pause) =>
        readInParts(folders, reading, {
          system: nodeSystem,
          before: async ({ file: { folder, name }, offset }) => {
            const file = join(folders[folder], name)
            progress(offset === 0 ? file : `${file}, ${Math.round(offset / 2 ** 20)} MiB`)
            await pause?.()
          },
        }),
    },
  }
}

/**
 * Finds a server by its data directory or its zoo.cfg. `logPath` is its dataLogDir, if that differs from dataDir. `progress` receives the
 * file that is being read, and the position in it.
 * @throws NotAudited if the path contains no data of a server
 */
export const findServer = (path: string, logPath?: string, progress: (step: string) => void = () => undefined): FoundServer => {
  const { problem, source, ensemble } = locate(path, logPath, progress)
  if (problem !== undefined) throw new NotAudited(problem)
  return { source, ensemble }
}

/**
 * Checks that there is a data directory for each dataLogDir. Both lists have the same order.
 * @throws NotAudited if there are more dataLogDirs than data directories
 */
export const checkLogPaths = (paths: readonly string[], logPaths: readonly string[]): void => {
  const more = logPaths[paths.length]
  if (more !== undefined) throw new NotAudited(`${more}: there are more log directories than data directories`)
}

export const realFolder = (source: Source, folder: "data" | "log"): string => {
  const path = source.pathOf("", folder)
  return existsSync(path) ? realpathSync(path) : path
}

/** @throws NotAudited if two data directories have the same logs, which would be compared with themselves */
export const refuseSharedLogs = (sources: readonly Source[]): void => {
  for (const [index, one] of sources.entries())
    for (const other of sources.slice(0, index))
      if (realFolder(one, "log") === realFolder(other, "log") && realFolder(one, "data") !== realFolder(other, "data"))
        throw new NotAudited(
          `${other.name} and ${one.name} have the same log directory: name each server's own with --log, in the same order`,
        )
}

/**
 * Finds several servers; see `findServer`. `logPaths` has their dataLogDirs. Some of the servers can be without data.
 * @throws NotAudited if none of the paths contains data of a server, if one is not the data directory of a server, or if two name the same one
 */
export const findServers = (
  paths: readonly string[],
  logPaths: readonly string[],
  progress: (step: string) => void = () => undefined,
): readonly FoundServer[] => {
  checkLogPaths(paths, logPaths)
  const all = paths.map((path, index) => locate(path, logPaths[index], progress))
  const [problem] = all.map((one) => one.problem)
  if (problem !== undefined && all.every((one) => one.problem !== undefined)) throw new NotAudited(problem)
  refuseSharedLogs(all.map(({ source }) => source))
  return all.map((found, index) => {
    const [path = "", logPath] = [paths[index], logPaths[index]]
    // The directory would agree with itself, and count twice for a quorum.
    const first = all.findIndex(({ realPath }) => realPath === found.realPath)
    if (first < index) throw new NotAudited(`${paths[first]} and ${path} name the same data directory: name each server once`)
    if (paths.length === 1 || !isForThread(found.source)) return found
    return { ...found, source: { ...found.source, readInThread: (isMember) => readInThread({ path, logPath, isMember }, progress) } }
  })
}

/**
 * Reads the settings in ZooKeeper's environment variables. For example, `-Dzookeeper.x=y` in JVMFLAGS or SERVER_JVMFLAGS sets the Java
 * property `zookeeper.x`, which has the same effect as the configuration key `x`. (Apache: zkServer.sh, java.lang.System.getProperty.)
 */
import { dirname, join, resolve } from "node:path"
import type { Files } from "../../platform/files.ts"
import { keyOfProperty } from "./keys.ts"
import type { Problem, Setting } from "./settings-reader.ts"

/** Adds the variables that Java reads itself to those of a script. If several set a property, the last one takes effect. */
const withJava = (own: string): readonly string[] => ["JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", own, "JVMFLAGS", "_JAVA_OPTIONS"]

/** The variables with Java flags for servers. */
const serverVariables = withJava("SERVER_JVMFLAGS")
/** The variables with Java flags for client commands. */
export const clientVariables = withJava("CLIENT_JVMFLAGS")

export type Environment = Readonly<Record<string, string | undefined>>

/** The variables that zkServer.sh converts to properties, each with its key and the conversion of its value. */
const scriptVariables: Readonly<Record<string, readonly [key: string, value: (text: string) => string]>> = {
  ZOO_DATADIR_AUTOCREATE_DISABLE: ["datadir.autocreate", () => "false"],
  ZOO_LOG4J_PROP: ["root.logger", (text) => text],
  ZOO_LOG_DIR: ["log.dir", (text) => text],
  ZOO_LOG_FILE: ["log.file", (text) => text],
}

/** Properties that every Java VM has, with the variables that give their values here. JAAS files can use them. */
const builtInProperties = { "user.home": "HOME", "user.name": "USER", "user.dir": "PWD" }

type JavaProperties = {
  /** The settings from the environment, by configuration key. Unknown keys are included. */
  readonly given: ReadonlyMap<string, Setting>
  /** All Java properties, by name. */
  readonly all: ReadonlyMap<string, string>
  /** The properties in the Java flags that set no key, by name. */
  readonly others: ReadonlyMap<string, Setting>
  /** The settings that a later flag replaces, with their keys. */
  readonly overridden: readonly (readonly [string, Setting])[]
}

/** The flags in a variable. zkServer.sh splits its variables at blanks even inside quotes, but Java respects the quotes in its own. */
const flagsIn = (environment: Environment, name: string): readonly string[] => {
  const text = environment[name] ?? ""
  if (name.endsWith("JVMFLAGS")) return text.split(/\s+/)
  return (text.match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? []).map((flag) => flag.replaceAll(/(["'])(.*?)\1/gs, "$2"))
}

/** Refuses the files from which Java would read more flags, because these can ask for a protection. */
export const flagFileProblems = (environment: Environment): readonly Problem[] =>
  serverVariables.flatMap((file) =>
    flagsIn(environment, file)
      .filter((flag) => /^(?:@|-XX:VMOptionsFile=)/.test(flag))
      .map((key) => ({
        file,
        line: null,
        key,
        wrong: "names a file with Java flags, which zoocheck does not read",
        right: "put its -D flags into JVMFLAGS instead",
      })),
  )

/** Reads the properties in an environment. Ignores other Java flags, such as memory sizes. */
export const propertiesOf = (environment: Environment, variables: readonly string[] = serverVariables): JavaProperties => {
  const given = new Map<string, Setting>()
  const all = new Map([
    ["file.separator", "/"],
    ["java.io.tmpdir", "/tmp"],
  ])
  for (const [property, variable] of Object.entries(builtInProperties)) if (environment[variable]) all.set(property, environment[variable])
  for (const [file, [key, valueOf]] of Object.entries(scriptVariables)) {
    const text = environment[file] ?? ""
    if (text !== "") given.set(key, { file: "environment", line: null, key: file, value: valueOf(text) })
  }
  const others = new Map<string, Setting>()
  const overridden: (readonly [string, Setting])[] = []
  for (const file of variables)
    for (const flag of flagsIn(environment, file)) {
      const [, property, value = ""] = /^-D([^=]+)(?:=(.*))?$/s.exec(flag) ?? []
      if (property === undefined) continue
      all.set(property, value)
      const key = keyOfProperty(property)
      const setting = { file, line: null, key: `-D${property}`, value }
      if (key === null) others.set(property, setting)
      else {
        const earlier = given.get(key)
        if (earlier !== undefined) overridden.push([key, earlier])
        given.set(key, setting)
      }
    }
  return { given, all, others, overridden }
}

const noJmx = "there is no JMX; monitor the server with four-letter words, the AdminServer or metrics"
const noAgents = "there is no Java VM; metricsProvider.className serves metrics for Prometheus"
const logging = "root.logger, console.threshold, log.dir and similar keys configure the log"

/** Java flags, with the reasons why they have no effect. */
const flags: readonly (readonly [beginning: RegExp, because: string])[] = [
  [/^-Dcom\.sun\.management\.jmxremote\.port=/, noJmx],
  [/^-(?:javaagent|agentlib|agentpath):/, noAgents],
  [/^-D(?:logback\.configurationFile|log4j2?\.configuration(?:File)?)=/, logging],
]

const loggingFiles = ["logback.xml", "log4j.properties", "log4j2.xml", "log4j2.properties"]

/**
 * Warns about settings of Java and of its logging libraries, with one line each. They have no effect here, but operators rely on them: on a port
 * for JMX, on an agent that exports metrics, or on a log level.
 */
export const javaWarnings = (file: string, environment: Environment, { fs }: Files): readonly string[] => {
  const valueOf = (name: string): string => environment[name] ?? ""
  const folders = [dirname(file), ...(valueOf("ZOOCFGDIR") === "" ? [] : [valueOf("ZOOCFGDIR")])]
  const files = folders.flatMap((folder) => loggingFiles.map((name) => join(folder, name)))
  return [
    ...(valueOf("JMXPORT") === "" ? [] : [`JMXPORT: has no effect; ${noJmx}`]),
    ...serverVariables.flatMap((name) =>
      flagsIn(environment, name).flatMap((flag) =>
        flags.flatMap(([beginning, because]) => (beginning.test(flag) ? [`${name}: ${flag}: has no effect; ${because}`] : [])),
      ),
    ),
    ...files
      .filter((path, at) => files.findIndex((other) => resolve(other) === resolve(path)) === at && fs.existsSync(path))
      .map((path) => `${path}: has no effect; ${logging}`),
  ]
}

/** Warns about each size of Java's heap. It is no limit here, because a Java process needs much more memory than its heap. */
export const heapWarnings = (environment: Environment): readonly string[] =>
  [
    ...["ZK_SERVER_HEAP", "ZOO_HEAP_SIZE"].filter((name) => (environment[name] ?? "") !== ""),
    ...serverVariables.flatMap((name) => (environment[name]?.match(/(?<!\S)-Xmx\S+/g) ?? []).map((flag) => `${name}: ${flag}`)),
  ].map((setting) => `${setting}: has no effect; the key memoryLimitMb limits the memory of the whole process`)

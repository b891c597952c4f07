/** The interface of the tested applications that use ZooKeeper. */
import type { Configuration } from "../../../../src/testing/index.ts"

export type CommandLine = readonly [program: string, ...args: string[]]

/** Environment variables of a program, in addition to those of this process. */
export type Variables = Readonly<Record<string, string>>

/** The application cannot run on this machine, and is skipped. The message is the reason. */
export class Unavailable extends Error {}

/** The environment in which an application runs. */
export type Site = {
  /** The addresses of the ZooKeeper servers, as `host:port,host:port,host:port`. */
  readonly zooKeeper: string
  /** An empty folder for the files of the application. */
  readonly folder: string
  /** Writes a file below this folder, and returns its path. */
  readonly write: (name: string, content: string) => string
  /** Starts a server process of the application. The test fails if the process ends before the test. */
  readonly serve: (name: string, command: CommandLine, variables?: Variables) => void
  /** Runs a program, and waits for its end. @throws Error if its exit code is not 0 */
  readonly run: (name: string, command: CommandLine, variables?: Variables) => Promise<void>
}

/**
 * The workload of an application. The program gets one of these two commands as its last arguments:
 *
 * - `work` reads numbers from the standard input, one on each line. For each number it carries out one step, such as a write. When the
 * application has acknowledged the step, the program prints `done` and the number. The program ends at the end of the input.
 * - `check N` ends with exit code 0 if the results of the steps 1 to N exist. Otherwise it prints which ones are missing.
 */
export type Workload = { readonly command: CommandLine; readonly variables?: Variables }

/**
 * Downloads software, unless it is in the cache, and returns the path of its folder or program. The signal cancels the download.
 *
 * @throws Unavailable if the software cannot be downloaded
 */
export type Fetch = (name: string, signal: AbortSignal) => Promise<string>

export type Application = {
  /** The name of the application for the option `--only`. */
  readonly name: string
  readonly version: string
  /** The work in each step, as a description for `--list`. */
  readonly step: string
  /** Settings in zoo.cfg that the application needs. */
  readonly settings?: Configuration
  readonly fetch: Fetch
  /** Starts the servers of the application, and returns its workload. */
  readonly start: (site: Site, software: string) => Promise<Workload>
}

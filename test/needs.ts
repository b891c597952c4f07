/** The only ways to skip a test: the machine lacks one of these programs or capabilities. test/repository/tiers.test.ts enforces this. */
import type { TestContext, TestOptions } from "vitest"

declare module "vitest" {
  // oxlint-disable-next-line typescript/consistent-type-definitions -- only an interface can be extended
  interface TaskMeta {
    /** The reason why the test is skipped. The summary of the nightly tier prints it. */
    missing?: string
  }
}

const descriptions = {
  apache: "Apache ZooKeeper",
  apacheTool: "a release of Apache ZooKeeper that has this tool",
  cargo: "Cargo",
  cc: "a C compiler on Linux",
  chromium: "Chromium",
  clients: "other ZooKeeper clients",
  cluster: "the programs for a Kubernetes cluster",
  containers: "Docker or Podman, and the base image of the Dockerfile",
  cvc5: "the solver cvc5; pip install cvc5==1.4.2 installs it",
  emulation: "the programs for an emulated machine",
  glibc: "Linux with glibc",
  go: "Go",
  heapOption: "a Node.js that allows --max-heap-size in NODE_OPTIONS",
  history: "a Git clone with its whole history",
  ipv6: "the IPv6 loopback address",
  javac: "javac",
  kerberos: "MIT Kerberos and the package koffi",
  loopbackAddresses: "several loopback addresses",
  namespaces: "namespaces in which a process sees a memory limit",
  openssl: "openssl",
  procfs: "/proc/self/fd",
  promtool: "promtool, from Debian's package prometheus",
  python: "Python 3",
  root: "the user root",
  tlc: "Java and TLC; npm run setup:tlc installs TLC",
}

export type Need = keyof typeof descriptions

const reasonFor = (need: Need, detail: string | undefined): string =>
  `needs ${descriptions[need]}${detail === undefined ? "" : `: ${detail}`}`

/** Options for `it` or `describe` that skip the tests unless the need is met. */
export const needs = (need: Need, isMet: boolean, detail?: string): TestOptions =>
  isMet ? {} : { skip: true, meta: { missing: reasonFor(need, detail) } }

/** Skips the running test, because the need is not met. */
export const skipWithout = (context: TestContext, need: Need, detail?: string): never => context.skip(reasonFor(need, detail))

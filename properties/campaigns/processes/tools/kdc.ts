/** A KDC of MIT Kerberos on the loopback interface, with its own folder. It serves two realms, and the first one trusts the second. */
import { execFileSync, spawn } from "node:child_process"
import { existsSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs"
import { createRequire } from "node:module"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout as pause } from "node:timers/promises"
import { freePort } from "../real/ports.ts"
import { endWithProcess } from "../../../../src/testing/cleanup.ts"

export const realm = "ZOO.TEST"
export const otherRealm = "OTHER.TEST"

const programs = { kdc: "/usr/sbin/krb5kdc", database: "/usr/sbin/kdb5_util", admin: "/usr/sbin/kadmin.local", kinit: "/usr/bin/kinit" }

/** The reason why Kerberos cannot be tested here; undefined if it can. */
export const missingKerberos = (): string | undefined => {
  const absent = Object.values(programs).find((program) => !existsSync(program))
  if (absent !== undefined) return `there is no ${absent}; Debian's packages krb5-kdc, krb5-admin-server and krb5-user install a KDC`
  try {
    const { resolve: find } = createRequire(import.meta.url)
    find("koffi")
    return undefined
  } catch {
    return "there is no package koffi; npm ci installs it"
  }
}

/** True if tests are skipped. If ZOOCHECK_KERBEROS is "required", they run and fail instead. */
export const skipsKerberos = (): boolean => process.env["ZOOCHECK_KERBEROS"] !== "required" && missingKerberos() !== undefined

const textOf = (folder: string, port: number, defaults: readonly string[]): string => {
  const sectionOf = (name: string): string =>
    `${name} = {\nkdc = 127.0.0.1:${port}\ndatabase_name = ${folder}/${name}\nkey_stash_file = ${folder}/${name}.stash\n}`
  return [
    "[libdefaults]",
    `default_realm = ${realm}`,
    "dns_lookup_kdc = false",
    "dns_lookup_realm = false",
    "dns_canonicalize_hostname = false",
    "udp_preference_limit = 1",
    ...defaults,
    "[domain_realm]",
    `localhost = ${realm}`,
    "[kdcdefaults]",
    `kdc_listen = 127.0.0.1:${port}`,
    `kdc_tcp_listen = 127.0.0.1:${port}`,
    "[logging]",
    `kdc = FILE:${folder}/kdc.log`,
    "[realms]",
    ...[realm, otherRealm].map(sectionOf),
    "",
  ].join("\n")
}

/** A section of a JAAS file. */
export const section = (name: string, principal: string, keytab: string): string =>
  `${name} { com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true keyTab="${keytab}" principal="${principal}"; };\n`

export type Kdc = Awaited<ReturnType<typeof startKdc>>

/** Starts a KDC without users and services. */
export const startKdc = async () => {
  const folder = mkdtempSync(join(tmpdir(), "zoocheck-kdc-"))
  const port = await freePort()
  let files = 0
  /** Writes a new file into the KDC's folder, and returns its path. */
  const write = (text: string): string => {
    const path = join(folder, `file-${(files += 1)}`)
    writeFileSync(path, text)
    return path
  }
  /** Writes a krb5.conf with further lines in its section `libdefaults`. */
  const configWith = (...defaults: readonly string[]): string => write(textOf(folder, port, defaults))
  const config = configWith()
  const env = { ...process.env, KRB5_CONFIG: config, KRB5_KDC_PROFILE: config }
  const run = (program: string, ...args: readonly string[]): string => execFileSync(program, args, { env, encoding: "utf8", stdio: "pipe" })
  const admin = (inRealm: string, ...args: readonly string[]): string => run(programs.admin, "-r", inRealm, "-p", "tests", ...args)
  const realmOf = (principal: string): string => principal.split("@")[1] ?? realm
  for (const name of [realm, otherRealm]) {
    run(programs.database, "-r", name, "create", "-s", "-P", "throw-away")
    admin(name, "addprinc", "-pw", "throw-away", `krbtgt/${realm}@${otherRealm}`)
  }
  const child = spawn(programs.kdc, ["-n", "-r", realm, "-r", otherRealm], { env, stdio: "ignore" })
  endWithProcess(child)
  const log = (): string => (existsSync(join(folder, "kdc.log")) ? readFileSync(join(folder, "kdc.log"), "utf8") : "")
  while (!log().includes("commencing operation")) {
    if (child.exitCode !== null) throw new Error(`the KDC has ended: ${log()}`)
    await pause(10)
  }
  const keytabOf = (principal: string): string => join(folder, `${principal.replaceAll("/", "_")}.keytab`)
  /** Gives a principal a new key, and adds it to a keytab. */
  const addKey = (principal: string, keytab = keytabOf(principal)): string => {
    admin(realmOf(principal), "ktadd", "-k", keytab, principal)
    return keytab
  }
  return {
    config,
    configWith,
    write,
    log,
    keytabOf,
    addKey,
    /** Adds a principal with these options of `addprinc`, and returns the path of its keytab. The first key has the version 2. */
    add: (principal: string, ...options: readonly string[]): string => {
      admin(realmOf(principal), "addprinc", "-randkey", ...options, principal)
      return addKey(principal)
    },
    /** Gives a principal a new key. Returns the function that replaces its keytab by one with only this key. */
    replaceKey: (principal: string): (() => void) => {
      const next = addKey(principal, `${keytabOf(principal)}.next`)
      return () => renameSync(next, keytabOf(principal))
    },
    /** Runs `kinit`, and returns the path of the ticket cache. */
    kinit: (principal: string, ...options: readonly string[]): string => {
      const cache = write("")
      run(programs.kinit, ...options, "-k", "-t", keytabOf(principal), "-c", cache, principal)
      return cache
    },
    /** Lets the KDC accept requests without answering them, until the returned function is called. */
    silence: (): (() => void) => {
      child.kill("SIGSTOP")
      return () => void child.kill("SIGCONT")
    },
    stop: (): void => {
      child.kill("SIGKILL")
      rmSync(folder, { recursive: true, force: true })
    },
  }
}

/**
 * Adds the principals of an ensemble at 127.0.0.1, in which clients and servers must log in. Returns its keys of zoo.cfg, and the Java properties
 * that Apache's servers need as well.
 */
export const securedEnsemble = (kdc: Kdc) => {
  const principals = { Server: "zookeeper/localhost", QuorumServer: "zkquorum/127.0.0.1", QuorumLearner: "learner/127.0.0.1" }
  const sections = Object.entries(principals).map(([name, one]) => section(name, `${one}@${realm}`, kdc.add(one)))
  const properties = { "java.security.auth.login.config": kdc.write(sections.join("")), "java.security.krb5.conf": kdc.config }
  const settings = {
    ...properties,
    "authProvider.1": "org.apache.zookeeper.server.auth.SASLAuthenticationProvider",
    sessionRequireClientSASLAuth: true,
    "quorum.auth.enableSasl": true,
    "quorum.auth.learnerRequireSasl": true,
    "quorum.auth.serverRequireSasl": true,
    "quorum.auth.kerberos.servicePrincipal": "zkquorum/_HOST",
  }
  return { settings, properties }
}

/** Converts settings to lines of zoo.cfg, or to Java properties. */
export const linesOf = (settings: object): readonly string[] => Object.entries(settings).map(([key, value]) => `${key}=${String(value)}`)

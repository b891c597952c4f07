/**
 * The condition `credentials`: an operator replaces keys, authorities, revocation lists, passwords and a line of zoo.cfg, while servers and
 * visitors open and close connections. The property `CredentialsApply` demands what docs/security.md guarantees: a server uses new keys,
 * certificates and lists within five seconds, keeps the former ones while a file cannot be used, and reads all other files when it starts.
 * The servers call each other, too, so a server that calls with former keys or authorities violates `Converges`.
 */
import { setTimeout as sleep } from "node:timers/promises"
import type { Random } from "../../../../src/base/random.ts"
import { decoder } from "../../../../src/server/tls/revocation.ts"
import * as revocationData from "../../../../src/server/tls/revocation-data.ts"
import { pick } from "../../../engine/ensembles.ts"
import { type FaultsOptions, noEnd } from "../../../rounds/faults.ts"
import type { Violation } from "../checks/properties.ts"
import type { SimulatedEnsemble, SimulatedMember, Simulation } from "../ensemble.ts"
import { becomes } from "../events.ts"
import { loginModule } from "../settings.ts"
import { isTroubled } from "../troubles.ts"
import { type Authority, authorityCertificate, keyStoreOf, revocationList } from "./certificates.ts"
import type { SimulatedFault } from "./faults.ts"
import { isAccepted, secureClientPort, type Visit, visitKinds, visitorHost } from "./visits.ts"
import { violation } from "../../../engine/violation.ts"
import { reach } from "../points.ts"

// A real import would end at a moment that the seed does not determine.
decoder.load = () => Promise.resolve(revocationData)

type Options = FaultsOptions<SimulatedEnsemble>

/**
 * The content of a server's files. `certificates` and `passwords` count the steps of their replacement. Each replacement has three steps: accept
 * the new one as well, use the new one, and accept only the new one. So servers that are one step apart accept each other.
 */
type Files = {
  readonly certificates: number
  readonly passwords: number
  /** True if the revocation lists contain the certificates of visitors. */
  readonly revokes: boolean
  /** True if clients need a certificate. */
  readonly needsCertificate: boolean
  /** True while the key store or the trust store cannot be used. */
  readonly isBroken: boolean
}

type Version = Files & { readonly fromMs: number }

const usedAt = (step: number): Authority => (Math.floor((step + 1) / 3) % 2) as Authority
const acceptedAt = (step: number): readonly Authority[] => (step % 3 === 0 ? [usedAt(step)] : [0, 1])

/** The time after which a server uses changed keys and certificates, with a reserve, in ms. */
const reloadMs = 5500

/** Clients keep their name, and change the password. Servers need a new name, because they must accept two passwords for a while. */
const loginOf = (kind: Visit["kind"], number: Authority): Visit["login"] => ({
  username: kind === "session" ? "app" : `zoo${number}`,
  password: `secret${number}`,
})

const storesOf = (host: string, { certificates, revokes }: Files) => ({
  "keys.pem": keyStoreOf(host, usedAt(certificates)),
  "trusted.pem": acceptedAt(certificates)
    .map((authority) => authorityCertificate(authority) + revocationList(authority, revokes ? [visitorHost] : []))
    .join(""),
})

const loginsOf = ({ passwords }: Files): string => {
  const userOf = ({ username, password }: Visit["login"]): string => `user_${username}="${password}"`
  const { username, password } = loginOf("quorum port", usedAt(passwords))
  const sections = {
    Server: userOf(loginOf("session", usedAt(passwords))),
    QuorumServer: acceptedAt(passwords)
      .map((number) => userOf(loginOf("quorum port", number)))
      .join(" "),
    QuorumLearner: `username="${username}" password="${password}"`,
  }
  return Object.entries(sections)
    .map(([name, options]) => `${name} { ${loginModule} ${options}; };\n`)
    .join("")
}

const clientAuthLine = ({ needsCertificate }: Files): string => `ssl.clientAuth=${needsCertificate ? "need" : "want"}`

/** The versions that were in the files at some time in this period. */
const versionsIn = (versions: readonly Version[], fromMs: number, untilMs: number): readonly Version[] =>
  versions.filter((version, index) => version.fromMs <= untilMs && (versions[index + 1]?.fromMs ?? Infinity) >= fromMs)

/** The versions whose keys and certificates a healthy server can use in this period. */
const loadedIn = (versions: readonly Version[], fromMs: number, untilMs: number): readonly Version[] => {
  const found = versionsIn(versions, fromMs - reloadMs, untilMs)
  const broken = found.find(({ isBroken }) => isBroken)
  return broken !== undefined && broken.fromMs < fromMs ? loadedIn(versions, broken.fromMs, untilMs) : found
}

export type CredentialsOptions = {
  readonly random: Random
  /** True if every server accepts sessions while nothing is faulty. */
  readonly servesAlways: boolean
}

/** Creates the faults and checks of a run. `install` must be called before the servers start. */
export const credentialsOf = ({ world, tree }: Simulation, { random, servesAlways }: CredentialsOptions) => {
  const checksLists = random.chance(0.5)
  const initial: Files = {
    certificates: random.between(0, 2),
    passwords: random.between(0, 2),
    revokes: false,
    needsCertificate: random.chance(0.5),
    isBroken: false,
  }
  const histories = new Map<number, Version[]>()
  const wrong: Violation[] = []
  const versionsOf = ({ id }: SimulatedMember): Version[] => histories.get(id) ?? []
  const filesOf = (member: SimulatedMember): Files => versionsOf(member).at(-1) ?? initial
  const record = (member: SimulatedMember, files: Files): void => void versionsOf(member).push({ ...files, fromMs: world.now() })
  const pathOf = ({ machine }: SimulatedMember, name: string): string => `/${machine.host}/${name}`

  /** The time at which the running process has read all its files; undefined before. */
  const readyAtMs = ({ events }: SimulatedEnsemble, { id, process }: SimulatedMember): number | undefined =>
    events.find(({ server, atMs, _tag }) => server === id && atMs >= process.startedAtMs() && _tag === "SecurePortOpened")?.atMs

  /** Draws a visit. Most of its parts are right, so that a single wrong one decides. */
  const visitIn = ({ certificates, passwords }: Files): Visit => {
    const kind = pick(random, visitKinds)
    const mostly = (right: Authority, share = 0.75): Authority => (random.chance(share) ? right : ((1 - right) as Authority))
    return {
      kind,
      issuer: random.chance(0.15) ? undefined : mostly(usedAt(certificates), 0.6),
      trusts: mostly(usedAt(certificates)),
      login: loginOf(kind, mostly(usedAt(passwords))),
    }
  }

  /** For each part of a visit, its results with all versions that the server can use. */
  const partsOf = ({ kind, issuer, trusts, login }: Visit, loaded: readonly Version[], atStart: readonly Version[]) => {
    const isClient = kind === "four-letter word" || kind === "session"
    const knows = ({ passwords }: Files): boolean =>
      (kind === "session" ? [usedAt(passwords)] : acceptedAt(passwords)).some((one) => loginOf(kind, one).password === login.password)
    return {
      "the server's certificate": loaded.map(({ certificates }) => usedAt(certificates) === trusts),
      ...(issuer === undefined
        ? { "a missing certificate": atStart.map(({ needsCertificate }) => isClient && !needsCertificate) }
        : {
            "the visitor's authority": loaded.map(({ certificates }) => acceptedAt(certificates).includes(issuer)),
            "the revocation list": loaded.map(({ revokes }) => !revokes),
          }),
      ...((kind === "session" || kind === "quorum port") && { "the password": atStart.map(knows) }),
    }
  }

  /** Visits a server, and compares the result with its files. Must be called on the machine of visitors. */
  const visit = async (ensemble: SimulatedEnsemble, member: SimulatedMember, isCalm: boolean): Promise<void> => {
    const { id, machine, process } = member
    const drawn = visitIn(filesOf(member))
    const fromMs = world.now()
    const visited = await isAccepted(machine.host, drawn)
    const role = ensemble.events.findLast(({ server, _tag }) => server === id && _tag === "NewRole")
    // A leader keeps the connection, so a visitor that has logged in must get its answer.
    const result = visited ?? (role !== undefined && role.atMs < fromMs && becomes(role, "LEADING") ? false : undefined)
    const [untilMs, readyMs] = [world.now(), readyAtMs(ensemble, member)]
    if (result === undefined || readyMs === undefined || isTroubled(ensemble.troubles.all, [id], fromMs - reloadMs, untilMs)) return
    const versions = versionsOf(member)
    const parts = Object.entries(partsOf(drawn, loadedIn(versions, fromMs, untilMs), versionsIn(versions, process.startedAtMs(), readyMs)))
    const [forbidding] = parts.find(([, results]) => !results.includes(true)) ?? []
    // A session also needs a leader.
    const isDue = parts.every(([, results]) => !results.includes(false)) && (drawn.kind !== "session" || (isCalm && servesAlways))
    if (result ? forbidding === undefined : !isDue) return
    const why = result ? `succeeds, although ${forbidding} should prevent it` : "fails, although the files allow it"
    const what = violation("CredentialsApply", `a visit of server ${id} (${drawn.kind}) ${why}`, { servers: [id] })
    ensemble.note(what)
    if (wrong.length === 0) wrong.push(what)
  }
  const visitAll = (ensemble: SimulatedEnsemble, members: readonly SimulatedMember[], isCalm: boolean): Promise<unknown> =>
    world.callOn(visitorHost, () => Promise.all(members.map((member) => visit(ensemble, member, isCalm))))

  /** Lets visitors connect to a server for some time. */
  const visitFor = async (ensemble: SimulatedEnsemble, member: SimulatedMember, ms: number): Promise<void> => {
    for (const untilMs = world.now() + ms; world.now() < untilMs; await sleep(random.between(0, 1500)))
      await visitAll(ensemble, [member], false)
  }

  const restart = async ({ process }: SimulatedMember): Promise<void> => {
    if (!process.isRunning()) return
    await (process.isLoaded() ? process.stop() : process.kill())
    process.start()
  }

  /** Changes the key store or the trust store of a server, in one of the ways in which operators and their tools do it. */
  const changeStore = async ({ ensemble, count }: Options, member: SimulatedMember, after: Files): Promise<void> => {
    const before = filesOf(member)
    const [former, stores] = [storesOf(member.machine.host, before), storesOf(member.machine.host, after)]
    const name = former["keys.pem"] === stores["keys.pem"] ? "trusted.pem" : "keys.pem"
    const path = pathOf(member, name)
    const complete = (): void => {
      tree.replace(path, stores[name], world.now(), random.chance(0.5))
      record(member, after)
      ensemble.note(`server ${member.id} has a new ${name}`, { servers: [member.id] })
    }
    const way = readyAtMs(ensemble, member) === undefined ? 0 : random.between(0, 3)
    if (way === 1) {
      count("stores that are incomplete or missing for a while")
      ensemble.note(`${name} of server ${member.id} cannot be used`, { servers: [member.id] })
      record(member, { ...before, isBroken: true })
      if (random.chance(0.3)) tree.remove(path, "unlink")
      else tree.replace(path, stores[name].slice(0, random.between(0, 300)), world.now(), true)
      await visitFor(ensemble, member, random.between(0, 2 * reloadMs))
    } else if (way === 2) {
      count("stores that change right after a server has read them")
      const disk = tree.diskOf(member.machine.host)
      // The client port and the ports between servers each read the file.
      let readsLeft = random.between(1, 2)
      disk.closed = (closed) => {
        if (closed === path) readsLeft -= 1
        if (readsLeft > 0) return
        if (readyAtMs(ensemble, member) === undefined) reach("stores that change during a start")
        disk.closed = undefined
        complete()
      }
      if (random.chance(0.5)) await restart(member)
      else tree.replace(path, former[name], world.now())
      for (let waitedMs = 0; disk.closed !== undefined && waitedMs < reloadMs; waitedMs += 250) await sleep(250)
      if (readsLeft === 0) return
      disk.closed = undefined
    }
    complete()
  }

  /** The server that does the next step of a replacement, and whether this completes the step for the ensemble. */
  const nextOf = ({ members }: SimulatedEnsemble, part: "certificates" | "passwords") => {
    const step = Math.min(...members.map((member) => filesOf(member)[part]))
    const behind = members.filter((member) => filesOf(member)[part] === step)
    const member = pick(random, behind)
    return { member, after: { ...filesOf(member), [part]: step + 1 }, isLast: behind.length === 1 }
  }

  const fault = (name: string, change: (options: Options) => Promise<void>): SimulatedFault => ({
    name,
    start: async (options) => {
      await change(options)
      return noEnd
    },
  })
  const newCertificates = fault("new certificates", async (options) => {
    const { ensemble } = options
    for (let left = random.between(1, 2 * ensemble.members.length); left > 0; left -= 1) {
      const { member, after, isLast } = nextOf(ensemble, "certificates")
      await changeStore(options, member, after)
      if (random.chance(0.3)) ensemble.cut(member.id, pick(random, ensemble.members).id)
      if (isLast) await visitFor(ensemble, member, reloadMs)
    }
  })
  const newPasswords = fault("new passwords", async ({ ensemble }) => {
    for (let left = random.between(1, ensemble.members.length); left > 0; left -= 1) {
      const { member, after } = nextOf(ensemble, "passwords")
      tree.replace(pathOf(member, "logins.conf"), loginsOf(after), world.now())
      record(member, after)
      await visitFor(ensemble, member, random.between(0, 1000))
      await restart(member)
    }
  })
  const newList = fault("new revocation list", async (options) => {
    const member = pick(random, options.ensemble.members)
    await changeStore(options, member, { ...filesOf(member), revokes: !filesOf(member).revokes })
  })
  const newSetting = fault("new line in zoo.cfg", async ({ ensemble }) => {
    const member = pick(random, ensemble.members)
    const [path, before] = [pathOf(member, "zoo.cfg"), filesOf(member)]
    const after = { ...before, needsCertificate: !before.needsCertificate }
    // A server that can be reconfigured writes this file itself, and could overwrite the change.
    const mustStop = tree.text(path).includes("reconfigEnabled=true") && member.process.isRunning()
    if (mustStop) await member.process.kill()
    tree.replace(path, tree.text(path).replace(clientAuthLine(before), clientAuthLine(after)), world.now())
    record(member, after)
    if (mustStop) member.process.start()
    else if (random.chance(0.5)) await restart(member)
  })

  return {
    faults: [newCertificates, newCertificates, newCertificates, newPasswords, newSetting, ...(checksLists ? [newList] : [])],
    install: ({ members }: SimulatedEnsemble): void => {
      for (const member of members) {
        histories.set(member.id, [{ ...initial, fromMs: 0 }])
        const lines = [
          `secureClientPort=${secureClientPort}`,
          `ssl.keyStore.location=${pathOf(member, "keys.pem")}`,
          `ssl.trustStore.location=${pathOf(member, "trusted.pem")}`,
          clientAuthLine(initial),
          "client.certReload=true",
          "sslQuorumReloadCertFiles=true",
          ...(checksLists ? ["ssl.crl=true", "ssl.quorum.crl=true"] : []),
          tree.text(pathOf(member, "zoo.cfg")),
        ]
        const files = { ...storesOf(member.machine.host, initial), "logins.conf": loginsOf(initial), "zoo.cfg": lines.join("\n") }
        for (const [name, text] of Object.entries(files)) tree.replace(pathOf(member, name), text, world.now())
      }
    },
    /** Visits each server several times, when it must use its present files. Must be called while nothing is faulty. */
    check: async (ensemble: SimulatedEnsemble): Promise<void> => {
      await sleep(reloadMs)
      await visitAll(
        ensemble,
        ensemble.members.flatMap((member) => Array.from({ length: 5 }, () => member)),
        true,
      )
    },
    /** The first violation. */
    wrong: wrong as readonly Violation[],
  }
}

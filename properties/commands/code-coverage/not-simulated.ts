/**
 * The modules of the server and the client that simulations run hardly or not at all, with the reasons. `npm run campaign -- coverage` measures all
 * others.
 */
const systemLibrary = "belongs to the system's GSS-API, which the simulation replaces; test/kerberos uses it with a real KDC"
const atStart = "handles unknown keys and Java properties once at the start, where no fault has an effect"
const ofNode = "has the service of Node.js, which the layer of the simulation replaces"

/** The reasons, by module. */
export const notSimulated: Readonly<Record<string, string>> = {
  "src/client/effect.ts": "only wraps the functions of the client, which the simulation calls directly",
  "src/server/administration/environment.ts": "reports on the real process, so a repeated run would differ",
  "src/server/administration/vm-metrics.ts": "reports on the real process, so a repeated run would differ",
  "src/store/storage/after-damage.ts": "only the audit reads behind damage in a log",
  "src/store/storage/snappy.ts": "only Apache ZooKeeper writes snapshots in this format",
  "src/platform/clock.ts": ofNode,
  "src/platform/collector.ts": ofNode,
  "src/platform/files.ts": ofNode,
  "src/platform/flush-thread.ts": ofNode,
  "src/platform/flush-thread-program.ts": ofNode,
  "src/platform/machine.ts": ofNode,
  "src/platform/memory-limits.ts": ofNode,
  "src/platform/network.ts": ofNode,
  "src/platform/process-memory.ts": ofNode,
  "src/platform/randomness.ts": ofNode,
  "src/platform/mismatch.ts": "checks JSON for the audit, --subject and --replay; neither a server nor a client uses it",
  "src/platform/bind-failure.ts": "only words an error; each simulated server has a machine of its own, on which its ports are free",
  "src/server/client-port/secure-buffers.ts":
    "slices writes only beside 64 other clients with TLS and large answers; its test has real sockets",
  "src/server/config/client-address.ts": "belongs to commands such as status, and not to the server process",
  "src/server/config/java-security.ts": atStart,
  "src/server/config/key-checks.ts": atStart,
  "src/server/config/keys.ts": atStart,
  "src/server/quorum-port/settings.ts": "most of its functions are default limits for the audit; a server takes them from its budget",
  "src/platform/kerberos/load.ts": "only imports a module, which the simulation has loaded before a run",
  "src/platform/kerberos/system/binding.ts": systemLibrary,
  "src/platform/kerberos/system/labels.ts": systemLibrary,
  "src/platform/kerberos/system/library.ts": systemLibrary,
  "src/platform/kerberos/system/process.ts": systemLibrary,
  "src/platform/kerberos/system/program.ts": systemLibrary,
}

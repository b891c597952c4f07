/**
 * The modules of the server and the client that simulations run hardly or not at all, with the reasons. `npm run campaign -- coverage` measures all
 * others.
 */
const systemLibrary = "belongs to the system's GSS-API, which the simulation replaces; test/kerberos uses it with a real KDC"

/** The reasons, by module. */
export const notSimulated: Readonly<Record<string, string>> = {
  "src/client/effect.ts": "only wraps the functions of the client, which the simulation calls directly",
  "src/runtime/administration/environment.ts": "reports on the real process, so a repeated run would differ",
  "src/runtime/bind-failure.ts": "only words an error; each simulated server has a machine of its own, on which its ports are free",
  "src/runtime/config/client-address.ts": "belongs to commands such as status, and not to the server process",
  "src/runtime/config/keys.ts": "handles unknown keys and Java properties once at the start, where no fault has an effect",
  "src/runtime/kerberos/load.ts": "only imports a module, which the simulation has loaded before a run",
  "src/runtime/kerberos/system/binding.ts": systemLibrary,
  "src/runtime/kerberos/system/labels.ts": systemLibrary,
  "src/runtime/kerberos/system/library.ts": systemLibrary,
  "src/runtime/kerberos/system/process.ts": systemLibrary,
  "src/runtime/kerberos/system/program.ts": systemLibrary,
}

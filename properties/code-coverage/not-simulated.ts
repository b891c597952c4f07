/** The modules of the server and the client that no simulation runs, with the reasons. `npm run campaign -- coverage` measures all others. */

const http = "HTTP is not simulated; tests with real sockets run it"

export const notSimulated: Readonly<Record<string, string>> = {
  "src/client/effect.ts": "only wraps the functions of the client, which the simulation calls directly",
  "src/runtime/administration/commands.ts": http,
  "src/runtime/administration/http-port.ts": http,
  "src/runtime/administration/paced-connection.ts": http,
  "src/runtime/administration/prometheus.ts": http,
  "src/runtime/administration/reports.ts": "only formats reports for operators, and changes no state",
  "src/runtime/bind-failure.ts": "only words an error; each simulated server has a machine of its own, on which its ports are free",
  "src/runtime/config/client-address.ts": "belongs to commands such as status, and not to the server process",
}

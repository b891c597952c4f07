/** The end of a campaign by a signal. */

/** Lets signals call `process.exit`. Exit handlers kill the servers, and do not run if a signal itself ends this process. */
export const exitOnSignals = (): void => {
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => process.exit(130))
}

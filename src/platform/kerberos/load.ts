/** Loads the code for Kerberos, which most servers and clients never need. */

/** The simulation cannot wait for a real import, and replaces `load`. */
export const kerberosCode = { load: () => import("./kerberos.ts") }

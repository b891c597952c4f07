/** Loads the code for Kerberos, which most servers and clients never need. */

/** The simulation replaces `load`. */
export const kerberosCode = { load: () => import("./kerberos.ts") }

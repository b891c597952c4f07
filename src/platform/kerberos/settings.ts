/** The settings of logins with Kerberos, which a server reads from its configuration and a client gets from its program. */

/** The origin of somebody's Kerberos tickets. With both, the ticket cache comes first. With neither, the default cache counts. */
export type KerberosLogin = {
  /** The own principal. A keytab needs it, and a ticket cache has a default. */
  readonly principal?: string | undefined
  /** The path of a keytab. Tickets are then requested and renewed automatically. */
  readonly keytab?: string | undefined
  /** The path of a ticket cache, or true for that of `kinit`. */
  readonly ticketCache?: string | true | undefined
}

/** The principal of a server, and the path of its keytab. */
export type KerberosKeys = { readonly principal: string; readonly keytab: string }

/** The logins of clients with Kerberos. */
export type KerberosSettings = {
  readonly keys: KerberosKeys
  /** The path of krb5.conf; undefined for the system's. */
  readonly config: string | undefined
  /** The rules for short names (`security.auth_to_local`). */
  readonly rules: string
  readonly removesHost: boolean
  readonly removesRealm: boolean
}

/** Settings of Kerberos between servers. */
export type PeerKerberosSettings = {
  /** The keys with which this server checks others; null if they use passwords. */
  readonly keys: KerberosKeys | null
  /** The login of this server; null if it uses a password, or does not log in. */
  readonly own: KerberosLogin | null
  /** The principal in the section QuorumLearner, also if this server does not log in. */
  readonly learnerPrincipal: string | undefined
  /** The principal of the other servers, in which `_HOST` stands for the called host. */
  readonly servicePrincipal: string
  /** The realm of `servicePrincipal`, unless it has one. */
  readonly realm: string | undefined
  /** True if principals have the canonical names of the hosts in the `server.N` lines. */
  readonly canonicalizes: boolean
  /** The path of krb5.conf; undefined for the system's. */
  readonly config: string | undefined
}

/** The options that `audit live` and `audit answers` share. */
import * as Flag from "effect/cli/Flag"
import type { Access } from "../../audit/live/access.ts"
import { NotAudited } from "../../audit/not-audited.ts"

/** An optional flag with a value. */
export const flag = <A>(one: Flag.Flag<A>, description: string) => one.pipe(Flag.withDescription(description), Flag.optional)

/** A flag without a value. */
export const toggle = (name: string, description: string) =>
  Flag.Boolean(name).pipe(Flag.withDescription(description), Flag.withDefault(false))

export const accessFlags = {
  auth: Flag.String("auth").pipe(Flag.withDescription("Credentials user:password for the scheme digest. Can be repeated"), Flag.atLeast(0)),
  root: flag(Flag.String("root"), "Path below which the audit creates its own nodes (default: /)"),
  clientConfiguration: flag(
    Flag.String("client-configuration"),
    "File with the TLS properties of ZooKeeper's Java client, as for `zoocheck cli`",
  ),
}

export const acceptedFlags = {
  accepted: flag(Flag.String("accepted"), "File with accepted differences and violations, so that only new ones fail"),
  updateAccepted: toggle("update-accepted", "Accept everything that this run finds, and write it to the file of --accepted"),
}

/**
 * The options for TLS and for the login by SASL, from the same properties as those of the shell. The code that reads them is imported only if
 * necessary, because the import is slow.
 */
export const securityFrom = async (file: string | undefined, warn: (text: string) => void): Promise<Pick<Access, "tls" | "sasl">> => {
  const { CLIENT_JVMFLAGS: own = "", JVMFLAGS: all = "" } = process.env
  if (file === undefined && !`${own} ${all}`.includes("login.config")) return { tls: undefined }
  const { saslFrom, tlsOptionsFrom } = await import("../shell/security.ts")
  try {
    return { sasl: saslFrom(file, process.env, warn), tls: file === undefined ? undefined : await tlsOptionsFrom(file, process.env) }
  } catch (error) {
    throw new NotAudited(error instanceof Error ? error.message : String(error))
  }
}

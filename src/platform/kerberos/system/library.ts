/** The interface `Gss` with MIT Kerberos. The calls that can wait for a KDC run in other threads, so they delay no other login. */
import { nodeAccess, readBytes } from "../../small-files.ts"
import type { Cause, Failure, Gss, KeyLabel, Message, Result } from "../gss.ts"
import { inRealm, spellingIn } from "../names.ts"
import type { Binding, Filled, Native, Pointer } from "./binding.ts"
import { keytabLabels, ticketLabel } from "./labels.ts"

const oidOf = (hex: string) => ({ length: hex.length / 2, elements: Buffer.from(hex, "hex") })

/** The mechanism Kerberos 5, and the type of its names. No other mechanism is accepted, such as SPNEGO. (RFC 1964.) */
const kerberos5 = oidOf("2a864886f712010202")
const principalType = oidOf("2a864886f71201020201")
const mechanisms = { count: 1, elements: kerberos5 }

const usages = { initiate: 1, accept: 2 } as const
const flags = { sequence: 8, integrity: 32, anonymous: 64 } as const

/** The status of all failures that only Kerberos can describe. */
const generalFailure = 13 << 16
const credentialsExpired = 11 << 16

/** The error codes of Kerberos count from this number. Codes below 256 are those of the operating system. */
const firstError = 0x96c7_3a00
const causes: Readonly<Record<number, Cause>> = {
  6: "unknown client",
  7: "unknown service",
  29: "no KDC",
  32: "expired",
  33: "clock",
  34: "replay",
  37: "clock",
  156: "no KDC",
}

/** A call has failed. */
class Failed extends Error {
  readonly major: number
  readonly minor: number

  constructor(major: number, minor: number) {
    super()
    this.major = major
    this.minor = minor
  }
}

const bufferOf = (bytes: Uint8Array) => ({ length: bytes.length, value: bytes })

/** Calls a function of the GSS-API. @throws Failed unless it is complete; an empty token, for example, only lets it ask for more */
const call = (native: Native, ...args: readonly unknown[]): void => {
  const minor: [number] = [0]
  const major = native(minor, ...args)
  if (major !== 0) throw new Failed(major, minor[0])
}

/** The same in another thread. */
const callLater = (native: Native, ...args: readonly unknown[]): Promise<void> =>
  new Promise((resolve, reject) => {
    const minor: [number] = [0]
    native.async(minor, ...args, (error: Error | null, major: number) =>
      error === null && major === 0 ? resolve() : reject(error ?? new Failed(major, minor[0])),
    )
  })

const storeOf = (entries: Readonly<Record<string, string>>) => ({
  count: Object.keys(entries).length,
  elements: Object.entries(entries).map(([key, value]) => ({ key, value })),
})

/** The keys in a keytab, or the reason why it cannot be read. */
const keysIn = (keytab: string): readonly KeyLabel[] | string => {
  const file = readBytes(keytab, nodeAccess, 2 ** 26)
  return "wrong" in file ? file.wrong : (keytabLabels(file) ?? "is not a keytab")
}

/** The objects of one operation, which are released at its end. */
type Handles = Readonly<Record<"own" | "other" | "credential" | "context", [Pointer]>>

/** Creates the functions that run operations of the GSS-API, and release their buffers and objects. */
const operationsOver = (c: Binding) => {
  /** Copies a buffer that `fill` gets from the library, and releases it. */
  const taken = (fill: (buffer: Filled) => unknown, buffer: Filled = {}): Buffer => {
    try {
      fill(buffer)
      return Number(buffer.length) > 0 ? Buffer.from(c.view(buffer.value, Number(buffer.length)).slice(0)) : Buffer.alloc(0)
    } finally {
      c.gss_release_buffer([0], buffer)
    }
  }
  const statusText = (code: number, kind: number): string =>
    taken((text) => c.gss_display_status([0], code, kind, null, [0], text)).toString()
  const failureOf = ({ major, minor }: Failed): Failure => ({
    _tag: "Failed",
    cause: causes[minor - firstError] ?? (major === credentialsExpired ? "expired" : "other"),
    // A truncated token has the minor text "Success".
    text: [...(major === generalFailure && minor !== 0 ? [] : [statusText(major, 1)]), ...(minor === 0 ? [] : [statusText(minor, 2)])].join(
      ": ",
    ),
  })

  const operation = async <A>(
    run: (handles: Handles) => A | Promise<A>,
    details: (failed: Failed) => Partial<Failure> = () => ({}),
  ): Result<A> => {
    const handles: Handles = { own: [null], other: [null], credential: [null], context: [null] }
    try {
      const result = run(handles)
      // The library keeps the text of an error only until its next call.
      return { _tag: "Done", ...(result instanceof Promise ? await result : result) }
    } catch (error) {
      if (error instanceof Failed) return { ...failureOf(error), ...details(error) }
      throw error
    } finally {
      for (const name of [handles.own, handles.other]) c.gss_release_name([0], name)
      c.gss_release_cred([0], handles.credential)
      c.gss_delete_sec_context([0], handles.context, null)
    }
  }
  const importName = (text: string, name: [Pointer]): void => call(c.gss_import_name, bufferOf(Buffer.from(text)), principalType, name)
  /** Different principals must have different texts, so invalid UTF-8 is not replaced. */
  const textOf = ([name]: [Pointer]): string => {
    const bytes = taken((text) => call(c.gss_display_name, name, text, null))
    if (!Buffer.from(bytes.toString()).equals(bytes)) throw new Failed(2 << 16, 0)
    return bytes.toString()
  }
  const exported = ({ context }: Handles): Uint8Array => taken((bytes) => call(c.gss_export_sec_context, context, bytes))

  return { taken, failureOf, operation, importName, textOf, exported }
}

/** Creates the functions that the GSS-API lacks, and that need libkrb5. */
const krb5Over = (c: Binding) => {
  /** Calls functions of libkrb5. @throws Failed if krb5.conf is invalid */
  const withKrb5 = <A>(use: (krb5: Pointer) => A): A => {
    const krb5: [Pointer] = [null]
    const code = c.krb5_init_context(krb5)
    if (code !== 0) throw new Error(`krb5.conf cannot be used (error ${code | 0}); check it with kinit`)
    try {
      return use(krb5[0])
    } finally {
      c.krb5_free_context(krb5[0])
    }
  }
  const defaultRealm = (): string =>
    withKrb5((krb5) => {
      const realm: [Pointer] = [null]
      if (c.krb5_get_default_realm(krb5, realm) !== 0) return ""
      const text = c.decode(realm[0], "char", -1) as string
      c.krb5_free_default_realm(krb5, realm[0])
      return text
    })
  /** The realm of a host in the section `domain_realm`; empty if it has none. */
  const realmOfHost = (host: string): string =>
    withKrb5((krb5) => {
      const realms: [Pointer] = [null]
      if (c.krb5_get_host_realm(krb5, host, realms) !== 0) return ""
      const text = c.decode(realms[0], "const char *") as string | null
      c.krb5_free_host_realm(krb5, realms[0])
      return text ?? ""
    })
  const emptyCache = (name: string): void =>
    withKrb5((krb5) => {
      const cache: [Pointer] = [null]
      if (c.krb5_cc_resolve(krb5, name, cache) === 0) c.krb5_cc_destroy(krb5, cache[0])
    })

  return { defaultRealm, realmOfHost, emptyCache }
}

/** Creates the functions of `Gss`. */
export const gssOver = (c: Binding): Gss => {
  const { taken, failureOf, operation, importName, textOf, exported } = operationsOver(c)
  const { defaultRealm, realmOfHost, emptyCache } = krb5Over(c)

  const initiateWith = (principal: string | undefined, store: Readonly<Record<string, string>>, service: string, isOld: boolean) =>
    operation(
      async (handles) => {
        const { own, other, credential, context } = handles
        if (principal !== undefined) importName(principal, own)
        importName(service, other)
        await callLater(c.gss_acquire_cred_from, own[0], 0, mechanisms, usages.initiate, storeOf(store), credential, null, null)
        const filled: Filled = {}
        const wanted = flags.sequence | flags.integrity
        await callLater(
          c.gss_init_sec_context,
          credential[0],
          context,
          other[0],
          kerberos5,
          wanted,
          0,
          null,
          null,
          null,
          filled,
          null,
          null,
        )
        const token = taken(() => undefined, filled)
        c.gss_release_name([0], own)
        call(c.gss_inquire_context, context[0], own, null, null, null, null, null, null)
        return { client: textOf(own), service, token, isOld, context: exported(handles) }
      },
      () => ({ service }),
    )

  /** With a keytab, the library would ask the KDC after half of a ticket's life, and a silent KDC would delay a login that needs none. */
  const noKeytab = { client_keytab: "MEMORY:none" }

  const initiate = async ({ source, service: given, renews }: Parameters<Gss["initiate"]>[0], key: string): ReturnType<Gss["initiate"]> => {
    const service = given.includes("@") ? given : `${given}@${realmOfHost(given.replace(/^.*\//, "")) || defaultRealm()}`
    if (source._tag === "Cache")
      return initiateWith(source.principal, { ...noKeytab, ...(source.cache !== undefined && { ccache: source.cache }) }, service, false)
    const ccache = `MEMORY:${key}`
    const principal = spellingIn(keysIn(source.keytab), inRealm(source.principal, defaultRealm() || undefined))
    const old = renews ? undefined : await initiateWith(principal, { ...noKeytab, ccache }, service, true)
    if (old?._tag === "Done") return old
    emptyCache(ccache)
    return initiateWith(principal, { client_keytab: `FILE:${source.keytab}`, ccache }, service, false)
  }

  /** The running call for each source and service. Others wait for it and share its failure, so that a silent KDC occupies only one thread. */
  const initiating = new Map<string, ReturnType<Gss["initiate"]>>()

  const signing =
    (sign: (context: Pointer, input: object, output: Filled) => void) =>
    ({ context, bytes }: Message): Result<Message> =>
      operation((handles) => {
        call(c.gss_import_sec_context, bufferOf(context), handles.context)
        return { bytes: taken((output) => sign(handles.context[0], bufferOf(bytes), output)), context: exported(handles) }
      })

  /** With `triesAllKeys`, the library ignores the name and the key version in the ticket, and reports the owner of the key that fits. */
  const acceptWith = ({ principal, keytab, replayCache, token }: Parameters<Gss["accept"]>[0], triesAllKeys: boolean) => {
    let hasKeys = false
    return operation(
      (handles) => {
        const { own, other, credential, context } = handles
        if (!triesAllKeys) importName(principal, own)
        const store = storeOf({ keytab: `FILE:${keytab}`, rcache: `file2:${replayCache}` })
        call(c.gss_acquire_cred_from, own[0], 0, mechanisms, usages.accept, store, credential, null, null)
        hasKeys = true
        const granted: [number] = [0]
        const reply = taken((output) =>
          call(c.gss_accept_sec_context, context, credential[0], bufferOf(token), null, other, null, output, granted, null, null),
        )
        // An anonymous ticket names nobody.
        if ((granted[0] & flags.anonymous) !== 0) throw new Failed(2 << 16, 0)
        if (triesAllKeys) {
          call(c.gss_inquire_context, context[0], null, own, null, null, null, null, null)
          // A keytab can also have the keys of other services.
          if (textOf(own) !== principal) throw new Failed(2 << 16, 0)
        }
        return { client: textOf(other), reply, context: exported(handles) }
      },
      (failed) => ({ ...ticketLabel(token), ...(hasKeys && failureOf(failed).text.includes(replayCache) && { cause: "replay cache" }) }),
    )
  }

  return {
    inspect: ({ keytab }) => operation(() => ({ realm: defaultRealm(), keys: keytab === undefined ? [] : keysIn(keytab) })),
    accept: async (request) => {
      const result = await acceptWith(request, false)
      // Keytabs for Active Directory often have the right key with a wrong version, which Java accepts.
      const mayHaveKey =
        result._tag === "Failed" && result.cause === "other" && result.service?.toLowerCase() === request.principal.toLowerCase()
      if (!mayHaveKey) return result
      const again = await acceptWith(request, true)
      return again._tag === "Failed" && again.cause === "other" ? result : again
    },
    initiate: async (request) => {
      const key = JSON.stringify([request.source, request.service])
      for (let earlier = initiating.get(key); earlier !== undefined; earlier = initiating.get(key)) {
        const result = await earlier
        if (result._tag === "Failed") return result
      }
      const own = initiate(request, key).finally(() => initiating.delete(key))
      initiating.set(key, own)
      return own
    },
    wrap: signing((context, input, output) => call(c.gss_wrap, context, 0, 0, input, null, output)),
    unwrap: signing((context, input, output) => call(c.gss_unwrap, context, input, output, null, null)),
  }
}

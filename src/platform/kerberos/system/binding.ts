/** The functions of MIT Kerberos in C (RFC 2744), which the optional package koffi makes callable. */
import { createRequire } from "node:module"

/** An address in the library's memory; null for none. */
export type Pointer = bigint | null

/** A `gss_buffer_desc` that the library fills. */
export type Filled = { length?: number | bigint; value?: Pointer }

/** A function of the library, which returns its status. `async` runs it in another thread, and takes a callback as its last argument. */
export type Native = ((...args: readonly unknown[]) => number) & { readonly async: (...args: readonly unknown[]) => void }

/** The part of koffi that is used. The package may be missing, and its types with it. */
type Koffi = {
  readonly config: (settings: object) => unknown
  readonly load: (file: string) => { readonly func: (prototype: string) => Native }
  readonly struct: (name: string, members: Readonly<Record<string, string>>) => unknown
  readonly view: (pointer: Pointer | undefined, length: number) => ArrayBuffer
  readonly decode: (pointer: Pointer, type: string, length?: number) => unknown
}

const status = "_Out_ uint32_t *minor"

/** The parameters of the functions in libgssapi_krb5. */
const gssFunctions = {
  gss_import_name: `${status}, Buffer *text, Oid *type, _Out_ void **name`,
  gss_display_name: `${status}, void *name, _Out_ Buffer *text, void *type`,
  gss_acquire_cred_from: `${status}, void *name, uint32_t seconds, Oids *mechanisms, int usage, Store *store, _Out_ void **credential, void *actual, void *left`,
  gss_accept_sec_context: `${status}, _Inout_ void **context, void *credential, Buffer *token, void *bindings, _Out_ void **client, void *mechanism, _Out_ Buffer *reply, _Out_ uint32_t *flags, void *left, void *delegated`,
  gss_init_sec_context: `${status}, void *credential, _Inout_ void **context, void *service, Oid *mechanism, uint32_t flags, uint32_t seconds, void *bindings, void *input, void *actual, _Out_ Buffer *token, void *granted, void *left`,
  gss_inquire_context: `${status}, void *context, _Out_ void **client, _Out_ void **service, void *left, void *mechanism, void *flags, void *isLocal, void *isOpen`,
  gss_wrap: `${status}, void *context, int encrypts, uint32_t quality, Buffer *input, void *isEncrypted, _Out_ Buffer *output`,
  gss_unwrap: `${status}, void *context, Buffer *input, _Out_ Buffer *output, void *isEncrypted, void *quality`,
  gss_export_sec_context: `${status}, _Inout_ void **context, _Out_ Buffer *exported`,
  gss_import_sec_context: `${status}, Buffer *exported, _Out_ void **context`,
  gss_display_status: `${status}, uint32_t code, int kind, void *mechanism, _Inout_ uint32_t *position, _Out_ Buffer *text`,
  gss_delete_sec_context: `${status}, _Inout_ void **context, void *token`,
  gss_release_buffer: `${status}, Buffer *buffer`,
  gss_release_cred: `${status}, _Inout_ void **credential`,
  gss_release_name: `${status}, _Inout_ void **name`,
} as const

/** The same for libkrb5. The GSS-API has no functions for realms, and none that empties a ticket cache. */
const krb5Functions = {
  krb5_init_context: "_Out_ void **context",
  krb5_free_context: "void *context",
  krb5_get_default_realm: "void *context, _Out_ void **realm",
  krb5_free_default_realm: "void *context, void *realm",
  krb5_get_host_realm: "void *context, const char *host, _Out_ void **realms",
  krb5_free_host_realm: "void *context, void *realms",
  krb5_cc_resolve: "void *context, const char *name, _Out_ void **cache",
  krb5_cc_destroy: "void *context, void *cache",
} as const

export type Binding = Pick<Koffi, "view" | "decode"> & Readonly<Record<keyof typeof gssFunctions | keyof typeof krb5Functions, Native>>

const firstLine = (error: unknown): string => (error as Error).message.replace(/\n.*/s, "")

/** Loads koffi and the libraries. Returns one line with the remedy if a part is missing. */
export const loadBinding = (): Binding | string => {
  let koffi: Koffi
  try {
    koffi = createRequire(import.meta.url)("koffi") as Koffi
  } catch (error) {
    return `Kerberos needs the optional package koffi (${firstLine(error)}); install zoocheck again with npm install --include=optional`
  }
  // The name service runs on this stack, too.
  koffi.config({ async_stack_size: 2 ** 20 })
  let libraries: readonly ReturnType<Koffi["load"]>[]
  try {
    libraries = ["libgssapi_krb5.so.2", "libkrb5.so.3"].map((file) => koffi.load(file))
  } catch (error) {
    return `Kerberos needs the libraries of MIT Kerberos (${firstLine(error)}); install libgssapi-krb5-2 on Debian, or krb5-libs on Red Hat`
  }
  koffi.struct("Buffer", { length: "size_t", value: "void *" })
  koffi.struct("Oid", { length: "uint32_t", elements: "void *" })
  koffi.struct("Oids", { count: "size_t", elements: "Oid *" })
  koffi.struct("StoreEntry", { key: "const char *", value: "const char *" })
  koffi.struct("Store", { count: "uint32_t", elements: "StoreEntry *" })
  const functions = [gssFunctions, krb5Functions].flatMap((table, index) =>
    Object.entries(table).map(([name, parameters]) => [name, libraries[index]?.func(`uint32_t ${name}(${parameters})`)]),
  )
  return { view: koffi.view, decode: koffi.decode, ...Object.fromEntries(functions) } as Binding
}

/**
 * Interprets revocation lists (RFC 5280) and answers of the status protocol (RFC 6960). PKI.js decodes them, and Node.js checks their signatures,
 * because it knows more kinds of keys. Only servers that check revocations load this module.
 */
import { constants, createHash, type KeyObject, verify, X509Certificate } from "node:crypto"
import * as Asn1 from "asn1js"
import * as Pki from "pkijs"
import { type Element, elementsIn, tag } from "../../platform/der.ts"

/** The clock of an authority can differ from that of this server by 15 minutes, as in Java. */
const clockToleranceMs = 900_000

/** The period in which a list or an answer is valid, in ms since 1970. Includes the tolerance for clocks. */
export type Validity = { readonly fromMs: number; readonly untilMs: number }

const validityOf = (from: Date, until: Date): Validity => ({
  fromMs: from.getTime() - clockToleranceMs,
  untilMs: until.getTime() + clockToleranceMs,
})

/** True if the time is in the period. */
export const isValid = ({ fromMs, untilMs }: Validity, nowMs: number): boolean => fromMs <= nowMs && nowMs <= untilMs

// Signatures.

/** The hash functions by object identifier. */
const hashes: Readonly<Record<string, string>> = {
  [Pki.id_sha1]: "sha1",
  [Pki.id_sha256]: "sha256",
  [Pki.id_sha384]: "sha384",
  [Pki.id_sha512]: "sha512",
}

const pss = "1.2.840.113549.1.1.10"

/** The hash functions of signature algorithms, by object identifier. Null for algorithms that include it. */
const signatures: Readonly<Record<string, string | null>> = {
  "1.2.840.113549.1.1.5": "sha1",
  "1.2.840.113549.1.1.11": "sha256",
  "1.2.840.113549.1.1.12": "sha384",
  "1.2.840.113549.1.1.13": "sha512",
  "1.2.840.10045.4.1": "sha1",
  "1.2.840.10045.4.3.2": "sha256",
  "1.2.840.10045.4.3.3": "sha384",
  "1.2.840.10045.4.3.4": "sha512",
  "1.3.101.112": null,
  "1.3.101.113": null,
}

const isSigned = (signed: Uint8Array, algorithm: Pki.AlgorithmIdentifier, signature: Asn1.BitString, key: KeyObject): boolean => {
  const isPss = algorithm.algorithmId === pss
  const hash = isPss
    ? hashes[new Pki.RSASSAPSSParams({ schema: algorithm.algorithmParams }).hashAlgorithm.algorithmId]
    : signatures[algorithm.algorithmId]
  const padding = isPss ? { padding: constants.RSA_PKCS1_PSS_PADDING, saltLength: constants.RSA_PSS_SALTLEN_AUTO } : {}
  return hash !== undefined && verify(hash, signed, { key, ...padding }, signature.valueBlock.valueHexView)
}

/** The result of `read`; undefined if it throws, as PKI.js does for malformed data, and Node.js for an algorithm that does not fit the key. */
const unlessMalformed = <A>(read: () => A | undefined): A | undefined => {
  try {
    return read()
  } catch {
    return undefined
  }
}

// The fields of certificates.

const decoded = ({ raw }: X509Certificate): Pki.Certificate => Pki.Certificate.fromBER(Uint8Array.from(raw))

/** The value of an extension. `parsedValue` of PKI.js would replace a malformed one by an empty one. */
const extension = (all: readonly Pki.Extension[] | undefined, name: string): Asn1.AsnType | undefined => {
  const found = all?.find(({ extnID }) => extnID === name)
  if (found === undefined) return undefined
  const read = Asn1.fromBER(found.extnValue.valueBlock.valueHexView)
  Pki.AsnError.assert(read, `the extension ${name}`)
  return read.result
}

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString("hex")

/** A text that is the same for equal distinguished names. Their string types, blanks and case can differ. (RFC 5280, 7.1.) */
const directoryName = ({ typesAndValues }: Pki.RelativeDistinguishedNames): string =>
  JSON.stringify(
    typesAndValues.map(({ type, value }) => [
      type,
      value instanceof Asn1.BaseStringBlock
        ? value.getValue().trim().replaceAll(/ +/g, " ").toLowerCase()
        : hex((value as Asn1.AsnType).valueBeforeDecodeView),
    ]),
  )

const nameTypes = { directory: 4, uri: 6 }

/** The names of a distribution point as texts. Addresses stay as they are. Names relative to the issuer are not supported, and match nothing. */
const namesOf = (name: Pki.DistributionPointName): readonly string[] =>
  (Array.isArray(name) ? name : []).map((one) => {
    if (one.type === nameTypes.uri) return one.value as string
    return one.type === nameTypes.directory ? directoryName(one.value as Pki.RelativeDistinguishedNames) : one.toString()
  })

/** A set of reasons for revocations, with one bit for each. */
export const allReasons = 0x7f80

/** Reads the content of the bit string `ReasonFlags`, whose first byte is the number of unused bits. */
const reasonsIn = (content: Uint8Array | undefined): number =>
  content === undefined ? allReasons : (((content[1] ?? 0) << 8) | (content[2] ?? 0)) & allReasons

/** A place where the authority publishes a list for a certificate, with the reasons that this list covers. */
export type Point = { readonly names: readonly string[]; readonly reasons: number }

/** The fields of a certificate that decide which lists apply to it. */
export type Subject = {
  readonly serial: string
  readonly isAuthority: boolean
  readonly points: readonly Point[]
  /** The names of the issuer. They stand for a distribution point that every certificate has. (RFC 5280, end of 6.3.3.) */
  readonly issuerNames: readonly string[]
}

/** Reads a point. Returns undefined if another authority signs its list, because indirect lists are not supported. */
const pointOf = (schema: Asn1.AsnType): Point | undefined =>
  unlessMalformed(() => {
    const { distributionPoint, reasons, cRLIssuer } = new Pki.DistributionPoint({ schema })
    if (distributionPoint === undefined || cRLIssuer !== undefined) return undefined
    return { names: namesOf(distributionPoint), reasons: reasonsIn(reasons?.valueBlock.valueHexView) }
  })

/** Reads the fields of a certificate. */
export const subjectOf = (certificate: X509Certificate): Subject => {
  const { serialNumber, issuer, extensions } = decoded(certificate)
  const [constraints, points, otherNames] = [Pki.id_BasicConstraints, Pki.id_CRLDistributionPoints, Pki.id_IssuerAltName].map((name) =>
    extension(extensions, name),
  )
  return {
    serial: hex(serialNumber.valueBlock.valueHexView),
    isAuthority: constraints !== undefined && new Pki.BasicConstraints({ schema: constraints }).cA,
    points: (points instanceof Asn1.Sequence ? points.valueBlock.value : []).flatMap((point) => pointOf(point) ?? []),
    issuerNames: [directoryName(issuer), ...(otherNames === undefined ? [] : namesOf(new Pki.AltName({ schema: otherNames }).altNames))],
  }
}

// Revocation lists.

/** The certificates and reasons that a list covers. An authority can divide its list into parts. (RFC 5280, 5.2.5.) */
type Scope = {
  /** The names of the distribution point; undefined if the list is for all points. */
  readonly names: readonly string[] | undefined
  readonly hasUsers: boolean
  readonly hasAuthorities: boolean
  readonly reasons: number
}

/** The number of the field `onlySomeReasons`. */
const reasonsField = 3

const scopeOf = (point: Asn1.AsnType | undefined): Scope => {
  if (point === undefined) return { names: undefined, hasUsers: true, hasAuthorities: true, reasons: allReasons }
  const read = new Pki.IssuingDistributionPoint({ schema: point })
  // The serial numbers in an indirect list can belong to other authorities.
  const isUsable = !read.indirectCRL && !read.onlyContainsAttributeCerts
  // PKI.js takes the number of unused bits for the reasons.
  const reasons = (point as Asn1.Sequence).valueBlock.value.find(({ idBlock }) => idBlock.tagNumber === reasonsField)
  return {
    names: read.distributionPoint === undefined ? undefined : namesOf(read.distributionPoint),
    hasUsers: isUsable && !read.onlyContainsCACerts,
    hasAuthorities: isUsable && !read.onlyContainsUserCerts,
    reasons: reasonsIn((reasons as Asn1.Primitive | undefined)?.valueBlock.valueHexView),
  }
}

export type RevocationList = Validity &
  Scope & {
    /** True if the list has only the changes since an earlier one. */
    readonly isDelta: boolean
    /** True if the certificate with this serial number is revoked. */
    readonly revokes: (serial: string) => boolean
  }

const deltaIndicator = Pki.id_BaseCRLNumber

/** The extensions of lists that are understood. A list with any other critical extension must not be used. */
const knownExtensions = [
  Pki.id_IssuingDistributionPoint,
  Pki.id_AuthorityKeyIdentifier,
  Pki.id_IssuerAltName,
  Pki.id_CRLNumber,
  deltaIndicator,
]

/** The reason with which a delta list ends the suspension of a certificate. */
const removeFromList = 8

/** True unless the certificate has a key usage without `cRLSign`. */
const signsLists = ({ extensions }: Pki.Certificate): boolean => {
  const usage = extension(extensions, Pki.id_KeyUsage) as Asn1.BitString | undefined
  return usage === undefined || ((usage.valueBlock.valueHexView[0] ?? 0) & 0x02) !== 0
}

/**
 * Decodes a list without its entries, which are decoded when they are needed. For a list with 50,000 entries, PKI.js would stop the server for
 * seconds, and take 500 MB.
 */
const decodeList = (bytes: Uint8Array) => {
  const partsOf = (whole: Element | undefined): readonly Element[] => {
    const parts = whole === undefined ? undefined : elementsIn(bytes, whole.begin, whole.end)
    if (parts === undefined) throw new Error("the list is malformed")
    return parts
  }
  const decode = ({ from, end }: Element): Asn1.AsnType => Asn1.fromBER(bytes.subarray(from, end)).result
  const [signed, ...signature] = partsOf(elementsIn(bytes)?.[0])
  const fields = partsOf(signed)
  // The first two sequences are the algorithm and the issuer.
  const [, , entries] = fields.filter((field) => field.tag === tag.sequence)
  const head = new Asn1.Sequence({ value: fields.filter((field) => field !== entries).map(decode) })
  return {
    list: new Pki.CertificateRevocationList({ schema: new Asn1.Sequence({ value: [head, ...signature.map(decode)] }) }),
    signed: bytes.subarray(signed?.from, signed?.end),
    entryFinder: () => {
      const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
      const bySerial = new Map<string, Element>()
      for (const entry of entries === undefined ? [] : partsOf(entries)) {
        const [serial] = partsOf(entry)
        bySerial.set(text.toString("hex", serial?.begin ?? 0, serial?.end ?? 0), entry)
      }
      return (serial: string): Pki.RevokedCertificate | undefined => {
        const entry = bySerial.get(serial)
        return entry === undefined ? undefined : new Pki.RevokedCertificate({ schema: decode(entry) })
      }
    },
  }
}

/** Reads a list, in DER or PEM. Returns undefined if it is not one of this issuer, or must not be used. */
export const readList = (given: Uint8Array, issuer: X509Certificate): RevocationList | undefined =>
  unlessMalformed(() => {
    const [, base64] =
      given[0] === tag.sequence ? [] : (/-----BEGIN X509 CRL-----([^-]+)-----END/.exec(Buffer.from(given).toString("latin1")) ?? [])
    const { list, signed, entryFinder } = decodeList(base64 === undefined ? given : Buffer.from(base64, "base64"))
    const authority = decoded(issuer)
    const extensions = list.crlExtensions?.extensions ?? []
    if (directoryName(list.issuer) !== directoryName(authority.subject) || !signsLists(authority)) return undefined
    if (!isSigned(signed, list.signatureAlgorithm, list.signatureValue, issuer.publicKey)) return undefined
    if (list.nextUpdate === undefined || extensions.some(({ critical, extnID }) => critical && !knownExtensions.includes(extnID)))
      return undefined
    const entryOf = entryFinder()
    const isDelta = extension(extensions, deltaIndicator) !== undefined
    return {
      ...validityOf(list.thisUpdate.value, list.nextUpdate.value),
      ...scopeOf(extension(extensions, Pki.id_IssuingDistributionPoint)),
      isDelta,
      revokes: (serial) => {
        const entry = entryOf(serial)
        if (entry === undefined || !isDelta) return entry !== undefined
        const reason = extension(entry.crlEntryExtensions?.extensions, Pki.id_CRLReason) as Asn1.Enumerated | undefined
        return reason?.valueBlock.valueDec !== removeFromList
      },
    }
  })

/**
 * The statement of a list about a certificate: "revoked", or the reasons for which it is not revoked. These are none if the list is not for this
 * certificate. `source` is the point from which the list was loaded. (RFC 5280, 6.3.3.)
 */
export const statementOf = (list: RevocationList, subject: Subject, source?: Point): "revoked" | number => {
  if (!(subject.isAuthority ? list.hasAuthorities : list.hasUsers)) return 0
  const ofIssuer = { names: subject.issuerNames, reasons: allReasons }
  const points =
    list.names === undefined
      ? [source ?? ofIssuer]
      : [...subject.points, ofIssuer].filter(({ names }) => names.some((name) => list.names?.includes(name)))
  if (points.length === 0) return 0
  if (list.revokes(subject.serial)) return "revoked"
  return list.isDelta ? 0 : list.reasons & points.reduce((all, { reasons }) => all | reasons, 0)
}

// The status protocol.

/** Identifies a certificate by hashes of its issuer's name and key, and by its number. All responders know SHA-1 for this. */
const idOf = (certificate: X509Certificate, issuer: X509Certificate): Pki.CertID => {
  const hashed = (bytes: Uint8Array): Asn1.OctetString => new Asn1.OctetString({ valueHex: createHash("sha1").update(bytes).digest() })
  const { issuer: name, serialNumber } = decoded(certificate)
  return new Pki.CertID({
    hashAlgorithm: new Pki.AlgorithmIdentifier({ algorithmId: Pki.id_sha1, algorithmParams: new Asn1.Null() }),
    issuerNameHash: hashed(new Uint8Array(name.valueBeforeDecode)),
    issuerKeyHash: hashed(decoded(issuer).subjectPublicKeyInfo.subjectPublicKey.valueBlock.valueHexView),
    serialNumber,
  })
}

/** A request for the status of a certificate. */
export const statusRequest = (certificate: X509Certificate, issuer: X509Certificate): Uint8Array<ArrayBuffer> => {
  const tbsRequest = new Pki.TBSRequest({ requestList: [new Pki.Request({ reqCert: idOf(certificate, issuer) })] })
  return new Uint8Array(new Pki.OCSPRequest({ tbsRequest }).toSchema(true).toBER())
}

export type Status = Validity & { readonly isRevoked: boolean }

const signsAnswers = "1.3.6.1.5.5.7.3.9"

/** The keys that may sign answers about certificates of this issuer: its own, and those of responders with a certificate from it. */
const answerKeys = (certificates: readonly Pki.Certificate[], issuer: X509Certificate, nowMs: number): readonly KeyObject[] => {
  const isDelegated = (one: X509Certificate): boolean =>
    one.checkIssued(issuer) &&
    one.verify(issuer.publicKey) &&
    one.keyUsage?.includes(signsAnswers) &&
    isValid(validityOf(new Date(one.validFrom), new Date(one.validTo)), nowMs)
  const delegated = certificates.map((one) => new X509Certificate(Buffer.from(one.toSchema().toBER()))).filter(isDelegated)
  return [issuer, ...delegated].map(({ publicKey }) => publicKey)
}

/** The tags of the states in an answer. The third state is "unknown". */
const states = { good: 0, revoked: 1 }

const hasCritical = (extensions: readonly Pki.Extension[] = []): boolean => extensions.some(({ critical }) => critical)

/** Reads an answer. Returns undefined if it is not about this certificate, not signed for its issuer, or not valid now. */
export const readStatus = (bytes: Uint8Array, certificate: X509Certificate, issuer: X509Certificate, nowMs: number): Status | undefined =>
  unlessMalformed(() => {
    const { responseStatus, responseBytes } = Pki.OCSPResponse.fromBER(Uint8Array.from(bytes))
    if (responseStatus.valueBlock.valueDec !== 0 || responseBytes?.responseType !== Pki.id_PKIX_OCSP_Basic) return undefined
    const answer = Pki.BasicOCSPResponse.fromBER(Uint8Array.from(responseBytes.response.valueBlock.valueHexView))
    const { tbsView, responses, responseExtensions } = answer.tbsResponseData
    const isBy = (key: KeyObject) => unlessMalformed(() => isSigned(tbsView, answer.signatureAlgorithm, answer.signature, key)) === true
    if (!answerKeys(answer.certs ?? [], issuer, nowMs).some(isBy) || hasCritical(responseExtensions)) return undefined
    const id = idOf(certificate, issuer)
    const found = responses.flatMap(({ certID, certStatus, thisUpdate, nextUpdate, singleExtensions }) => {
      // Without a second time, newer information is available at any time.
      const validity = validityOf(thisUpdate, nextUpdate ?? thisUpdate)
      const state = (certStatus as Asn1.AsnType).idBlock.tagNumber
      const counts = certID.isEqual(id) && isValid(validity, nowMs) && !hasCritical(singleExtensions)
      return counts && (state === states.good || state === states.revoked) ? [{ ...validity, isRevoked: state === states.revoked }] : []
    })
    return found.find(({ isRevoked }) => isRevoked) ?? found[0]
  })

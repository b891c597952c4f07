/** Address ranges in access control lists: ids of the scheme ip. (Apache: IPAuthenticationProvider.) */

/** Parses an IPv4 address. Returns undefined for any other text. */
const bytesOfV4 = (text: string): readonly number[] | undefined => {
  const parts = text.split(".")
  return parts.length === 4 && parts.every((part) => /^\d{1,9}$/.test(part) && Number(part) < 256) ? parts.map(Number) : undefined
}

const groupCount = 8

/** Parses an IPv6 address without an embedded IPv4 address. Returns undefined for any other text. */
const bytesOfV6 = (text: string): readonly number[] | undefined => {
  const sides = text.split("::").map((side) => (side === "" ? [] : side.split(":")))
  const [before = [], after = []] = sides
  const missing = groupCount - before.length - after.length
  if (sides.length > 2 || (sides.length === 2 ? missing < 1 : missing !== 0)) return undefined
  const groups = [...before, ...Array.from({ length: missing }, () => "0"), ...after]
  if (!groups.every((group) => /^[\da-f]{1,4}$/i.test(group))) return undefined
  return groups.flatMap((group) => [Number.parseInt(group, 16) >> 8, Number.parseInt(group, 16) & 0xff])
}

const bytesOf = (text: string): readonly number[] | undefined => (text.includes(":") ? bytesOfV6(text) : bytesOfV4(text))

type Range = { readonly bytes: readonly number[]; readonly bits: number }

/** Parses an address, or an address and the number of bits to compare. Returns undefined for an invalid id. */
const rangeOf = (id: string): Range | undefined => {
  const slash = id.indexOf("/")
  const bytes = bytesOf(slash === -1 ? id : id.slice(0, slash))
  if (bytes === undefined) return undefined
  const all = bytes.length * 8
  const length = slash === -1 ? `${all}` : id.slice(slash + 1)
  const bits = /^\d{1,9}$/.test(length) ? Number(length) : all + 1
  return bits > all ? undefined : { bytes, bits }
}

/** True if the id is valid in an access control list. */
export const isRange = (id: string): boolean => rangeOf(id) !== undefined

/** True if the address of a client belongs to the range. An IPv4 address never belongs to a range of IPv6 addresses, and the reverse. */
export const isInRange = (address: string, id: string): boolean => {
  const [client, range] = [bytesOf(address), rangeOf(id)]
  if (client === undefined || range === undefined || client.length !== range.bytes.length) return false
  return client.every((byte, index) => {
    const bits = Math.min(Math.max(range.bits - 8 * index, 0), 8)
    return byte >> (8 - bits) === (range.bytes[index] as number) >> (8 - bits)
  })
}

import { describe, expect, it } from "vitest"
import {
  type AccessSettings,
  hasPermission,
  type Identity,
  maskedAcl,
  permission,
  requestedAcl,
} from "../../../src/request/prepare/access.ts"
import { type Acl, openAcl } from "../../../src/store/tree/acl.ts"
import { parsedAcl } from "../../../src/store/tree/acl-cache.ts"
import { entry } from "./leader.ts"
import { settings } from "./requests.ts"

const known: AccessSettings = { ...settings, schemes: ["ip", "digest", "sasl", "x509"], anySaslUser: "everyone", x509SuperUser: "CN=root" }

const mayRead = (acl: readonly Acl[], identity: Identity, other: AccessSettings = known): boolean =>
  hasPermission(parsedAcl(acl), permission.read, [{ scheme: "ip", id: "10.1.2.3" }, identity], other)

describe("an entry of an access control list", () => {
  it.each([
    ["world", "anyone", "digest", "bob:x", true],
    ["digest", "bob:x", "digest", "bob:x", true],
    ["digest", "bob:x", "digest", "bob:y", false],
    ["digest", "bob:x", "sasl", "bob:x", false],
    ["ip", "10.1.2.3", "digest", "bob:x", true],
    ["ip", "10.1.2.4", "digest", "bob:x", false],
    ["ip", "10.1.0.0/16", "digest", "bob:x", true],
    ["ip", "10.2.0.0/16", "digest", "bob:x", false],
    ["ip", "192.0.0.0/0", "digest", "bob:x", true],
    ["sasl", "bob", "sasl", "bob", true],
    ["sasl", "bob", "sasl", "super", true],
    ["sasl", "everyone", "sasl", "alice", true],
    ["x509", "CN=bob", "x509", "CN=root", true],
    ["x509", "CN=bob", "x509", "CN=alice", false],
    ["digest", "bob:x", "super", "", true],
  ])("with %s %s applies to a client with %s %s: %s", (scheme, id, whose, who, isMeant) => {
    expect(mayRead([entry(1, scheme, id)], { scheme: whose, id: who })).toBe(isMeant)
  })

  it("applies only to its own permissions", () => {
    expect(mayRead([entry(30, "world", "anyone"), entry(2, "digest", "bob:x")], { scheme: "digest", id: "bob:x" })).toBe(false)
  })

  it("with an unknown scheme applies to no client", () => {
    expect(mayRead([entry(1, "digest", "bob:x")], { scheme: "digest", id: "bob:x" }, { ...known, schemes: ["ip"] })).toBe(false)
  })

  it("applies to every client with skipACL", () => {
    expect(mayRead([entry(1, "digest", "bob:x")], { scheme: "digest", id: "eve:y" }, { ...known, skipAcl: true })).toBe(true)
  })
})

const connection = [
  { scheme: "ip", id: "10.1.2.3" },
  { scheme: "digest", id: "bob:x" },
  { scheme: "sasl", id: "bob" },
  { scheme: "super", id: "" },
]

const given = (acl: readonly Acl[] | null, identities: readonly Identity[] = connection): readonly Acl[] | null | undefined =>
  requestedAcl(acl, identities, known)?.list

describe("an entry for IPv6 addresses", () => {
  it.each([
    ["::1", "0:0:0:0:0:0:0:1", true],
    ["2001:DB8::", "2001:db8:0:0:0:0:0:0", true],
    ["2001:db8::/33", "2001:db8:7fff:0:0:0:0:1", true],
    ["2001:db8::/33", "2001:db8:8000:0:0:0:0:1", false],
    ["::/0", "2001:db8:0:0:0:0:0:1", true],
    ["::/0", "10.1.2.3", false],
    ["0.0.0.0/0", "0:0:0:0:0:0:0:1", false],
    ["fe80::/10", "fe80:0:0:0:0:0:0:1%eth0", false],
  ])("%s and the client %s", (id, address, expected) => {
    expect(hasPermission(parsedAcl([entry(1, "ip", id)]), permission.read, [{ scheme: "ip", id: address }], known)).toBe(expected)
  })
})

describe("the access control list of a new node", () => {
  it("is the requested one without duplicates", () => {
    expect(given(openAcl)).toEqual(openAcl)
    const list = [entry(1, "ip", "10.0.0.0/8"), entry(31, "digest", "a:b"), entry(1, "ip", "10.0.0.0/8"), entry(0, "world", "anyone")]
    expect(given(list)).toEqual([list[0], list[1], list[3]])
  })

  it("has the client's authenticated identities in place of the scheme auth, without its IP address", () => {
    expect(given([entry(3, "auth", "")])).toEqual([entry(3, "digest", "bob:x"), entry(3, "sasl", "bob")])
    expect(given([entry(3, "auth", "")], connection.slice(0, 1))).toBeUndefined()
  })

  it.each([
    ["world", "bob"],
    ["nope", "x"],
    ["super", ""],
    ["ip", "10.0.0"],
    ["ip", "10.0.0.256"],
    ["ip", "10.0.0.0/33"],
    ["ip", "10.0.0.0/8/8"],
    ["ip", "1:2:3:4:5:6:7"],
    ["ip", "1:2:3:4:5:6:7:8:9"],
    ["ip", "1::2::3"],
    ["ip", "1:2:3:4::5:6:7:8"],
    ["ip", "::12345"],
    ["ip", "::g"],
    ["ip", "::1/129"],
    ["ip", "::ffff:10.0.0.1"],
    ["digest", "bob"],
    ["digest", "bob:"],
    ["digest", "a:b:c"],
    ["sasl", "bob@a@b"],
    ["x509", "bob"],
  ])("cannot have an entry of %s %s", (scheme, id) => {
    expect(given([...openAcl, entry(1, scheme, id)])).toBeUndefined()
  })

  it.each([
    ["ip", "::1"],
    ["ip", "2001:db8::/32"],
    ["sasl", "bob/host@REALM"],
    ["x509", 'CN=Bob B\\, Jr,O="Some, Org",C=DE'],
  ])("can have an entry of %s %s", (scheme, id) => {
    expect(given([entry(1, scheme, id)])).toEqual([entry(1, scheme, id)])
  })

  it("hides password hashes from clients that may not change it", () => {
    expect(maskedAcl([entry(1, "digest", "bob:hash="), entry(1, "ip", "::1")])).toEqual([
      entry(1, "digest", "bob:x"),
      entry(1, "ip", "::1"),
    ])
  })
})

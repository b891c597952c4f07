/**
 * Session passwords. They are computed from the session id, so that every server can check them.
 * (Apache: ZooKeeperServer.generatePasswd, checkPasswd; java.util.Random.)
 */

const secret = 0xb341_5c00n
const multiplier = 0x5_deec_e66dn
const bytesInPassword = 16

/** The first 16 bytes of a java.util.Random with the seed `sessionId ^ 0xB3415C00`. */
export const passwordOf = (sessionId: bigint): Uint8Array => {
  const password = new Uint8Array(bytesInPassword)
  const view = new DataView(password.buffer)
  let state = BigInt.asUintN(48, sessionId ^ secret ^ multiplier)
  for (let at = 0; at < bytesInPassword; at += 4) {
    state = BigInt.asUintN(48, state * multiplier + 0xbn)
    view.setUint32(at, Number(state >> 16n), true)
  }
  return password
}

/**
 * True if this is the session's password. Always false for id 0, which clients send to request a
 * new session.
 */
export const isPassword = (sessionId: bigint, passwd: Uint8Array): boolean =>
  sessionId !== 0n &&
  passwd.length === bytesInPassword &&
  passwordOf(sessionId).every((byte, index) => byte === passwd[index])

/** Errors of the client: one class for each common error code of ZooKeeper, and `SystemError` for all others. (Apache: KeeperException.) */
import { errorCode } from "../request/error-code.ts"

/** The arguments of an error's constructor. */
export type ErrorDetails = {
  /** The name of the operation, such as getData. */
  readonly operation: string
  /** The path without the chroot; undefined for an operation without a path. For a transaction, the path of the part that failed or of the first part. */
  readonly path: string | undefined
  /** An explanation that replaces the default text of the error code. */
  readonly detail?: string | undefined
  /** True if the server may have done the operation. */
  readonly mayBeDone?: boolean
}
/** The earlier name of `ErrorDetails`. */
export type Circumstances = ErrorDetails

/** The properties of all errors of the client. */
export type CodedError<Tag extends string> = Error & {
  readonly _tag: Tag
  /** ZooKeeper's error code. */
  readonly code: number
  readonly operation: string
  readonly path: string | undefined
  /** True if a change was sent, but the connection was lost or the session ended before the reply: the server may have made the change. */
  readonly mayBeDone: boolean
}
/** The earlier name of `CodedError`. */
export type Told<Tag extends string> = CodedError<Tag>

const errorOf = <Tag extends string>(tag: Tag, code: number, meaning: string): new (details: ErrorDetails) => CodedError<Tag> => {
  const Coded = class extends Error {
    /** Recognizes errors of another copy of this module: a program may load it both by `import` and by `require`. */
    static override [Symbol.hasInstance](value: unknown): boolean {
      // For subclasses that an application defines, `instanceof` works as usual.
      if (this !== Coded && Object.getPrototypeOf(this) !== Coded) return Function.prototype[Symbol.hasInstance].call(this, value)
      return typeof value === "object" && value !== null && "_tag" in value && value._tag === tag && "mayBeDone" in value
    }
    readonly _tag: Tag = tag
    override readonly name: string = tag
    readonly code: number = code
    readonly operation: string
    readonly path: string | undefined
    readonly mayBeDone: boolean
    constructor({ operation, path, detail, mayBeDone = false }: ErrorDetails) {
      const isNamed = path === undefined || detail?.includes(JSON.stringify(path)) === true
      super(`${isNamed ? operation : `${operation} ${path}`}: ${detail ?? meaning} (${tag}, ${code})`)
      this.operation = operation
      this.path = path
      this.mayBeDone = mayBeDone
    }
  }
  return Coded
}

/** The node does not exist. For `create`: its parent does not exist. */
export class NoNode extends errorOf("NoNode", errorCode.noNode, "the node does not exist") {}
/** The node exists already. */
export class NodeExists extends errorOf("NodeExists", errorCode.nodeExists, "the node exists already") {}
/** The node has children, and cannot be deleted. */
export class NotEmpty extends errorOf("NotEmpty", errorCode.notEmpty, "the node has children") {}
/** The node's version differs from the expected one. */
export class BadVersion extends errorOf("BadVersion", errorCode.badVersion, "the node's version differs from the expected one") {}
/** The parent is ephemeral, and ephemeral nodes cannot have children. */
export class NoChildrenForEphemerals extends errorOf(
  "NoChildrenForEphemerals",
  errorCode.noChildrenForEphemerals,
  "ephemeral nodes cannot have children",
) {}
/** The access control list does not permit the operation to this client. */
export class NoAuth extends errorOf("NoAuth", errorCode.noAuth, "this client has no permission") {}
/** The access control list is empty, or has a scheme or an id that the server does not know. */
export class InvalidACL extends errorOf("InvalidACL", errorCode.invalidACL, "the access control list is not valid") {}
/** The server refused the authentication. This ends the session. */
export class AuthFailed extends errorOf("AuthFailed", errorCode.authFailed, "the authentication was refused") {}
/** The connection was lost before the reply, or there was no connection for the whole session timeout. */
export class ConnectionLoss extends errorOf("ConnectionLoss", errorCode.connectionLoss, "the connection was lost") {
  /** True if the request was sent. A change may have been made then: see `mayBeDone`. */
  readonly sent: boolean
  constructor(details: ErrorDetails & { readonly sent: boolean }) {
    super(details)
    this.sent = details.sent
  }
}
/**
 * The session has expired. Its ephemeral nodes are gone. With the option `renewSession`, the client keeps its watches and begins a new
 * session. Otherwise the watches have ended too: call `connect` again to get a new client.
 */
export class SessionExpired extends errorOf("SessionExpired", errorCode.sessionExpired, "the session has expired") {}
/** This client was closed. */
export class SessionClosed extends errorOf("SessionClosed", errorCode.sessionExpired, "this client was closed") {}
/** The session has moved to another server. */
export class SessionMoved extends errorOf("SessionMoved", errorCode.sessionMoved, "the session has moved to another server") {}
/** An argument is invalid. Reported by the client before it sends a request, or by the server. */
export class BadArguments extends errorOf("BadArguments", errorCode.badArguments, "the server refused the arguments") {}
/** The server has no quorum and is in read-only mode, which refuses changes. */
export class NotReadOnly extends errorOf("NotReadOnly", errorCode.notReadOnly, "the server is in read-only mode") {}
/** Local sessions cannot have ephemeral nodes. */
export class EphemeralOnLocalSession extends errorOf(
  "EphemeralOnLocalSession",
  errorCode.ephemeralOnLocalSession,
  "local sessions cannot have ephemeral nodes",
) {}
/** There is no watch of this kind at the path, or the watch was removed. */
export class NoWatcher extends errorOf("NoWatcher", errorCode.noWatcher, "there is no such watch") {}
/** The change would exceed a quota. */
export class QuotaExceeded extends errorOf("QuotaExceeded", errorCode.quotaExceeded, "the change would exceed a quota") {}
/** The server is overloaded and refused the request. */
export class ThrottledOp extends errorOf("ThrottledOp", errorCode.throttledOp, "the server is overloaded") {}
/** The server does not support the operation, or its configuration disables it. */
export class Unimplemented extends errorOf("Unimplemented", errorCode.unimplemented, "the server does not support this operation") {}
/** The server could not read the request, the request exceeds a limit, or the client could not read the reply. */
export class MarshallingError extends errorOf(
  "MarshallingError",
  errorCode.marshallingError,
  "the server cannot read the request, or the request exceeds a limit",
) {}
/** The servers do not allow reconfiguration (`reconfigEnabled`). */
export class ReconfigDisabled extends errorOf("ReconfigDisabled", errorCode.reconfigDisabled, "reconfiguration is disabled") {}
/** Another reconfiguration is in progress. */
export class ReconfigInProgress extends errorOf(
  "ReconfigInProgress",
  errorCode.reconfigInProgress,
  "another reconfiguration is in progress",
) {}
/** No quorum of the new configuration is synchronized with the leader. */
export class NewConfigNoQuorum extends errorOf(
  "NewConfigNoQuorum",
  errorCode.newConfigNoQuorum,
  "no quorum of the new configuration is in sync",
) {}
/** The server requires SASL authentication. */
export class SessionClosedRequireSaslAuth extends errorOf(
  "SessionClosedRequireSaslAuth",
  errorCode.sessionClosedRequireSaslAuth,
  "the server requires SASL authentication",
) {}
/** Any other error of the server. The message contains its code. */
export class SystemError extends errorOf("SystemError", errorCode.systemError, "the server has failed") {}

/**
 * The configuration keys of ZooKeeper 3.4 to 3.10, and their support in zoocheck. Some keys can be set only in zoo.cfg. All others are also
 * Java properties: the key `x` in zoo.cfg sets the property `zookeeper.x`.
 */
import { editDistance } from "../../base/typos.ts"

/** The support for a key. */
type KeySupport =
  /** The key has the same effect as in ZooKeeper. */
  | { readonly _tag: "Read" }
  /** The key has no effect, for this reason. */
  | { readonly _tag: "Ignored"; readonly because: string }
  /**
   * One value is not supported. The other values are accepted, because they describe what zoocheck always does. If `unsupported` is null,
   * no value is supported.
   */
  | ({ readonly _tag: "Restricted" } & Restricted)

/** A key with an unsupported value. */
type Restricted = {
  /** The unsupported value in lower case; null if every value is unsupported. */
  readonly unsupported: string | null
  /** The only supported value, if `unsupported` is null. */
  readonly supported?: string
  readonly because: string
  /**
   * True if the server must not start with the value, because ignoring it would be unsafe or incompatible with other servers. If `refused`
   * names other keys, such as `secureClientPort`, the server refuses to start only if one of their features is enabled. Otherwise the value
   * causes only a warning.
   */
  readonly refused: boolean | readonly ReadKey[]
}

/** The keys that describe key stores or trust stores. */
const storeKeys = <Store extends string>(...stores: readonly Store[]) =>
  stores.flatMap((store) => (["location", "password", "passwordPath", "type"] as const).map((part) => `${store}.${part}` as const))

/** The keys that can be set only in the configuration file. `server.N`, `group.N` and `weight.N` are handled in membership.ts. */
const fileKeys = [
  "tickTime",
  "initLimit",
  "syncLimit",
  "dataDir",
  "dataLogDir",
  "dynamicConfigFile",
  "version",
  "standaloneEnabled",
  "reconfigEnabled",
  "electionAlg",
  "peerType",
  "quorumListenOnAllIPs",
  "sslQuorum",
  "sslQuorumReloadCertFiles",
  "portUnification",
  "quorum.auth.enableSasl",
  "quorum.auth.serverRequireSasl",
  "quorum.auth.learnerRequireSasl",
  "quorum.auth.server.saslLoginContext",
  "quorum.auth.learner.saslLoginContext",
  "quorum.auth.kerberos.servicePrincipal",
  "clientPort",
  "clientPortAddress",
  "secureClientPort",
  "secureClientPortAddress",
  "clientPortListenBacklog",
  "maxClientCnxns",
  "minSessionTimeout",
  "maxSessionTimeout",
  "localSessionsEnabled",
  "localSessionsUpgradingEnabled",
  "autopurge.snapRetainCount",
  "autopurge.purgeInterval",
  "metricsProvider.className",
  "metricsProvider.httpHost",
  "metricsProvider.httpPort",
  "metricsProvider.httpsPort",
  "metricsProvider.ssl.need.client.auth",
  "metricsProvider.ssl.want.client.auth",
  "metricsProvider.ssl.enabledProtocols",
  "metricsProvider.ssl.ciphersuites",
  ...storeKeys("metricsProvider.ssl.keyStore", "metricsProvider.ssl.trustStore"),
  "metricsProvider.exportJvmInfo",
] as const

/** The keys that only zoocheck has. */
const ownKeys = ["autoRepair", "earlyCommit", "keepConnections", "memoryLimitMb", "scrub.intervalMs", "secretSessionPasswords"] as const

/** The keys that can also be set with the Java property `zookeeper.KEY`. */
const propertyKeys = [
  ...ownKeys,
  "electionPortBindRetry",
  "cnxTimeout",
  "quorumCnxnTimeoutMs",
  "tcpKeepAlive",
  "fastleader.minNotificationInterval",
  "fastleader.maxNotificationInterval",
  "observer.election.DelayMs",
  "snapCount",
  "snapSizeLimitInKb",
  "txnLogSizeLimitInKb",
  "preAllocSize",
  "datadir.autocreate",
  "snapshot.trust.empty",
  "maxCnxns",
  "clientTcpKeepAlive",
  "nio.sessionlessCnxnTimeout",
  "client.portUnification",
  "client.certReload",
  "globalOutstandingLimit",
  "request_throttle_max_requests",
  "multiRead.maxOps",
  "multiRead.maxResponseBytes",
  "connection_throttle_tokens",
  "connection_throttle_fill_time",
  "connection_throttle_fill_count",
  "connection_throttle_freeze_time",
  "connection_throttle_drop_increase",
  "connection_throttle_drop_decrease",
  "connection_throttle_decrease_ratio",
  "connection_throttle_weight_enabled",
  "connection_throttle_global_session_weight",
  "connection_throttle_local_session_weight",
  "connection_throttle_renew_session_weight",
  "leaderServes",
  "skipACL",
  "enforceQuota",
  "closeSessionTxn.enabled",
  "extendedTypesEnabled",
  "emulate353TTLNodes",
  "4lw.commands.whitelist",
  "admin.enableServer",
  "admin.serverAddress",
  "admin.serverPort",
  "admin.idleTimeout",
  "admin.commandURL",
  "admin.forceHttps",
  "admin.portUnification",
  "admin.needClientAuth",
  "admin.snapshot.enabled",
  "admin.restore.enabled",
  "admin.rateLimiterIntervalInMS",
  "DigestAuthenticationProvider.enabled",
  "DigestAuthenticationProvider.digestAlg",
  "DigestAuthenticationProvider.superDigest",
  "X509AuthenticationProvider.superUser",
  "superUser",
  "letAnySaslUserDoX",
  "allowSaslFailedClients",
  "sessionRequireClientSASLAuth",
  "enforce.auth.enabled",
  "enforce.auth.schemes",
  "requireClientAuthScheme",
  "fips-mode",
  "ensembleAuthName",
  "sasl.serverconfig",
  "SASLAuthenticationProvider.superPassword",
  "kerberos.removeHostFromPrincipal",
  "kerberos.removeRealmFromPrincipal",
  "kerberos.canonicalizeHostNames",
  "security.auth_to_local",
  "server.realm",
  "db.autocreate",
  "root.logger",
  "console.threshold",
  "log.dir",
  "log.file",
  "log.threshold",
  "log.maxfilesize",
  "log.maxbackupindex",
  "audit.enable",
  "auditlog.file",
  "auditlog.threshold",
] as const

/** The settings of TLS. The keys begin with `ssl.` for clients, and with `ssl.quorum.` for other servers. */
const tlsKeys = [
  ...storeKeys("keyStore", "trustStore", "client.keyStore", "server.trustStore"),
  "protocol",
  "enabledProtocols",
  "ciphersuites",
  "clientAuth",
  "hostnameVerification",
  "clientHostnameVerification",
  "allowReverseDnsLookup",
  "handshakeDetectionTimeoutMillis",
  "crl",
  "ocsp",
] as const

/** The beginning of the keys for TLS with clients, with other servers, and on the port for metrics. */
export type TlsPrefix = "ssl." | "ssl.quorum." | "metricsProvider.ssl."

/**
 * The keys whose Java property has the same name, without the prefix `zookeeper.`. ZooKeeper does not read them from zoo.cfg, but zoocheck
 * does.
 */
const bareKeys = [
  "jute.maxbuffer",
  "readonlymode.enabled",
  "znode.container.checkIntervalMs",
  "znode.container.maxPerMinute",
  "znode.container.maxNeverUsedIntervalMs",
  "java.security.auth.login.config",
  "java.security.krb5.conf",
  "java.security.properties",
  "com.sun.net.ssl.checkRevocation",
  "ocsp.enable",
] as const

/** All keys that have an effect. */
export const readKeys = [
  ...fileKeys,
  ...propertyKeys,
  ...tlsKeys.flatMap((key) => [`ssl.${key}`, `ssl.quorum.${key}`] as const),
  ...bareKeys,
] as const

export type ReadKey = (typeof readKeys)[number]

const words = (...lines: readonly string[]): readonly string[] => lines.flatMap((line) => line.split(" "))

/** The keys without effect, by reason. */
export const ignoredKeys: Readonly<Record<string, readonly string[]>> = {
  "ZooKeeper only reads the Java property, whose name is connection_throttle_… or request_throttle_…": words(
    "connectionMaxTokens connectionTokenFillTime connectionTokenFillCount connectionFreezeTime connectionDropIncrease connectionDropDecrease",
    "connectionDecreaseRatio requestThrottleLimit requestThrottleStallTime requestThrottleDropStale requestStaleLatencyCheck",
    "requestStaleConnectionCheck throttledOpWaitTime",
  ),
  "above the limit of requests, the server stops reading from clients": words(
    "request_throttle_stall_time request_throttle_drop_stale request_stale_latency_check request_stale_connection_check",
    "request_throttler.shutdownTimeout throttled_op_wait_time",
  ),
  "the size of requests is limited by jute.maxbuffer alone": words(
    "largeRequestMaxBytes largeRequestThreshold jute.maxbuffer.extrasize intBufferStartingSizeBytes",
  ),
  "there is no response cache": words("maxResponseCacheSize maxGetChildrenResponseCacheSize"),
  "the leader checks access when it creates the transaction": words("enableEagerACLCheck"),
  "zoocheck has only one implementation of connections and watches": words(
    "serverCnxnFactory watchManagerName watcherCleanThreshold watcherCleanIntervalInSeconds watcherCleanThreadsNum",
    "maxInProcessingDeadWatchers bitHashCacheSize",
  ),
  "connections are served by Node.js, without Netty": words(
    "netty.advancedFlowControl.enabled netty.server.outstandingHandshake.limit netty.server.earlyDropSecureConnectionHandshakes",
    "advancedFlowControlEnabled outstandingHandshake.limit",
  ),
  "one thread handles all connections and requests": words(
    "nio.numSelectorThreads nio.numWorkerThreads nio.directBufferBytes nio.shutdownTimeout",
    "commitProcessor.numWorkerThreads commitProcessor.maxReadBatchSize commitProcessor.maxCommitBatchSize",
    "commitProcessor.shutdownTimeout quorum.cnxn.threads.size learner.asyncSending learner.closeSocketAsync",
    "leader.closeSocketAsync follower.skipLearnerRequestToNextProcessor forward_learner_requests_to_commit_processor_disabled",
  ),
  "Node.js uses OpenSSL": words("ssl.sslProvider ssl.quorum.sslProvider"),
  "connections between servers always use TCP_NODELAY": words("follower.nodelay leader.nodelay"),
  "the audit log always has the format of Slf4jAuditLogger": words("audit.impl.class"),
  "the option --trace records the steps of elections": words("messageTracker.Enabled messageTracker.BufferSize"),
  "requests are not recorded": words(
    "tracelog.dir tracelog.file traceFile requestTraceFile pathStats.enabled pathStats.slotCapacity pathStats.slotDuration pathStats.maxDepth pathStats.sampleRate",
    "pathStats.initialDelay pathStats.delay pathStats.topPathMax leader.ackLoggingFrequency",
  ),
  "writes are flushed in batches, always before they are acknowledged": words(
    "forceSync fsync.warningthresholdms flushDelay maxWriteQueuePollTime maxBatchSize",
  ),
  "snapshots are written uncompressed; compressed snapshots of Apache ZooKeeper can be read": words("snapshot.compression.method"),
  "snapshots are written in the format of ZooKeeper 3.8; those of 3.9 can be read": words("serializeLastProcessedZxid.enabled"),
  "this is always enabled": words("digest.enabled syncEnabled observer.syncEnabled"),
  "fixed limits decide if a learner gets transactions or a snapshot": words("commitLogCount snapshotSizeFactor forceSnapshotSync"),
  "a leader synchronizes all learners at once": words(
    "leader.maxConcurrentSnapSyncs leader.maxConcurrentDiffSyncs maxConcurrentSnapSyncs maxConcurrentDiffSyncs",
    "leader.maxConcurrentSnapshots leader.maxConcurrentSnapshotTimeout",
  ),
  "initLimit limits the time for connecting to a leader and for finding a quorum": words(
    "connectToLearnerMasterLimit leader.maxTimeToWaitForEpoch maxTimeToWaitForEpoch observer.reconnectDelayMs leaderConnectDelayDuringRetryMs",
  ),
  "observers follow the leader, not other followers": words("observerMasterPort observerMaster.sizeLimit"),
  "there is no Java VM": words(
    "jvm.pause.monitor jvm.pause.warn-threshold.ms jvm.pause.info-threshold.ms jvm.pause.sleep.time.ms",
    "jmx.log4j.disable jmx.log4j.mbean",
  ),
  "a server gets a new Kerberos ticket from its keytab whenever it needs one": words(
    "kerberos.minReLoginTimeMs kerberos.shutdownTimeoutMs kinit jaasLoginRenew",
  ),
  "the keys that end with saslLoginContext name the sections": words("quorum.auth.server.loginContext quorum.auth.learner.loginContext"),
  "metrics need no threads or queues": words(
    "metricsProvider.numWorkerThreads metricsProvider.maxQueueSize metricsProvider.workerShutdownTimeoutMs",
    "metricsProvider.prometheusMetricsSummaryRotateIntervalSeconds",
  ),
  "realms and their KDCs come from krb5.conf, which java.security.krb5.conf can name": words(
    "requireKerberosConfig java.security.krb5.realm java.security.krb5.kdc",
  ),
  "a server has one address": words("multiAddress.reachabilityCheckTimeoutMs multiAddress.reachabilityCheckEnabled ipReachableTimeout"),
  "the server speaks HTTP/1.1": words("admin.httpVersion metricsProvider.httpVersion"),
  "this is a setting of clients": words(
    "client.secure clientCnxnSocket disableAutoWatchReset request.timeout sasl.client sasl.clientconfig sasl.client.username",
    "sasl.client.canonicalize.hostname sasl.client.allowReverseDnsLookup server.principal shuffleDnsResponse",
    "hostProvider.dnsSrvRefreshIntervalSeconds",
  ),
  "the key needs a number, as in authProvider.1": words("authProvider"),
  "this is a setting for ZooKeeper's own tests": words("testingonly.initialZxid test.allowDiscontinuousProposals controllerPort"),
}

/** The prefixes of keys that have an effect, such as `authProvider.1`. */
const readFamilies = ["authProvider.", "superUser."]

const trueUnsupported = (because: string, refused: Restricted["refused"]): Restricted => ({ unsupported: "true", because, refused })

/** The keys that let clients connect with TLS. */
const clientTls = ["secureClientPort", "client.portUnification"] as const

/** The keys with an unsupported value. */
export const restrictedKeys: Readonly<Record<string, Restricted>> = {
  "ssl.quorum.context.supplier.class": {
    unsupported: null,
    because: "Java classes cannot be loaded",
    refused: ["sslQuorum", "portUnification"],
  },
  "ssl.context.supplier.class": { unsupported: null, because: "Java classes cannot be loaded", refused: clientTls },
  "ssl.authProvider": { unsupported: null, supported: "x509", because: "the only provider is x509", refused: clientTls },
  "IPAuthenticationProvider.usexforwardedfor": trueUnsupported("a client's address is always taken from its connection", true),
  oraclePath: { unsupported: null, because: "there is no oracle quorum", refused: true },
  "multiAddress.enabled": trueUnsupported("only the first address of each server is used", false),
}

const supportByKey: ReadonlyMap<string, KeySupport> = new Map<string, KeySupport>([
  ...readKeys.map((key): [string, KeySupport] => [key, { _tag: "Read" }]),
  ...Object.entries(ignoredKeys).flatMap(([because, keys]) => keys.map((key): [string, KeySupport] => [key, { _tag: "Ignored", because }])),
  ...Object.entries(restrictedKeys).map(([key, rule]): [string, KeySupport] => [key, { _tag: "Restricted", ...rule }]),
])

/** The support for a key; null if ZooKeeper has no such key. */
export const supportOf = (key: string): KeySupport | null => {
  const found = supportByKey.get(key)
  if (found !== undefined) return found
  const isOf = (beginning: string): boolean => key.startsWith(beginning) && key.length > beginning.length
  return readFamilies.some(isOf) ? { _tag: "Read" } : null
}

const protectionWords =
  /\b(?:ssl|m?tls|https|x509|cert(?:ificate)?s?|(?:key|trust) ?store|crl|ocsp|revocation|fips|unification|secur(?:e|ity)|sasl|kerberos|krb5|jaas|login|auth(?:enti\w+|oriz\w+)?|acls?|super ?user|(?:white|allow) ?list)\b/
const accessKeys = /^(?:(?:admin|4lw|enforce|audit)\.|clientPortAddress$|metricsProvider\.(?:httpHost|host|address)$)/
const tuningKeys = /timeout|interval|threads|debug|^admin\.(?:serverPort|commandURL)$/i
/** Keys of Kafka's brokers, which guides also put into zoo.cfg. They ask nothing of a server. */
const kafkaKeys = /^(?:set\.acl|ssl\.client\.enable)$/

/** The protection keys that admit more if they are on. Those in the first list are on by default. */
const openByDefault = /^(?:admin\.(?:enableServer|(?:snapshot|restore)\.enabled)|DigestAuthenticationProvider\.enabled)$/
const closedByDefault = /^(?:skipACL|allowSaslFailedClients|letAnySaslUserDoX|4lw\..*)$|portUnification$|allowReverseDnsLookup$|super[UDP]/

/** True for a key that protects by being off. */
export const isOpening = (key: string): boolean => openByDefault.test(key) || closedByDefault.test(key)

/** True for such a key that is on unless it is set. */
export const isOpenByDefault = (key: string): boolean => openByDefault.test(key)

/** True for a key about TLS, logins, revocation or access that does not only tune. Judges by the words in the key, so it can be unknown. */
export const isProtection = (key: string): boolean => {
  if (supportOf(key)?._tag === "Ignored" || tuningKeys.test(key) || kafkaKeys.test(key)) return false
  const inWords = key.match(/[A-Z]+\d*(?![a-z])|[A-Z]?[a-z]+\d*/g)?.join(" ") ?? ""
  return accessKeys.test(key) || protectionWords.test(inWords.toLowerCase())
}

/** True for a key that ZooKeeper reads as a Java property. */
export const isProperty = (key: string): boolean => !onlyInFile.has(key)

/** True for a key that only zoocheck has. */
export const isOwnKey = (key: string): boolean => ownKeys.some((own) => own === key)

/** All keys of ZooKeeper, except for those with a number, such as `server.N`. */
export const knownKeys: readonly string[] = [...supportByKey.keys()]

const onlyInFile: ReadonlySet<string> = new Set(fileKeys)
/** All Java properties of ZooKeeper whose names do not begin with `zookeeper.`. */
const bare: ReadonlySet<string> = new Set([
  ...bareKeys,
  "fsync.warningthresholdms",
  "learner.asyncSending",
  "learner.closeSocketAsync",
  "leader.closeSocketAsync",
  "follower.nodelay",
  "leader.nodelay",
  "requestTraceFile",
  "requireClientAuthScheme",
  "java.security.krb5.realm",
  "java.security.krb5.kdc",
])
const prefix = "zookeeper."

/**
 * The configuration key for a Java property: the name of the property without the prefix `zookeeper.`. The key can be unknown. Null if the
 * property has neither this prefix nor a name from `bare`, or if its key can be set only in the configuration file.
 */
export const keyOfProperty = (property: string): string | null => {
  if (bare.has(property)) return property
  if (!property.startsWith(prefix)) return null
  const key = property.slice(prefix.length)
  return onlyInFile.has(key) ? null : key
}

/** There are no suggestions for longer keys, because all keys of ZooKeeper are shorter. */
const lengthMax = 100

/** The most similar known key; null if none is similar. Ignores case and the prefix `zookeeper.`. */
export const suggestedKey = (key: string, known: readonly string[]): string | null => {
  if (key === "" || key.length > lengthMax) return null
  const plain = (name: string): string => name.toLowerCase().replace(/^zookeeper\./, "")
  const asked = plain(key)
  let best: string | null = null
  let least = Math.min(3, Math.floor(asked.length / 3) + 1)
  for (const candidate of known) {
    const other = plain(candidate)
    // The distance cannot be less than the difference in length, which is faster to compute.
    const distance = Math.abs(asked.length - other.length) < least ? editDistance(asked, other) : least
    if (distance < least) {
      best = candidate
      least = distance
    }
  }
  return best
}

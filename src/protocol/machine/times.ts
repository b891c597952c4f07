/**
 * The fixed times of the state machine. Those that end with `Ms` are milliseconds; the others count
 * beats or polls. The times that a configuration sets are in `RoleSettings`, and in the settings of
 * the election.
 */

// Silence

/** The time between two beats. */
export const beatMs = 200

/** The silence after which a link without delays counts as broken. */
export const silenceMinMs = 700

/**
 * The beats of two servers are not in step, so this many can pass without a heartbeat on a perfect
 * link.
 */
export const usualBeats = 2

/**
 * A link that has failed for this many beats had an outage. It would be no use to wait as long the
 * next time, so an outage does not raise the limit.
 */
export const outageBeats = 20

/**
 * Every link is used after this many beats, so that a lost connection is opened again before a
 * leader fails.
 */
export const slowBeats = 10

// Elections

/** Time for a voter to accept a better vote before this server sends it again. */
export const answerWithinMs = 20

/**
 * The pause before a server without a leader tries again to reach another server. After a
 * long network failure, the protocol sends the next notification only after up to a minute.
 */
export const callAgainMs = 2000

/**
 * The beats for which a server tries to find an established leader by votes, before it takes the
 * word of a leader.
 */
export const lookingBeatsMax = 4

/** The beats for which an appointed leader waits for a quorum of followers, before it is leaderless. */
export const appointedBeatsMax = 8

/** The length of an attempt to find a leader with a borrowed configuration. */
export const attemptMs = 1000

// The first election

/** The time for which a new ensemble waits for members that are about to start. */
export const startingMs = 3000

/**
 * The time limit for the answers of other servers, and the pause before a standalone server is
 * asked again.
 */
export const askEveryMs = 1000

/**
 * The time limit for the answers if the proposed leader has data. It is shorter than `askEveryMs`,
 * because a voter whose machine is down delays every start of the ensemble by this time.
 */
export const askBrieflyMs = 500

/**
 * The time that servers without data need to elect a leader. During this time, the quorum port of a
 * new server keeps incoming connections open. An Apache server in the same ensemble does not wait
 * for missing members, so it may connect to its leader before that server leads. If the connection
 * were closed, the Apache server would search in vain for another leader until initLimit is over.
 */
export const bootstrapMs = startingMs + 2 * askEveryMs

// The repair

/**
 * The interval at which a server under repair asks the others for their leader. They answer,
 * but do not announce it, so the server must poll.
 */
export const pollMs = 500

/**
 * The number of polls after which a shortage counts. A single outdated notification is forgotten by
 * then.
 */
export const settledPolls = 3

// The end of a role

/**
 * The beats for which a server waits for its disk after the end of its role, before it tells the
 * others not to count on it.
 */
export const hungBeats = 8

/** The usual pauses of a learner whose roles end early; see `RoleSettings`. */
export const pauses = { firstPauseMs: 10, longestPauseMs: 1000, settledMs: 1000 }

/**
 * The time for which a leader continues to lead after it has named its successor, so that its last
 * packets reach its learners and clients.
 */
export const handOverMs = 50

/**
 * A stopped leader waits for a follower without progress for one tick, but at least for this time.
 * Short ticks are for tests.
 */
export const stopWaitMinMs = 1000

/** The time in which a server must connect and log in to a successor. */
export const trialMs = 5000

/** The time for which a leader waits for the results of these trials. */
export const trialResultsMs = trialMs + 2000

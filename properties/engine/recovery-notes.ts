/** The notes that a recovery or a scrub writes to the log for the operator. */

/** True if a database reports incomplete files or entries that a crash has left. */
export const isExplainedByCrash = (note: string): boolean =>
  /: was left by a write that a crash interrupted$|: the rest was being written when the server crashed, and is ignored$/.test(note)

/** True if a database reports that its tree is an assumption, which the files do not prove. */
export const isAssumption = (note: string): boolean => note.endsWith(" can be missing")

export const concernsDigests = (note: string): boolean => note.includes("digest")

export const reportsReadError = (note: string): boolean => note.includes("cannot be read")

export const reportsRenamedFile = (note: string): boolean => note.includes("damaged-N-")

export const reportsIoError = (note: string): boolean => note.includes("EIO")

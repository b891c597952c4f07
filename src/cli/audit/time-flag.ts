/** Times in the options of audits. */

/** Like `Date.parse`, but also takes the times of a server's log, which have a comma before the milliseconds. */
export const parseTime = (text: string): number => Date.parse(text.replace(/(?<=:\d\d),(?=\d)/, "."))

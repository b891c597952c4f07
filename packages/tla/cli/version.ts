/** The name and version of the checker. */
export const version = "zoocheck 0.5.0"

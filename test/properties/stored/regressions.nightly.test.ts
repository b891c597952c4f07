/** The stored runs of past bugs, and those that need an exemption. */
import { replayAll } from "./replays.ts"

replayAll("regressions")

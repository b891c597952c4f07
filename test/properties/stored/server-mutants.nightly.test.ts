/** The stored runs in which the campaign `server` finds its mutants. */
import { replayAll } from "./replays.ts"

replayAll("server-mutants")

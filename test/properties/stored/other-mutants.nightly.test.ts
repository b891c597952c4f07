/** The stored runs in which the other campaigns with scenarios find their mutants. */
import { replayAll } from "./replays.ts"

replayAll("other-mutants")

/** Replays the first quarter of the stored runs that find a mutant. */
import { replayAll } from "./replays.ts"

replayAll(1)

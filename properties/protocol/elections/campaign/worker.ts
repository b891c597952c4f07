/** A thread of the campaign `elections`. */
import { serveWalk } from "../../../campaign/walk/play.ts"
import { electionWalk } from "./walk.ts"

serveWalk(electionWalk)

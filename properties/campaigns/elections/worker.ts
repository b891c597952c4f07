/** A thread of the campaign `elections`. */
import { serveWalk } from "../../engine/walk/play.ts"
import { electionWalk } from "./walk.ts"

serveWalk(electionWalk)

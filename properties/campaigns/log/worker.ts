/** A thread of the campaign `log`. */
import { serveWalk } from "../../engine/walk/play.ts"
import { logWalk } from "./walk.ts"

serveWalk(logWalk)

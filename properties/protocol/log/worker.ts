/** A thread of the campaign `log`. */
import { serveWalk } from "../../campaign/walk/play.ts"
import { logWalk } from "./walk.ts"

serveWalk(logWalk)

/** A thread of the campaigns of Zab. */
import { serveWalk } from "../../../campaign/walk/play.ts"
import { zabWalk } from "./walk.ts"

serveWalk(zabWalk)

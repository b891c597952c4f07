/** A thread of the campaigns of Zab. */
import { serveWalk } from "../../engine/walk/play.ts"
import { zabWalk } from "./walk.ts"

serveWalk(zabWalk)

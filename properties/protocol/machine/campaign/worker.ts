/** A thread of the campaign `machine`. */
import { serveWalk } from "../../../campaign/walk/play.ts"
import { machineWalk } from "./walk.ts"

serveWalk(machineWalk)

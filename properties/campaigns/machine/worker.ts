/** A thread of the campaign `machine`. */
import { serveWalk } from "../../engine/walk/play.ts"
import { machineWalk } from "./walk.ts"

serveWalk(machineWalk)

/** A thread of an exploration of server state machines. */
import { serve } from "../../engine/explorer/worker.ts"
import { prepare } from "./exploration.ts"

void serve(prepare)

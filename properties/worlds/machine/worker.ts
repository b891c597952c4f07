/** A thread of an exploration of complete servers. */
import { serve } from "../../engine/explorer/worker.ts"
import { prepare } from "./exploration.ts"

void serve(prepare)

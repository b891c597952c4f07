/** A thread of an exploration of elections. */
import { prepare } from "./exploration.ts"
import { serve } from "../../../engine/explorer/worker.ts"

void serve(prepare)

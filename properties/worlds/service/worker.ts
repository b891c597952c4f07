/** The thread that runs the service without a mutant. */
import { serveCalls } from "../../engine/threads.ts"
import { reactionsOf } from "./deviation.ts"

serveCalls({ reactionsOf })

/** The entry point of `npm run report:api`, which writes the reference of the exports. */
import { writeFileSync } from "node:fs"
import process from "node:process"
import { pageFile, referencePage } from "./page.ts"

writeFileSync(pageFile, await referencePage())
process.stderr.write(`wrote ${pageFile}\n`)

/** The entry point of `npm run report:tour`, which renews the diagrams, excerpts and results in docs/tour.md. */
import { readFileSync, writeFileSync } from "node:fs"
import { pageFile, renewed } from "./page.ts"

writeFileSync(pageFile, renewed(readFileSync(pageFile, "utf8")))
process.stderr.write(`wrote ${pageFile}\n`)

/** The names under which the nightly tier stores the results and durations of test files. */
import { relative } from "node:path"
import type { TestSpecification } from "vitest/node"

/** Selects the projects of the nightly tier in vitest.config.ts. */
export const nightlyProjects = "nightly*"

/** The path of the file, followed by the project if that repeats the file. */
export const nameOf = ({ moduleId, project }: Pick<TestSpecification, "moduleId" | "project">): string =>
  relative(project.config.root, moduleId) + (project.name === "nightly-later-apache" ? " (later Apache)" : "")

/** The reporter through which vitest tells `check:changed` each result at once. */
import { relative } from "node:path"
import type { Reporter, TestCase, TestModule } from "vitest/node"

/** A test has a name. Without one, the event is about the whole file, and has no `errors` while the file runs. */
export type TestEvent = { readonly file: string; readonly name?: string; readonly errors?: readonly string[] }

type Thrown = { readonly message?: string; readonly diff?: string; readonly VITEST_TEST_PATH?: string }

export const eventPrefix = "zoocheck test event "

const fileOf = (path: string): string => relative(process.cwd(), path).replaceAll("\\", "/")
const textOf = ({ message, diff }: Thrown): string => [message, diff].filter(Boolean).join("\n")
// Messages can contain characters that end a line for the reader, such as U+2028.
const report = (event: TestEvent): void => void process.stdout.write(`\n${eventPrefix}${encodeURI(JSON.stringify(event))}\n`)

export default class EventReporter implements Reporter {
  #last = ""

  onTestModuleQueued({ moduleId }: TestModule): void {
    this.#last = moduleId
    report({ file: fileOf(moduleId) })
  }

  onTestCaseResult(test: TestCase): void {
    const { state, errors = [] } = test.result()
    if (state === "passed" || state === "failed")
      report({ file: fileOf(test.module.moduleId), name: test.fullName, errors: state === "failed" ? errors.map(textOf) : [] })
  }

  onTestModuleEnd(module: TestModule): void {
    report({
      file: fileOf(module.moduleId),
      errors: [module, ...module.children.allSuites()].flatMap((suite) => suite.errors().map(textOf)),
    })
  }

  onTestRunEnd(_: unknown, errors: readonly Thrown[]): void {
    for (const error of errors)
      report({ file: fileOf(error.VITEST_TEST_PATH ?? this.#last), name: "unhandled error", errors: [textOf(error)] })
  }
}

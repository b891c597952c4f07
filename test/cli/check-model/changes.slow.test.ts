/** `--changed` and `--update`, in a repository with the toy specification. */
import { appendFileSync, cpSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { describe, expect, it } from "vitest"
import { modulesUsedIn } from "../../../src/cli/spec/dependencies.ts"
import { checkModel, commitAll, scratch, toyManifest, withTlc } from "../fake-program.ts"

/** The manifest and its table expect one state too few. */
const repository = () => {
  const folder = scratch()
  const path = (name: string): string => join(folder, name)
  cpSync(dirname(toyManifest), folder, { recursive: true, filter: (file) => !file.includes("/.manifest-") })
  writeFileSync(path("manifest.json"), readFileSync(toyManifest, "utf8").replace("171", "170"))
  writeFileSync(path("models.md"), "| model | distinct states |\n| --- | --- |\n| `holds` | 170 |\n")
  commitAll(folder)
  return {
    path,
    check: (args: string, env = {}) => checkModel(["--manifest", path("manifest.json"), "--workers", "1", ...args.split(" ")], env),
    counts: () => ["manifest.json", "models.md"].map((name) => /17\d/.exec(readFileSync(path(name), "utf8"))?.[0]),
  }
}

describe("check:model --changed", () => {
  it("judges only the properties of the ordinary models, and names the rest", () => {
    const { path, check, counts } = repository()
    appendFileSync(path("Roles.tla"), "\n")
    writeFileSync(path("Other.tla"), "")
    const { code, stdout } = check("--changed")
    expect(stdout).toMatch(/: 1 model, [^]*Other.tla, which no model uses/)
    expect([code, counts()]).toEqual([0, ["170", "170"]])
  })

  it("names the proofs and the modules without a model that depend on a change", () => {
    const { path, check } = repository()
    writeFileSync(path("RolesProof.tla"), "EXTENDS Roles\nTHEOREM TRUE\n")
    writeFileSync(path("RolesTrace.tla"), "EXTENDS Roles\n")
    writeFileSync(path("OtherProof.tla"), "THEOREM TRUE\n")
    commitAll(path("."))
    appendFileSync(path("Roles.tla"), "\n")
    expect(check("--changed").stdout).toMatch(/no model: .*RolesTrace.tla.*\nNot proved again: RolesProof.tla; run/)
  })

  it("does not pass without a change, and finds a committed one with --since", () => {
    const { path, check } = repository()
    appendFileSync(path("models/step.cfg"), "\n")
    commitAll(path("."))
    expect(check("--changed")).toMatchObject({ code: 2, stderr: expect.stringContaining("--since") })
    expect(check("--since nowhere")).toMatchObject({ code: 2, stderr: expect.stringContaining("nowhere") })
    expect(check("--since HEAD~ --dry-run").stdout.match(/--model \w+/g)).toEqual(["--model step"])
  })

  it("selects the same models in a Git hook, and behind a symbolic link", () => {
    const [top, link] = [scratch(), join(scratch(), "link")]
    const folder = join(top, "spec")
    cpSync(dirname(toyManifest), folder, { recursive: true, filter: (file) => !file.includes("/.manifest-") })
    commitAll(top)
    appendFileSync(join(folder, "models/step.cfg"), "\n")
    symlinkSync(folder, link)
    const selected = (place: string, env = {}) =>
      checkModel(["--manifest", join(place, "manifest.json"), "--changed", "--dry-run"], env).stdout.match(/--model \w+/g)
    expect([selected(folder, { GIT_DIR: join(top, ".git") }), selected(link)]).toEqual([["--model step"], ["--model step"]])
  })

  it("stops at the first violation or error, and renews nothing", () => {
    const { path, check, counts } = repository()
    appendFileSync(path("Roles.tla"), "\n")
    appendFileSync(path("models/holds.cfg"), "\nINVARIANT Small\n")
    expect(check("--changed --update")).toMatchObject({ code: 1, stdout: expect.stringContaining("Stopped after") })
    rmSync(path("Roles.tla"))
    expect(check("--changed --update")).toMatchObject({ code: 2, stdout: expect.stringContaining("Stopped after") })
    expect(counts()).toEqual(["170", "170"])
  })

  it("finds modules in lists of several lines, but not in comments", () => {
    expect(modulesUsedIn('EXTENDS A, \\* INSTANCE X\n  B\ns == "(*" I == INSTANCE C WITH a <- b, c <- d (* EXTENDS Y *)')).toEqual([
      "A",
      "B",
      "C",
    ])
  })
})

describe("check:model --update", () => {
  it("writes only counts that TLC confirms, if TLC is installed", () => {
    const { check, counts } = repository()
    expect([check("--update --model holds", withTlc(scratch(), "172")).code, counts()]).toEqual([1, ["170", "170"]])
    expect([check("--update --model holds", withTlc(scratch())).code, counts()]).toEqual([0, ["171", "171"]])
  })

  it("says so if TLC is missing", () => {
    const { check, counts } = repository()
    expect(check("--update --model holds").stdout).toContain("TLC has not confirmed")
    expect(counts()).toEqual(["171", "171"])
  })
})

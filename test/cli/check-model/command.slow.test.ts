/** The command `check:model` as a process. A stand-in for Java prints recorded output of TLC. */
import { execFileSync } from "node:child_process"
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { describe, expect, it } from "vitest"
import { checkModel, fakeJava, manifestWith, program, scratch, toyManifest, withTlc } from "../fake-program.ts"
import { modelNamed, specFolder } from "../../../src/cli/spec/files.ts"
import { inputOf } from "../../../src/cli/spec/load.ts"

describe("check:model with TLC", () => {
  it("prints the guarantees and exits with 0 if all results match the manifest", () => {
    const { code, stdout, stderr } = checkModel(["--engine", "tlc"], withTlc(scratch()))
    expect(stderr).toBe("")
    expect(stdout).toMatch(/^check:model: 5 models, 5 runs, \d+ at a time, on tlc/)
    expect(stdout).toMatch(/\nRoles keeps .* within these bounds:\n  holds  2 servers\n/)
    expect(stdout).toContain("All as expected: 5 of 5 verdicts.")
    expect(code).toBe(0)
  })

  it("exits with 1 if a count differs from the manifest", () => {
    const { code, stdout } = checkModel(["--engine", "tlc", "--model", "holds"], withTlc(scratch(), "170"))
    expect(stdout).toContain("changed     Roles holds (tlc): 170 distinct states, expected 171")
    expect(code).toBe(1)
  })

  it("shows the counterexample and exits with 1 if a model is violated unexpectedly", () => {
    const directory = scratch()
    const manifest = manifestWith(`${directory}-a b`, (text) =>
      text.replace(/"violated",\s*"property": "Small",\s*"distinct": null/, '"holds", "property": null, "distinct": 171'),
    )
    const { code, stdout } = checkModel(["--engine", "tlc", "--manifest", manifest], withTlc(directory))
    expect(stdout).toContain("verdict violated (Small), expected holds")
    // TLC prints neither parameters nor the false part.
    expect(stdout).toMatch(/is false for:[^]*\n +1 +Lead\(s\d, \d\) /)
    expect(stdout).toMatch(/npm run check:model -- --model invariant --engine tlc --manifest '.*a b.*'\n/)
    expect(code).toBe(1)
  })

  it("shows an expected counterexample if the model is named", () => {
    const { code, stdout } = checkModel(["--engine", "tlc", "--model", "liveness"], withTlc(scratch()))
    expect(stdout).toContain("stays in this state forever")
    expect(code).toBe(0)
  })

  it("reports the counts and exits with 2 if a search reaches a limit", () => {
    const args = ["--engine", "tlc", "--model", "holds", "--max-states", "100"]
    const { code, stdout } = checkModel(args, withTlc(scratch()))
    expect(stdout).toContain("unchecked   Roles holds (tlc): not finished: more than 100 distinct states (--max-states)")
    expect(stdout).toMatch(/not finished +171/)
    expect(code).toBe(2)
  })

  it("prints one JSON object per model and engine with --json, and the progress to standard error", () => {
    const { code, stdout, stderr } = checkModel(["--engine", "tlc", "--json"], withTlc(scratch()))
    const objects = stdout
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line) as { readonly model: string; readonly verdict: string })
    expect(objects.map(({ model, verdict }) => `${model} ${verdict}`)).toEqual([
      "holds holds",
      "invariant violated",
      "step violated",
      "liveness violated",
      "deadlock violated",
    ])
    expect(stderr).toContain("Roles holds (tlc)  holds")
    expect(code).toBe(0)
  })
})

describe("check:model with the embedded engine", () => {
  it("has the same verdicts and counts as TLC, and names the models that need TLC", () => {
    const { code, stdout } = checkModel(["--engine", "embedded"])
    expect(stdout).toContain("Roles holds (embedded)  holds  171 distinct  diameter 11")
    expect(stdout).toContain("1 model not checked, because the manifest requires tlc: liveness.")
    expect(stdout).toContain("All as expected: 4 of 4 verdicts.")
    expect(code).toBe(0)
  })

  it("shows the parameters of actions in a counterexample", () => {
    const { stdout } = checkModel(["--engine", "embedded", "--model", "invariant"])
    expect(stdout).toMatch(/\n +1 +Lead\(s\d, \d\) /)
  })

  it("exits with 2 if it cannot check any selected model", () => {
    const { code, stdout } = checkModel(["--engine", "embedded", "--model", "liveness"])
    expect(stdout).toContain("nothing was checked")
    expect(code).toBe(2)
  })

  it("compares its results with TLC's", () => {
    const { code, stdout } = checkModel([], withTlc(scratch(), "170"))
    expect(stdout).toContain("Roles holds: embedded and tlc disagree on the distinct states: 171 and 170")
    expect(code).toBe(1)
  })
})

describe("check:model without a required program", () => {
  it("explains the installation and exits with 2", () => {
    const none = checkModel(["--engine", "tlc"])
    expect(none).toMatchObject({ code: 2, stdout: "" })
    expect(none.stderr).toContain("npm run setup:tlc")

    const directory = scratch()
    writeFileSync(join(directory, "tla2tools.jar"), "PK")
    const bin = join(directory, "bin")
    mkdirSync(bin)
    const noJava = checkModel(["--engine", "tlc"], { TLA2TOOLS_JAR: join(directory, "tla2tools.jar"), PATH: bin })
    expect(noJava.stderr).toContain("install a Java runtime")
    expect(noJava.code).toBe(2)

    const noDocker = checkModel(["--engine", "docker"], { PATH: bin })
    expect(noDocker.stderr).toContain("neither Docker nor Podman responds")
    expect(noDocker.code).toBe(2)
  })

  it("names a missing jar", () => {
    const { code, stderr } = checkModel(["--engine", "tlc"], { TLA2TOOLS_JAR: "/no/such.jar" })
    expect(stderr).toContain("TLA2TOOLS_JAR names /no/such.jar")
    expect(code).toBe(2)
  })

  it("rejects a TLA2TOOLS_JAR that is not a jar", () => {
    const directory = scratch()
    const file = join(directory, "notes.txt")
    writeFileSync(file, "no jar")
    for (const named of [file, directory]) {
      const { code, stderr } = checkModel(["--engine", "tlc"], { TLA2TOOLS_JAR: named })
      expect(stderr).toContain(`TLA2TOOLS_JAR names ${named}, which is not a jar`)
      expect(code).toBe(2)
    }
  })
})

describe("check:model with a wrong command line or manifest", () => {
  it.each([
    [["--engine", "alloy"], "there are: embedded, tlc, docker"],
    [["--model", "hold"], 'no model is called "hold"; did you mean "holds"?'],
    [["--model", "ten-servers"], 'no model is called "ten-servers"; there are: holds, invariant'],
    [["--workers", "0"], "--workers"],
    [["--timeout", "soon"], "--timeout"],
    [["--manifest", "/no/manifest.json"], "/no/manifest.json does not exist"],
  ])("prints the reason and exits with 2 for %j", (args, reason) => {
    const { code, stderr, stdout } = checkModel(args)
    expect(stderr + stdout).toContain(reason)
    expect(code).toBe(2)
  })

  it("reports a file in the manifest that does not exist", () => {
    const manifest = manifestWith(scratch(), (text) => text.replace("models/holds.cfg", "models/hold.cfg"))
    const { code, stderr } = checkModel(["--manifest", manifest, "--engine", "tlc"])
    expect(stderr).toContain("Roles holds: the file models/hold.cfg does not exist")
    expect(code).toBe(2)
  })
})

describe("check:model --dry-run", () => {
  it("prints the commands even if the engines are not installed, and is undecided", () => {
    const { code, stdout } = checkModel(["--dry-run", "--engine", "embedded,tlc,docker", "--model", "holds"])
    const lines = stdout.trim().split("\n")
    expect(lines).toHaveLength(3)
    expect(lines[0]).toMatch(/^npm run check:model -- --model holds --engine embedded/)
    expect(lines[1]).toMatch(/java .*tlc2\.TLC -tool -workers 1 .*holds\.cfg .*MCRoles\.tla$/)
    expect(lines[2]).toMatch(/^(docker|podman) build .* && \1 run --rm .*--network none/)
    expect(code).toBe(2)
  })

  it("prints no command for an engine to which the model is not assigned", () => {
    const { stdout } = checkModel(["--dry-run", "--engine", "embedded,tlc", "--model", "liveness"])
    expect(stdout.trim().split("\n")).toHaveLength(1)
    expect(stdout).toContain("tlc2.TLC")
  })
})

describe("check:model in containers", () => {
  it("gives TLC a share of the memory of its container, unless the user sets a limit", () => {
    const limit = { NODE_OPTIONS: "--import=data:text/javascript,process.constrainedMemory=()=>2**30" }
    const heaps = (...more: readonly string[]) =>
      checkModel(["--dry-run", "--engine", "tlc,docker", "--model", "holds", "--workers", "1", ...more], limit).stdout.match(
        /-X(?:mx|X:MaxRAM)\S+/g,
      )
    expect(heaps()).toEqual(["-Xmx614m", "-XX:MaxRAMPercentage=60.0"])
    expect(heaps("--max-memory", "700")).toEqual(["-Xmx700m", "-Xmx700m"])
  })

  it.each(["Dockerfile", "spec/Dockerfile"])("%s has no option that needs BuildKit", (file) => {
    expect(readFileSync(join(import.meta.dirname, "../../..", file), "utf8")).not.toMatch(/^(?:ADD|COPY|RUN) +(?:<<|--(?!from|chown))/m)
  })

  it.each(["docker", "podman"])("builds the image once and reads TLC's output, with %s", (name) => {
    const directory = scratch()
    fakeJava(directory)
    const log = join(directory, "log")
    // The client of Docker fails if no engine runs.
    program(join(directory, "docker"), "exit 1")
    program(
      join(directory, name),
      `echo "$1" >> ${log}
      case "$1" in
        version) echo 27 ;;
        build) echo sha256:0 ;;
        run) shift; exec ${directory}/bin/java "$@" ;;
      esac`,
    )
    const path = { PATH: `${directory}:/usr/bin:/bin` }
    const { code, stdout } = checkModel(["--engine", "docker"], path)
    expect(stdout).toContain("All as expected: 5 of 5 verdicts.")
    expect(code).toBe(0)
    const calls = readFileSync(log, "utf8").trim().split("\n")
    expect(calls.filter((call) => call === "build")).toHaveLength(1)
    expect(calls.filter((call) => call === "run")).toHaveLength(5)
  })

  it("mounts files that the container's user can read, also in a clone that was made with umask 077", () => {
    const directory = scratch()
    fakeJava(directory)
    const [spec, log] = [join(directory, "spec"), join(directory, "log")]
    cpSync(dirname(toyManifest), spec, { recursive: true, filter: (path) => !path.includes("/.manifest-") })
    execFileSync("chmod", ["-R", "go=", spec])
    program(
      join(directory, "docker"),
      `[ "$1" = run ] || exit 0
      for word; do case $word in *:/spec:ro) mount=\${word%:/spec:ro} ;; /spec/*) [ -e "$mount\${word#/spec}" ] || exit 1 ;; esac; done
      echo "$mount" > ${log}
      [ -z "$(find "$mount" ! -perm -o=r -o -type d ! -perm -o=x)" ] && exec ${directory}/bin/java "$@"`,
    )
    const args = ["--engine", "docker", "--model", "holds", "--manifest", join(spec, "manifest.json")]
    const { code, stdout } = checkModel(args, { PATH: `${directory}:/usr/bin:/bin` })
    expect([code, stdout]).toEqual([0, expect.stringContaining("All as expected")])
    expect(existsSync(readFileSync(log, "utf8").trim())).toBe(false)
  })

  it("mounts the complete text of a derived configuration from the home folder, as the printed command does", () => {
    const directory = scratch()
    const log = join(directory, "log")
    program(
      join(directory, "docker"),
      `for word; do case $word in ${directory}/.cache/*:/tmp/model:ro) mount=\${word%%:*} ;; /tmp/model/*) cat "$mount/\${word##*/}" >> ${log} ;; esac; done`,
    )
    const env = { PATH: `${directory}:/usr/bin:/bin`, HOME: directory, ZOOCHECK_CACHE: "" }
    const args = ["--engine", "docker", "--model", "mutant-zab-never-refuses", "--manifest", join(specFolder, "manifest.json")]
    checkModel(args, env)
    execFileSync("sh", ["-c", checkModel([...args, "--dry-run"], env).stdout], { env })
    const { configText, module } = inputOf(modelNamed("mutant-zab-never-refuses"))
    expect(readFileSync(log, "utf8").split(/\s+/)).toEqual((configText + readFileSync(module, "utf8")).repeat(2).split(/\s+/))
  })

  it("prints the reason if the image cannot be built", () => {
    const directory = scratch()
    program(join(directory, "docker"), '[ "$1" = build ] || exit 0\necho "no space left" >&2; exit 1')
    const { code, stdout } = checkModel(["--engine", "docker", "--model", "holds"], {
      PATH: `${directory}:/usr/bin:/bin`,
    })
    expect(stdout).toContain("cannot build the image: no space left")
    expect(code).toBe(2)
  })
})

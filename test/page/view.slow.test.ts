/** The page of a run in a real browser: keys, links, search, and names that look like markup. */
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { delimiter, join } from "node:path"
import { pathToFileURL } from "node:url"
import { type Browser, type BrowserContextOptions, chromium, type Page } from "playwright-core"
import { rolldown } from "rolldown"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { view } from "../../rolldown.plugins.ts"
import { pageOf, type PageParts } from "../../packages/viewer/page.ts"
import type { Run } from "../../packages/viewer/run.ts"
import { longRun } from "./long-run.ts"
import { needs } from "../needs.ts"

const browserPath = (process.env["PATH"] ?? "")
  .split(delimiter)
  .flatMap((folder) => ["chromium", "chromium-browser", "google-chrome"].map((name) => join(folder, name)))
  .find((path) => existsSync(path))

const folder = mkdtempSync(join(tmpdir(), "zoocheck-page-"))
let browser: Browser
let parts: PageParts

beforeAll(async () => {
  if (browserPath === undefined) return
  const { output, ...input } = view(join(import.meta.dirname, "../.."))
  const bundle = await rolldown(input)
  const files = (await bundle.generate(Array.isArray(output) ? output[0] : output)).output
  const textOf = (name: string): string => {
    const file = files.find(({ fileName }) => fileName === name)
    return file?.type === "chunk" ? file.code : String(file?.source)
  }
  parts = { script: textOf("view.js"), style: textOf("view.css") }
  browser = await chromium.launch({ executablePath: browserPath })
})

afterAll(async () => {
  await browser?.close()
  rmSync(folder, { recursive: true })
})

let pages = 0

/** Opens the page of a run. The test fails if the page has an error or sends a request. */
const open = async (run: Run, hash = "", options: BrowserContextOptions = {}): Promise<{ page: Page; problems: string[] }> => {
  const file = join(folder, `${++pages}.html`)
  writeFileSync(file, pageOf(run, parts))
  const page = await (await browser.newContext(options)).newPage()
  const problems: string[] = []
  page.on("pageerror", (error) => problems.push(String(error)))
  page.on("request", (request) => {
    if (!request.url().startsWith("file:")) problems.push(request.url())
  })
  await page.goto(pathToFileURL(file).href + hash)
  return { page, problems }
}

const heading = (page: Page): Promise<string | null> => page.locator(".details h2").textContent()

/** Waits until the browser shows the expected value. */
const soon = <Value>(read: () => Value) => expect.poll(read, { timeout: 10_000 })

describe("the page of a run", needs("chromium", browserPath !== undefined || process.env["CI"] !== undefined), () => {
  it("begins with the violation, and steps with the keys", async () => {
    const { page, problems } = await open(longRun(30))
    expect(await page.locator("header").textContent()).toContain("Agreement is violated: Both servers have the same number.")
    await soon(() => heading(page)).toBe("30  Count")
    await page.keyboard.press("ArrowUp")
    await soon(() => heading(page)).toBe("29  Count")
    await page.keyboard.press("Home")
    await soon(() => heading(page)).toBe("Initial state")
    await page.keyboard.press("j")
    await soon(() => page.locator(".details").textContent()).toContain("number0 1")
    await soon(() => page.url()).toMatch(/#step-1$/)
    expect(problems).toEqual([])
  })

  it("marks the false part of the violated formula", async () => {
    const within = [{ name: "Agreement", before: "\\A s \\in Server : ", part: "number[s] < 3", after: "" }]
    const formula = { text: "number[s] < 3", value: false, parts: [{ text: "s = <b>1</b>" }], within }
    const { page } = await open({ ...longRun(30), violations: [{ property: "Agreement", formula }] })
    await soon(() => page.locator("header mark").allTextContents()).toEqual(["number[s] < 3"])
    expect(await page.locator("header .formula").textContent()).toContain("s = <b>1</b>")
  })

  it("opens the step in the address, and the step that is clicked", async () => {
    const { page } = await open(longRun(30), "#step-7")
    await soon(() => heading(page)).toBe("7  Count")
    await page.locator(".actions .row", { hasText: "Write server" }).click()
    await soon(() => heading(page)).toBe("5  Write server")
    await soon(() => page.locator(".messages li").allTextContents()).toEqual([
      "lost server 2 → server 1: number 3",
      "sent server 1 → server 2: number 4",
    ])
  })

  it("finds a zxid", async () => {
    const { page } = await open(longRun(300), "#step-1")
    await page.keyboard.press("/")
    await page.keyboard.type("0xff")
    await soon(() => page.locator(".matches").textContent()).toBe("1 found")
    await page.keyboard.press("Enter")
    await soon(() => heading(page)).toBe("256  Count")
  })

  it("draws only the visible steps of a long run", async () => {
    const { page, problems } = await open(longRun(10_000))
    await soon(() => heading(page)).toBe("10000  Count")
    expect(await page.locator(".actions .row").count()).toBeLessThan(100)
    await page.locator(".timeline").evaluate((element) => (element.scrollTop = 100_000))
    await soon(() => page.locator(".actions .number").first().textContent().then(Number)).toBeGreaterThan(3000)
    expect(problems).toEqual([])
  })

  it.each(["</script><img src=x onerror=alert(1)>", "<b>&amp;\u2028", "$& ${1} `"])("shows %s as text", async (name) => {
    const { page, problems } = await open(longRun(10, name))
    expect(await page.locator("h1").textContent()).toBe(`A run of ${name}`)
    expect(await page.locator(".heading b").first().textContent()).toBe(`${name} 1`)
    expect(await page.locator("#page img, #page h1 b").count()).toBe(0)
    expect(problems).toEqual([])
  })

  it("has no horizontal scroll bar in a narrow window", async () => {
    const { page } = await open(longRun(10), "", { viewport: { width: 400, height: 800 }, colorScheme: "dark" })
    expect(await page.locator("html").evaluate(({ scrollWidth }) => scrollWidth)).toBeLessThanOrEqual(400)
  })

  it("scrolls to the correct protocol and back", async () => {
    const { page } = await open({ ...longRun(10), correctFrom: 1 }, "", { viewport: { width: 300, height: 800 } })
    const left = (): Promise<number> => page.locator(".timeline").evaluate(({ scrollLeft }) => scrollLeft)
    await soon(() => heading(page)).toBe("10  Count")
    await page.keyboard.press("c")
    await soon(left).toBeGreaterThan(0)
    await page.getByRole("button", { name: "Faulty protocol" }).click()
    await soon(left).toBe(0)
  })

  it("shows a result without a run", async () => {
    const run = {
      ...longRun(1),
      violations: [],
      lanes: [],
      steps: [],
      messages: [],
      initial: [],
      tables: [{ title: "Steps", rows: [["action"], ["Write"]] }],
    }
    const { page } = await open(run)
    expect(await page.locator("table").textContent()).toContain("Write")
    expect(await page.locator("nav").count()).toBe(0)
  })
})

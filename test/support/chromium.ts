/**
 * Runs scripts in headless Chromium, as packaged by Debian.
 *
 * @module
 */
import { execFile } from "node:child_process"
import { accessSync, constants, mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { delimiter, join } from "node:path"
import { promisify } from "node:util"

export const executable = (process.env["PATH"] ?? "").split(delimiter).map((folder) => join(folder, "chromium")).find(
  (path) => {
    try {
      accessSync(path, constants.X_OK)
      return true
    } catch {
      return false
    }
  },
)

/** Flags for headless operation without background network traffic. */
export const FLAGS = [
  "--headless",
  "--disable-gpu",
  "--disable-quic",
  "--no-first-run",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
  // Chromium's sandbox does not work as root.
  ...(process.getuid?.() === 0 ? ["--no-sandbox"] : []),
]

/**
 * Runs a script in a page and returns its result.
 *
 * @param script - the body of an async function in the page, which returns plain data.
 * @param libraries - scripts that are loaded before it.
 * @returns `undefined`, after a warning, if Chromium is not on the PATH.
 */
export const inChromium = async (script: string, libraries: ReadonlyArray<string> = []): Promise<unknown> => {
  if (executable === undefined) {
    console.warn("there is no chromium on the PATH, so nothing was drawn: apt-get install chromium")
    return undefined
  }
  const folder = mkdtempSync(join(tmpdir(), "touchstone-chromium-"))
  try {
    const page = join(folder, "page.html")
    writeFileSync(
      page,
      `<!doctype html><meta charset="utf-8"><pre></pre>
${libraries.map((path) => `<script src="file://${path}"></script>`).join("")}
<script>(async () => {${script.replaceAll("</", "<\\/")}})().then(
  (result) => ({ result }), (error) => ({ error: String(error) })
).then((said) => document.querySelector("pre").textContent = encodeURIComponent(JSON.stringify(said)))</script>`,
    )
    // The budget is virtual time, which skips ahead while the page is idle.
    const wanted = ["--virtual-time-budget=600000", "--dump-dom", `--user-data-dir=${join(folder, "profile")}`]
    const { stdout } = await promisify(execFile)(executable, [...FLAGS, ...wanted, `file://${page}`], {
      maxBuffer: 2 ** 28,
    })
    const encoded = /<pre>(.*?)<\/pre>/.exec(stdout)?.[1] ?? ""
    const { error, result } = JSON.parse(decodeURIComponent(encoded) || "{\"error\":\"the page says nothing\"}") as {
      readonly error?: string
      readonly result?: unknown
    }
    if (error !== undefined) throw new Error(error)
    return result
  } finally {
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 })
  }
}

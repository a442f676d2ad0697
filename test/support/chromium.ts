/**
 * Runs scripts in headless Chromium.
 *
 * @module
 */
import { execFile } from "node:child_process"
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { delimiter, join } from "node:path"
import { pathToFileURL } from "node:url"
import { promisify } from "node:util"

const NAMES = ["chromium", "chromium-browser", "google-chrome", "chrome.exe"]

/** Where installers put the browser without adding it to the PATH. */
const INSTALLED = [
  "/Applications/Chromium.app/Contents/MacOS/Chromium",
  "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
  "C:\\Program Files\\Google\\Chrome\\Application\\chrome.exe",
]

const INSTALL: { readonly [platform: string]: string } = {
  darwin: "brew install --cask google-chrome",
  win32: "winget install Google.Chrome",
}

/**
 * The path of Chromium or Chrome.
 *
 * @throws if neither is installed, with the command that installs one.
 */
export const executable = (path = process.env["PATH"] ?? "", elsewhere = INSTALLED): string => {
  const onPath = NAMES.flatMap((name) => path.split(delimiter).map((folder) => join(folder, name)))
  const found = [...onPath, ...elsewhere].find((file) => existsSync(file))
  if (found !== undefined) return found
  const command = INSTALL[process.platform] ?? "sudo apt-get install chromium"
  throw new Error(`The browser tests need Chromium or Chrome, and neither was found. Install it with: ${command}`)
}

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
 */
export const inChromium = async (script: string, libraries: ReadonlyArray<string> = []): Promise<unknown> => {
  const folder = mkdtempSync(join(tmpdir(), "touchstone-chromium-"))
  try {
    const page = join(folder, "page.html")
    writeFileSync(
      page,
      `<!doctype html><meta charset="utf-8"><pre></pre>
${libraries.map((path) => `<script src="${pathToFileURL(path).href}"></script>`).join("")}
<script>(async () => {${script.replaceAll("</", "<\\/")}})().then(
  (result) => ({ result }), (error) => ({ error: String(error) })
).then((said) => document.querySelector("pre").textContent = encodeURIComponent(JSON.stringify(said)))</script>`,
    )
    // The budget is virtual time, which skips ahead while the page is idle.
    const wanted = ["--virtual-time-budget=600000", "--dump-dom", `--user-data-dir=${join(folder, "profile")}`]
    const { stdout } = await promisify(execFile)(executable(), [...FLAGS, ...wanted, pathToFileURL(page).href], {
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

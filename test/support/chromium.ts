/**
 * Finds Chromium, and says how to start it headless.
 *
 * @module
 */
import { existsSync } from "node:fs"
import { delimiter, join } from "node:path"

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

/**
 * Even a headless browser renders its toolbar and its address suggestions as web pages, and keeps a spare renderer.
 * That takes almost half of its CPU time. A browser ignores a feature that it does not know.
 */
const UNUSED_FEATURES = [
  "InitialWebUI",
  "PreloadTopChromeWebUI",
  "SpareRendererForSitePerProcess",
  "WebUIOmniboxAimPopup",
  "WebUIOmniboxFullPopup",
  "WebUIOmniboxPopup",
  "WebUIReloadButton",
]

/** Flags for headless operation without background network traffic. */
export const FLAGS = [
  "--headless",
  "--disable-gpu",
  "--disable-quic",
  "--no-first-run",
  // Otherwise a page may drop the keys that are pressed before its first paint.
  "--allow-pre-commit-input",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
  `--disable-features=${UNUSED_FEATURES.join()}`,
  // Chromium's sandbox does not work as root.
  ...(process.getuid?.() === 0 ? ["--no-sandbox"] : []),
]

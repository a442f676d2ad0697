/**
 * Drives a page in Chromium, including keyboard input, through the DevTools protocol.
 *
 * @module
 */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout } from "node:timers/promises"
import { executable, FLAGS } from "./chromium.ts"

/** The browser's response to a command. */
interface DevToolsResponse {
  readonly id?: number
  readonly result?: { readonly [name: string]: any }
  readonly error?: { readonly message: string }
}

/** A page that is open. */
export interface Page {
  readonly open: (address: string) => Promise<void>
  /** Runs a script that leaves or reloads the page, and waits until the next page has loaded. */
  readonly leaveBy: (script: string) => Promise<void>
  /** Evaluates an expression that does not navigate, and returns its value as plain data. */
  readonly value: (expression: string) => Promise<any>
  /** Waits until an expression of the page is true. */
  readonly until: (expression: string) => Promise<void>
  /** Presses a key, by its name: `Enter`, `a`, `ArrowDown`. */
  readonly press: (key: string) => Promise<void>
  readonly resize: (width: number, height: number) => Promise<void>
  /** Emulates a light screen, a dark screen or print media. */
  readonly showAs: (medium: "light" | "dark" | "print") => Promise<void>
  /** Emulates a reader who prefers reduced motion, until the next `showAs`. */
  readonly reduceMotion: () => Promise<void>
  /** A PNG screenshot of the whole page, or only of the viewport. */
  readonly picture: (isWhole?: boolean) => Promise<Buffer>
}

/** The virtual key codes of keys that the protocol does not recognise by name. */
const CODES: { readonly [key: string]: number } = { Enter: 13, Backspace: 8, Tab: 9, Home: 36 }

/** The end of Chromium's error for a script whose page was replaced before the response arrived. */
const NAVIGATED = "Inspected target navigated or closed"

/** Waits until a starting browser has a tab, and returns the address of its DevTools socket. */
const firstTab = async (profile: string): Promise<string> => {
  const portFile = join(profile, "DevToolsActivePort")
  while (!existsSync(portFile) || !readFileSync(portFile, "utf8").includes("\n")) await setTimeout(20)
  const [port = ""] = readFileSync(portFile, "utf8").split("\n")
  for (;; await setTimeout(20)) {
    const targets = await (await fetch(`http://127.0.0.1:${port}/json`)).json() as ReadonlyArray<{
      readonly type: string
      readonly webSocketDebuggerUrl: string
    }>
    const tab = targets.find(({ type }) => type === "page")
    if (tab !== undefined) return tab.webSocketDebuggerUrl
  }
}

/** Runs a browser for the duration of `use`. */
export const inBrowser = async <A>(use: (page: Page) => Promise<A>): Promise<A> => {
  const command = executable()
  const profile = mkdtempSync(join(tmpdir(), "touchstone-browser-"))
  const browser = spawn(command, [...FLAGS, "--remote-debugging-port=0", `--user-data-dir=${profile}`], {
    // The browser's child processes outlive it, and still write to the profile.
    // They inherit this pipe, so the `close` event waits for them.
    stdio: ["ignore", "pipe", "ignore"],
  })
  browser.stdout.resume()
  const closed = once(browser, "close")
  try {
    const socket = new WebSocket(await firstTab(profile))
    await once(socket, "open")
    const waiting = new Map<number, (response: DevToolsResponse) => void>()
    socket.addEventListener("message", ({ data }) => {
      const response = JSON.parse(String(data)) as DevToolsResponse
      if (response.id !== undefined) waiting.get(response.id)?.(response)
    })
    const send = async (method: string, params: object = {}): Promise<{ readonly [name: string]: any }> => {
      const { error, result = {} } = await new Promise<DevToolsResponse>((resolve) => {
        const id = waiting.size
        waiting.set(id, resolve)
        socket.send(JSON.stringify({ id, method, params }))
      })
      if (error !== undefined) throw new Error(`${method}: ${error.message}`)
      return result
    }
    const value: Page["value"] = async (expression) => {
      const { exceptionDetails, result } = await send("Runtime.evaluate", {
        expression,
        awaitPromise: true,
        // Otherwise the page could open no window.
        userGesture: true,
        returnByValue: true,
      })
      if (exceptionDetails !== undefined) {
        throw new Error(exceptionDetails.exception?.description ?? exceptionDetails.text)
      }
      return result.value
    }
    const until: Page["until"] = async (expression) => {
      // Each poll keeps three processes busy, so a long wait polls less often.
      for (let delay = 20; await value(expression).catch(() => false) !== true; delay = Math.min(100, delay + 2)) {
        await setTimeout(delay)
      }
    }
    return await use({
      value,
      until,
      open: async (address) => {
        await send("Page.navigate", { url: "about:blank" })
        await until(`location.href === "about:blank"`)
        await send("Page.navigate", { url: address })
        await until(`location.href !== "about:blank" && document.readyState === "complete"`)
      },
      leaveBy: async (script) => {
        // Each document has its own time origin, even after a reload.
        const left = await value("performance.timeOrigin")
        await value(script).catch((error: Error) => {
          if (!error.message.endsWith(NAVIGATED)) throw error
        })
        const isLoaded = `performance.getEntriesByType("navigation")[0].loadEventEnd > 0`
        await until(`performance.timeOrigin !== ${left} && ${isLoaded}`)
      },
      press: async (key) => {
        const code = CODES[key] ?? 0
        const typed = key.length === 1 ? { text: key } : key === "Enter" ? { text: "\r" } : {}
        await send("Input.dispatchKeyEvent", { type: "keyDown", key, windowsVirtualKeyCode: code, ...typed })
        await send("Input.dispatchKeyEvent", { type: "keyUp", key, windowsVirtualKeyCode: code })
      },
      resize: async (width, height) =>
        void await send("Emulation.setDeviceMetricsOverride", {
          width,
          height,
          deviceScaleFactor: 1,
          mobile: width < 600,
        }),
      showAs: async (medium) =>
        void await send("Emulation.setEmulatedMedia", {
          media: medium === "print" ? "print" : "screen",
          features: [{ name: "prefers-color-scheme", value: medium === "dark" ? "dark" : "light" }],
        }),
      reduceMotion: async () =>
        void await send("Emulation.setEmulatedMedia", {
          features: [{ name: "prefers-reduced-motion", value: "reduce" }],
        }),
      picture: async (isWhole = true) => {
        const { data } = await send("Page.captureScreenshot", { captureBeyondViewport: isWhole })
        return Buffer.from(data as string, "base64")
      },
    })
  } finally {
    browser.kill()
    await closed
    rmSync(profile, { recursive: true, force: true, maxRetries: 5 })
  }
}

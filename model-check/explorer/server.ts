/**
 * The explorer's HTTP server.
 *
 * It listens on the loopback interface only, but other local users and any page open in the browser can reach that. So
 * every URL contains a secret, the Host header must name this server (against DNS rebinding), and no other origin may
 * read a response.
 *
 * @module
 */
import { randomBytes } from "node:crypto"
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http"
import type { AddressInfo } from "node:net"
import { text } from "node:stream/consumers"
import type { StartingPoint } from "./explorer.ts"
import { explorerPage } from "./page.ts"

/** The server accepts only local connections. */
const LOOPBACK = "127.0.0.1"

/** The modules of the folder `browser`, as JavaScript. */
export interface BrowserModules {
  /** The file name of the module that exports `explore`. */
  readonly main: string
  /** The texts, by file name. */
  readonly files: ReadonlyMap<string, string>
}

/** The interval at which a page asks whether a watched model has changed. */
const POLL_MILLISECONDS = 400

/**
 * The client script that connects the page to this server.
 *
 * A browser opens only six connections to a server, for all its tabs together. So no request stays open: a new one aborts
 * the last, and the page polls for changes.
 *
 * @param version - the number of changes so far, or `undefined` if the model is not watched.
 */
const clientScript = ({ main }: BrowserModules, begins: StartingPoint, version: number | undefined): string => `
import { explore } from "./${main}"
let latest
const send = async (request) => {
  latest?.abort()
  latest = new AbortController()
  const response = await fetch("ask", { method: "POST", body: JSON.stringify(request), signal: latest.signal })
    .catch(() => { throw new Error("touchstone explore is no longer running; start it again.") })
  const answer = await response.json()
  if (!response.ok) throw new Error(answer.error)
  return answer
}
const reload = explore(send, ${JSON.stringify(begins)})
for (let shown = ${version}; shown !== undefined;) {
  await new Promise((resolve) => setTimeout(resolve, ${POLL_MILLISECONDS}))
  const version = await fetch("version").then((response) => response.json()).catch(() => undefined)
  if (version !== shown) reload()
  shown = version
}`

/** A running server. */
export interface RunningServer {
  /** The URL to open. A path may be appended as its fragment. */
  readonly address: string
  /** A single-use URL that redirects to `address`. It is passed to the browser, whose arguments other users can see. */
  readonly ticket: string
  /** Notifies open pages that the model has changed. */
  readonly notifyChange: () => void
  readonly close: () => void
}

/**
 * Starts the server.
 *
 * @param title - the page title.
 * @param port - 0 for any free port.
 * @param browser - the page's modules.
 * @param begins - the page's starting point.
 * @param answer - handles each request from the page. Its errors are shown on the page.
 * @param isWatched - whether the model may change.
 * @returns the server. Rejects if the port cannot be used.
 */
export const serve = async (
  title: string,
  port: number,
  browser: BrowserModules,
  begins: StartingPoint,
  answer: (request: unknown) => Promise<unknown>,
  isWatched = false,
): Promise<RunningServer> => {
  const [secret, ticket] = [randomBytes(24).toString("base64url"), randomBytes(24).toString("base64url")]
  let isOpened = false
  let version = 0
  const modules = new Map(Array.from(browser.files, ([file, text]) => [`/${secret}/${file}`, text]))
  const writeHead = (response: ServerResponse, status: number, type: string, policy = "default-src 'none'") =>
    response.writeHead(status, {
      "content-type": `${type}; charset=utf-8`,
      "content-security-policy": `${policy}; frame-ancestors 'none'; base-uri 'none'; form-action 'none'`,
      "cache-control": "no-store",
      "cross-origin-resource-policy": "same-origin",
      "referrer-policy": "no-referrer",
      "x-content-type-options": "nosniff",
    })
  const handle = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const { headers: { host }, method, url = "" } = request
    if (!hosts.has(host ?? "")) {
      writeHead(response, 403, "text/plain").end("Unexpected Host header.\n")
    } else if (method === "GET" && url === `/${secret}/`) {
      const nonce = randomBytes(16).toString("base64url")
      const policy =
        `default-src 'none'; connect-src 'self'; script-src 'self' 'nonce-${nonce}'; style-src 'nonce-${nonce}'; style-src-attr 'unsafe-inline'`
      const script = clientScript(browser, begins, isWatched ? version : undefined)
      writeHead(response, 200, "text/html", policy).end(explorerPage({ title, script, nonce }))
    } else if (method === "GET" && modules.has(url)) {
      writeHead(response, 200, "text/javascript").end(modules.get(url))
    } else if (method === "GET" && url === `/${ticket}` && !isOpened) {
      isOpened = true
      response.writeHead(302, { location: `/${secret}/`, "cache-control": "no-store" }).end()
    } else if (method === "GET" && url === `/${secret}/version`) {
      writeHead(response, 200, "application/json").end(String(version))
    } else if (method === "POST" && url === `/${secret}/ask`) {
      const [status, body] = await text(request).then(async (json) => [200, await answer(JSON.parse(json))])
        .catch((error: unknown) => [500, { error: error instanceof Error ? error.message : String(error) }])
      writeHead(response, status as number, "application/json").end(JSON.stringify(body))
    } else {
      writeHead(response, 404, "text/plain").end("Not found. Open the URL that touchstone explore printed.\n")
    }
  }
  const server: Server = createServer((request, response) => void handle(request, response))
  await new Promise<void>((resolve, reject) => server.once("error", reject).listen(port, LOOPBACK, resolve))
  const { port: taken } = server.address() as AddressInfo
  const hosts = new Set([`${LOOPBACK}:${taken}`, `localhost:${taken}`])
  const origin = `http://${LOOPBACK}:${taken}`
  return {
    address: `${origin}/${secret}/`,
    ticket: `${origin}/${ticket}`,
    notifyChange: () => {
      version++
    },
    close: () => {
      server.closeAllConnections()
      server.close()
    },
  }
}

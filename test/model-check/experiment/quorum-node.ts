/**
 * A node of a small real store: ABD registers over HTTP and files, with an optional mistake.
 *
 * Arguments: the mistake, the client port, the peer port, and the peer ports of the other nodes.
 *
 * @module
 */
import { createSocket } from "node:dgram"
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs"
import { createServer, get } from "node:http"
import { json } from "node:stream/consumers"

/** A value, with a version by which it sorts. */
interface Entry {
  readonly version: string
  readonly value: string | null
}

const [mistake, clientPort, peerPort, ...peers] = process.argv.slice(2)
const MISSING: Entry = { version: "", value: null }
const entries: Record<string, Entry> = existsSync("data") ? JSON.parse(readFileSync("data", "utf8")) : {}

/** Keeps the newer of two entries, and returns it. */
const merge = (key: string, entry: Entry): Entry => {
  const own = entries[key] ?? MISSING
  if (entry.version <= own.version) return own
  entries[key] = entry
  if (mistake !== "no disk") {
    writeFileSync("next", JSON.stringify(entries))
    renameSync("next", "data")
  }
  return entry
}

const mergeAt = (port: string, ...args: [string, Entry]): Promise<Entry> =>
  new Promise((resolve, reject) => {
    const path = `/${encodeURIComponent(JSON.stringify(args))}`
    get({ host: "127.0.0.1", port, path, signal: AbortSignal.timeout(2_000) }, (response) => {
      resolve(json(response) as Promise<Entry>)
    }).on("error", reject)
  })

/** Sends an entry to a majority of three nodes, and returns the newest that they have. */
const round = async (key: string, entry: Entry): Promise<Entry> => {
  const own = merge(key, entry)
  const other = await Promise.any(peers.map((port) => mergeAt(port, key, entry)))
  return other.version > own.version ? other : own
}

const serve = async (key: string, value?: string): Promise<string | null> => {
  const newest = await round(key, MISSING)
  const version = String(Number(newest.version.slice(0, 8)) + 1).padStart(8, "0") + value
  await round(key, value === undefined ? newest : { version, value })
  return newest.value
}

const listen = (port: string, handle: (key: string, argument: any) => unknown) =>
  createServer(async ({ url = "" }, response) => {
    try {
      const [key, argument] = JSON.parse(decodeURIComponent(url.slice(1)))
      response.end(JSON.stringify(await handle(key, argument)))
    } catch {
      response.writeHead(503).end()
    }
  }).listen(Number(port), "127.0.0.1")

if (mistake === "udp") createSocket("udp4").bind(0, "127.0.0.1")
listen(peerPort, merge)
listen(
  clientPort,
  (key, value) =>
    serve(key, value).catch((error) =>
      mistake === "stale reads" && value === undefined ? merge(key, MISSING).value : Promise.reject(error)
    ),
)
process.stdout.write("started\n")

/**
 * A server for one lock, started by `lock-servers.ts`. Each request is a line, `lock NAME` or `unlock NAME`, and gets a
 * response when it completes.
 *
 * The first argument selects a mode: `careless` grants the lock to the first two clients together, `leased` expires it
 * after the milliseconds in the second argument, and `deaf` never responds.
 *
 * @module
 */
import { type AddressInfo, createServer } from "node:net"
import { createInterface } from "node:readline"
import { setTimeout as pause } from "node:timers/promises"

const [mode, lease] = process.argv.slice(2)
let holder: string | undefined
/** The timer that expires the lease. */
let end: NodeJS.Timeout | undefined
const isTaken = () => holder !== undefined
/** The first two clients to request the lock. */
const first = new Set<string | undefined>()

const respond = async (request: string): Promise<string> => {
  const [what, name] = request.split(" ")
  if (mode === "deaf") return new Promise(() => {})
  if (what === "unlock") {
    const isOwn = holder === name
    if (isOwn) holder = undefined
    return isOwn ? "unlocked" : "not yours"
  }
  if (mode === "careless" && first.size < 2) {
    first.add(name)
    while (first.size < 2) await pause(1)
    return "locked"
  }
  while (isTaken()) await pause(1)
  holder = name
  clearTimeout(end)
  if (mode === "leased") end = setTimeout(() => holder = undefined, Number(lease))
  return "locked"
}

const server = createServer((socket) => {
  socket.on("error", () => socket.destroy())
  createInterface(socket).on("error", () => {}).on(
    "line",
    async (request) => void socket.write(`${await respond(request)}\n`),
  )
}).listen(0, "127.0.0.1", () => process.send?.((server.address() as AddressInfo).port))
process.on("disconnect", () => process.exit())

/**
 * Another program on the machine of a test: a client of its database, or a forwarder of its port, as Docker has one.
 *
 * @module
 */
import { fork } from "node:child_process"
import { once } from "node:events"
import { type AddressInfo, connect, createServer } from "node:net"
import { outside } from "../../../model-check/simulation/base/actor.ts"

type Renamed = Readonly<Record<string, string>>

const start = async (...args: ReadonlyArray<string>) => {
  const child = fork(import.meta.filename, args, { execArgv: [] })
  const [exit, [first]] = [once(child, "exit"), await once(child, "message")]
  return { child, first, [Symbol.asyncDispose]: async () => void await (child.kill(), exit) }
}

/** Connects to PostgreSQL or Redis as `dev-server`. A setup or a final check may await `send`. */
export const otherClient = async (url: string) => {
  const { child, ...rest } = await start("client", url)
  const send = (request: string): Promise<unknown> => {
    const reply = outside(() => once(child, "message"))
    child.send(request)
    return reply
  }
  return { send, ...rest }
}

/**
 * Forwards a port of its own to the server of a URL.
 *
 * @param renamed - the commands of Redis that it replaces, as they are on the wire.
 */
export const forwarder = async (url: string, renamed: Renamed = {}) => {
  const { first, ...rest } = await start("forwarder", url, JSON.stringify(renamed))
  return { url: Object.assign(new URL(url), { port: first }).href, ...rest }
}

const clientOf = async (url: string): Promise<(request: string) => Promise<unknown>> => {
  if (url.startsWith("redis")) {
    const client = await (await import("@redis/client")).createClient({ url, name: "dev-server" }).connect()
    return (request) => client.sendCommand(request.split(" "))
  }
  const client = new (await import("pg")).Client({ connectionString: url, application_name: "dev-server" })
  await client.connect()
  return (request) => client.query(request)
}

const forward = async (port: number, renamed: Renamed): Promise<number> => {
  const server = createServer({ noDelay: true }, (client) => {
    const upstream = connect({ host: "127.0.0.1", port, noDelay: true })
    upstream.on("error", () => client.destroy()).pipe(client)
    client.on("error", () => {}).on("close", () => upstream.destroy()).on("data", (bytes) => {
      const text = Object.entries(renamed).reduce(
        (all, [from, to]) => all.replaceAll(from, () => to),
        bytes.toString("latin1"),
      )
      upstream.write(text, "latin1")
    })
  })
  await once(server.listen(0, "127.0.0.1"), "listening")
  return (server.address() as AddressInfo).port
}

if (import.meta.main) {
  const [role, url, renamed] = process.argv.slice(2)
  process.on("disconnect", () => process.exit())
  if (role === "forwarder") process.send!(await forward(Number(new URL(url).port), JSON.parse(renamed)))
  else {
    const send = await clientOf(url)
    process.on("message", (request: string) => void send(request).then(() => process.send!("done"))).send!("ready")
  }
}

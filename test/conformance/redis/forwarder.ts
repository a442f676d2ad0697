/**
 * A program that forwards a port to Redis, and replaces some commands.
 *
 * @module
 */
import { fork } from "node:child_process"
import { once } from "node:events"
import { type AddressInfo, connect, createServer } from "node:net"

type Renamed = Readonly<Record<string, string>>

/**
 * Forwards a port of its own to the server of a URL.
 *
 * @param renamed - the commands that it replaces, as they are on the wire.
 */
export const forwarder = async (url: string, renamed: Renamed) => {
  const child = fork(import.meta.filename, [url, JSON.stringify(renamed)], { execArgv: [] })
  const [exit, [port]] = [once(child, "exit"), await once(child, "message")]
  return {
    url: Object.assign(new URL(url), { port }).href,
    [Symbol.asyncDispose]: async () => void await (child.kill(), exit),
  }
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
  const [url, renamed] = process.argv.slice(2)
  process.on("disconnect", () => process.exit())
  process.send!(await forward(Number(new URL(url).port), JSON.parse(renamed)))
}

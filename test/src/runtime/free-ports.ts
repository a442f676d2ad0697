import { randomInt } from "node:crypto"
import { once } from "node:events"
import { type AddressInfo, createServer, type Server } from "node:net"

/** Free loopback ports. They are below the ephemeral range, so no outgoing connection takes one before it is used. */
export const freePorts = async (count: number): Promise<ReadonlyArray<number>> => {
  const servers: Array<Server> = []
  while (servers.length < count) {
    const server = createServer()
    const isFree = await new Promise<boolean>((resolve) =>
      server.once("error", () => resolve(false)).listen(randomInt(10_000, 32_000), "127.0.0.1", () => resolve(true))
    )
    if (isFree) servers.push(server)
  }
  const ports = servers.map((server) => (server.address() as AddressInfo).port)
  await Promise.all(servers.map((server) => once(server.close(), "close")))
  return ports
}

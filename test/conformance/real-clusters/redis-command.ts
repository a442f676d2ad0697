import { createClient } from "@redis/client"

const connect = (port: number) =>
  createClient({ RESP: 2, socket: { host: "127.0.0.1", port, reconnectStrategy: false } })
    .on("error", () => connections.delete(port))
    .connect()

/** By port. Each ends with its server or proxy. */
const connections = new Map<number, Promise<{ sendCommand: (command: Array<string>) => Promise<unknown> }>>()

/** Sends a command, and never retries it. */
export const redisCommand = async (port: number, ...command: Array<string>): Promise<any> => {
  if (!connections.has(port)) connections.set(port, connect(port))
  return (await connections.get(port)!).sendCommand(command)
}

/** The port of the primary, according to a Sentinel. */
export const primaryPort = async (sentinel: number): Promise<number> =>
  Number((await redisCommand(sentinel, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", "store"))[1])

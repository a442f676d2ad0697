/**
 * Allocates the ports of a cluster.
 *
 * @module
 */
import { once } from "node:events"
import { createServer, type Server as Listener, type Socket } from "node:net"
import { invalid } from "../../src/model/validation/definition.ts"

/**
 * Both ranges lie below the ephemeral ports, so that no outgoing connection takes the port of a node that is down. They
 * also end below the default ports of RabbitMQ, CockroachDB, Sentinel and MongoDB. On macOS, a port appears free even
 * if such a server listens on it on all interfaces, and that server would get the calls to a node that is down.
 */
const [FIRST_PORT, RANGE] = [20_000, 2_500]

const MAX_ATTEMPTS = 1_000

/** Listens on a port, unless it is taken. */
const listenOn = (port: number): Promise<Listener | undefined> => {
  const listener = createServer({ allowHalfOpen: true, noDelay: true, pauseOnConnect: true }).listen(port, "127.0.0.1")
  return once(listener, "listening").then(
    () => listener,
    (error) => error.code === "EADDRINUSE" ? undefined : Promise.reject(error),
  )
}

/** A listening proxy, and the free port that its node should listen on. */
export interface ProxiedPort {
  readonly proxy: Listener
  readonly advertise: number
  readonly listen: number
}

/**
 * Finds a pair of free ports at a fixed distance. The proxy holds the first for the life of the cluster, which reserves
 * the second against all other clusters on this machine, even while its node is down.
 *
 * @param accept - receives each connection to the proxy, paused, and the port to forward it to.
 */
export const proxiedPort = async (accept: (socket: Socket, port: number) => void): Promise<ProxiedPort> => {
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
    const advertise = FIRST_PORT + Math.floor(RANGE * Math.random())
    const listen = advertise + RANGE
    const proxy = await listenOn(advertise)
    const trial = proxy && await listenOn(listen)
    if (proxy !== undefined && trial !== undefined) {
      await once(trial.close(), "close")
      return { proxy: proxy.on("connection", (socket) => accept(socket, listen)), advertise, listen }
    }
    proxy?.close()
  }
  throw invalid(`no ports from ${FIRST_PORT} to ${FIRST_PORT + 2 * RANGE} are free; run fewer nodes at a time`)
}

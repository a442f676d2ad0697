/**
 * A TCP proxy that holds back requests or responses on demand, so a test controls the order of arrival on a machine of
 * any speed. The links of an experiment can only hold both directions together.
 *
 * @module
 */
import { once } from "node:events"
import { type AddressInfo, connect, createServer, type Socket } from "node:net"
import type { Address } from "./lock-package.ts"

export interface Link extends Address, Disposable {
  readonly hold: (what: "requests" | "answers") => void
  /** Resumes both directions, and delivers the held data. */
  readonly pass: () => void
}

/** @param server - on 127.0.0.1, and started by the test. */
export const linkTo = async ({ port }: Address): Promise<Link> => {
  const sockets = { requests: new Set<Socket>(), answers: new Set<Socket>() }
  const relay = (from: Socket, to: Socket, all: Set<Socket>): void => {
    all.add(from)
    from.on("data", (data) => to.write(data)).on("error", () => from.destroy()).on("close", () => {
      all.delete(from)
      to.destroy()
    })
  }
  const listener = createServer((client) => {
    const server = connect(port, "127.0.0.1")
    relay(client, server, sockets.requests)
    relay(server, client, sockets.answers)
  }).listen(0, "127.0.0.1")
  await once(listener, "listening")
  const all = (): ReadonlyArray<Socket> => [...sockets.requests, ...sockets.answers]
  return {
    port: (listener.address() as AddressInfo).port,
    hold: (what) => sockets[what].forEach((socket) => socket.pause()),
    pass: () => all().forEach((socket) => socket.resume()),
    [Symbol.dispose]: () => {
      listener.close()
      all().forEach((socket) => socket.destroy())
    },
  }
}

/**
 * Puts a real connection of the test on virtual time, from its first request in the final check until the teardown.
 * Requests stay on that connection, since only its session has the client's login, database and settings.
 *
 * @module
 */
import { Socket } from "node:net"
import { outside } from "../base/actor.ts"
import { Interception } from "../control/interception.ts"
import { isInMemory } from "../control/network-io.ts"
import { onReadOf } from "../control/refused-queries.ts"
import type { Controller } from "../remote/controller.ts"

/** Rewrites the requests of one connection. It runs outside the simulation, one call at a time. */
export interface Relay {
  /** Answers the complete requests. From one that it cannot relay, it returns all bytes, which ends the tap. */
  receive(bytes: Buffer): Promise<Buffer | undefined>
  /** Puts the session back on the real clock. */
  close(): Promise<unknown>
}

/** The relays of a protocol. */
export interface Relays {
  /** Matches the first character of a request, as opposed to that of a login. */
  readonly start: RegExp
  open(server: Socket, deliver: (bytes: Buffer) => void): Relay
}

const tapped = new WeakSet<Socket>()

/** Diverts the data that a socket receives, and returns the function that gives data to its client. */
export const divert = (
  socket: Socket,
  interception: Interception,
  receive: (bytes: Buffer | null) => void,
): (bytes: Buffer | null) => unknown => {
  const push = socket.push.bind(socket)
  interception.replace(socket, "push", (bytes: Buffer | null) => (receive(bytes), true))
  const onRead = onReadOf(socket)
  if (!onRead || isInMemory(socket)) return push
  const { callback, key } = onRead
  // The buffer is reused.
  interception.replace(socket, key, (size: number, bytes: Uint8Array) => receive(Buffer.from(bytes.subarray(0, size))))
  return (bytes: Buffer | null): unknown => bytes === null ? push(null) : callback.call(socket, bytes.length, bytes)
}

/** Returns the function that ends the tap. */
const tap = (socket: Socket, relays: Relays): () => Promise<unknown> => {
  const [write, interception] = [socket.write.bind(socket), new Interception()]
  const server: Socket = Object.assign(new Socket(), { write, ref: () => server, unref: () => server })
  const disconnect = (): void => void outside(() => server.destroy())
  const deliver = divert(socket, interception, (bytes): unknown => {
    if (relay === undefined) return deliver(bytes)
    if (bytes !== null) return outside(() => server.emit("data", bytes))
    disconnect()
    return enqueue(() => deliver(null))
  })
  let relay: Relay | undefined = relays.open(server, deliver)
  let tail: Promise<unknown> = Promise.resolve()
  const enqueue = (job: () => unknown): Promise<unknown> =>
    tail = outside(() => tail.then(job).catch((error) => socket.destroy(error)))
  const close = async (): Promise<void> => {
    await relay?.close()
    relay = undefined
  }

  interception.wrap(socket, "write", (_, __, [chunk, ...rest]) => {
    const bytes = Buffer.from(chunk, typeof rest[0] === "string" ? rest[0] as BufferEncoding : undefined)
    void enqueue(async () => {
      const unsent = relay ? await relay.receive(bytes) : bytes
      if (unsent !== undefined) await close().then(() => write(unsent))
      if (typeof rest.at(-1) === "function") rest.at(-1)()
    })
    return true
  })
  interception.wrap(socket, "end", (end, _, args) => {
    void enqueue(() => close().then(() => Reflect.apply(end, socket, args)))
    return socket
  })
  tapped.add(socket.on("close", disconnect))
  return async () => {
    // The client may write meanwhile, and later writes must not overtake those.
    for (let last; last !== tail;) await (last = enqueue(close))
    interception.restore()
    tapped.delete(socket.off("close", disconnect))
  }
}

/** Taps each real connection to an address that the final check uses. */
export const tapFinalCheck = (network: Controller, address: string, relays: Relays): void =>
  void network.addresses.taps.set(address, (socket, chunk) => {
    const isChecking = network.phase === "check"
    if (!isChecking || tapped.has(socket)) return false
    // A relay cannot take over in the middle of a login.
    const startsRequest = relays.start.test(String(Buffer.from(chunk.slice(0, 1))))
    if (!startsRequest) return false
    network.didIo(network.scenario, "writes to a real socket")
    const end = outside(() => tap(socket, relays))
    network.teardown(() => {
      network.didIo(network.scenario, "restores a connection of the test")
      return end()
    })
    return true
  })

/**
 * Runs the commands of a tapped connection to Redis in virtual time.
 *
 * @module
 */
import type { Socket } from "node:net"
import type { Actor } from "../base/actor.ts"
import { encode, Framer, isPush } from "../base/resp.ts"
import { backendOf, clockObserver } from "../redis/attachment.ts"
import { nameOf } from "../redis/commands.ts"
import type { Wire } from "../redis/driver.ts"
import { Session } from "../redis/session.ts"
import type { Controller } from "../remote/controller.ts"
import type { Relays } from "./tap.ts"

/** After these, commands and replies no longer correspond. */
const ENDS_TAP = /^(?:[PS]?(?:UN)?SUBSCRIBE|MONITOR|QUIT)$/

const wireOn = (socket: Socket, deliver: (bytes: Buffer) => void): Wire => {
  const framer = new Framer()
  const waiting: Array<(reply: unknown) => void> = []
  socket.on("close", () => waiting.splice(0).forEach((resolve) => resolve(null))).on("data", (bytes: Buffer) => {
    for (const reply of framer.split(bytes)) {
      if (isPush(reply) || waiting.length === 0) deliver(encode(reply, "2"))
      else waiting.shift()!(reply)
    }
  })
  const wire: Wire = {
    send: async (commands) => {
      if (socket.destroyed) return []
      socket.write(Buffer.concat(commands.map(({ args }) => encode(args, "2"))))
      return Promise.all(commands.map(() => new Promise((resolve) => waiting.push(resolve))))
    },
    duplicate: async () => wire,
    close: () => {},
  }
  return wire
}

/** @param resolvesScripts - whether `EVALSHA` needs a known source. Otherwise it runs as it is. */
export const redisRelays = (network: Controller, remote: Actor, resolvesScripts: boolean): Relays => ({
  start: /\*/,
  open: (socket, deliver) => {
    const [backend, framer, wire] = [backendOf(network, remote), new Framer(), wireOn(socket, deliver)]
    const server = backend.serverOf(wire)
    const observer = clockObserver(network, remote.name, network.scenario)
    const session = new Session(server, { take: async () => wire, give: () => {} }, observer)
    const run = (job: (now: number) => Promise<void>) => new Promise<void>((done) => backend.enqueue(job, done))
    return {
      receive: async (bytes) => {
        const commands = framer.split(bytes).map((args) => ({ args: args as Array<Buffer> }))
        const end = commands.findIndex((command) => ENDS_TAP.test(nameOf(command)))
        const unsent = end < 0 ? undefined : commands.splice(end).map(({ args }) => encode(args, "2"))
        const sent = resolvesScripts ? commands.map((command) => backend.scripts.resolve(command, () => [])) : commands
        await run(async (now) => {
          const replies = await session.run(sent, now)
          // Clients of version 3 accept the null of version 2.
          if (!socket.destroyed) deliver(Buffer.concat(replies.map((reply) => encode(reply, "2"))))
        })
        return unsent && Buffer.concat(unsent)
      },
      close: () => run((now) => server.release(now)),
    }
  },
})

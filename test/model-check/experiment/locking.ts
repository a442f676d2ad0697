/**
 * A client that acquires and releases the lock of `lock-server.ts`.
 *
 * @module
 */
import { once } from "node:events"
import { connect } from "node:net"
import type { Client } from "../../../model-check/experiment/index.ts"

export default async ({ call, client, servers }: Client): Promise<void> => {
  const ask = async (what: string) => {
    const socket = connect(servers["lock"] ?? { port: 0 })
    socket.write(`${what} ${client}\n`)
    const [answer] = await once(socket, "data")
    socket.destroy()
    return String(answer).trim()
  }
  await call({ _tag: "Lock" }, async () => {
    await ask("lock")
  })
  await call({ _tag: "Unlock" }, async () => ({ _tag: "UnlockOk", unlocked: await ask("unlock") === "unlocked" }))
}

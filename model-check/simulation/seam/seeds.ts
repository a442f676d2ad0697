/**
 * Notices whether a test file may have seeded a database outside its simulations. If it has not, the option `reset` of
 * another file has erased nothing that it needs. Whatever is not known to be harmless counts, such as a child process
 * or an HTTP request.
 *
 * @module
 */
import { ChildProcess } from "node:child_process"
import { Socket } from "node:net"
import { isSandboxed } from "../base/realms.ts"
import { bindingOf, Interception } from "../control/interception.ts"
import { seeds } from "../control/shared-resets.ts"
import { sparesPostgres } from "./postgres-guard.ts"
import { sparesRedis } from "./redis-guard.ts"
import { bytesOfWrite, isOfClient } from "./socket.ts"

const maySeed = (socket: Socket, args: Array<any>): boolean =>
  isOfClient(socket) && ![sparesRedis, sparesPostgres].some((spares) => spares(bytesOfWrite(args)))

/** Call it on import. It never stops watching. */
export const watchSeeds = (isSimulating: () => boolean): void => {
  // Jest shares these functions among its test files, and a wrapper would keep each file's modules in memory.
  if (isSandboxed) return
  // An earlier module may have seeded through a connection that is still open.
  seeds.mayExist = process.getActiveResourcesInfo().includes("TCPSocketWrap")
  const interception = new Interception()
  const watch = (holder: object, key: string, applies = (_self: any, _args: Array<any>): boolean => true): void =>
    interception.wrap(holder, key, (original, self, args) => {
      seeds.mayExist ||= !isSimulating() && applies(self, args)
      return Reflect.apply(original, self, args)
    })
  watch(Socket.prototype, "_writeGeneric", maySeed)
  watch(ChildProcess.prototype, "spawn")
  watch(bindingOf("spawn_sync"), "spawn")
}

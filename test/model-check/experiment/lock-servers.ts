import { fork } from "node:child_process"
import { once } from "node:events"
import { join } from "node:path"
import type { Server } from "../../../model-check/experiment/index.ts"

/** Starts a lock server in its own process. See `lock-server.ts` for the modes. */
export const lockServer = async (mode = "right", lease = 300): Promise<Server & AsyncDisposable> => {
  const child = fork(join(import.meta.dirname, "lock-server.ts"), [mode, `${lease}`], { execArgv: [] })
  const [port] = await once(child, "message")
  return {
    name: "lock",
    pid: child.pid as number,
    port,
    [Symbol.asyncDispose]: async () => {
      if (child.exitCode !== null || child.signalCode !== null) return
      const exit = once(child, "exit")
      child.kill("SIGKILL")
      await exit
    },
  }
}

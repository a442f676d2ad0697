/**
 * A program that stops in the middle of a search, so that a test can kill it there.
 *
 * @module
 */
import { createClient } from "@redis/client"
import { spawn } from "node:child_process"
import { once } from "node:events"
import { mkdtempDisposableSync, writeSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout as sleep } from "node:timers/promises"
import { Client } from "pg"
import { outside } from "../../../model-check/simulation/base/actor.ts"
import { type ServerOptions, simulate, type SimulationResult } from "../../../model-check/simulation/index.ts"

/** A program with this environment stands for an earlier run of the tests, so this one must not see its resets. */
export const environmentOfEarlierRun = (): NodeJS.ProcessEnv => {
  const folder = mkdtempDisposableSync(join(tmpdir(), "earlier-run-"))
  process.once("exit", folder.remove)
  return { ...process.env, TMPDIR: folder.path }
}

/** Resolves once an execution has sent a request to PostgreSQL or Redis, after a minute of virtual time, and passed. */
export const searchInProgram = async (url: string, options: ServerOptions, request: string) => {
  const child = spawn(process.execPath, [import.meta.filename, url, JSON.stringify(options), request], {
    stdio: ["ignore", "pipe", "inherit"],
    env: environmentOfEarlierRun(),
  })
  const exit = once(child, "exit")
  await Promise.race([once(child.stdout, "data"), exit.then(() => Promise.reject(new Error("the program has ended")))])
  const kill = async (signal: NodeJS.Signals = "SIGKILL"): Promise<void> => void await (child.kill(signal), exit)
  return { kill, [Symbol.asyncDispose]: () => kill() }
}

/** The verdict, or `shared` if the simulation would have passed but for the reset of another. */
export const outcomeInTurn = (result: Promise<SimulationResult>): Promise<string> =>
  result.then(({ verdict }) => verdict, ({ message }) => message.replace(/^Another simulation has reset .*/, "shared"))

const send = async (url: string, request: string): Promise<unknown> => {
  if (url.startsWith("redis")) return (await createClient({ url }).connect()).sendCommand(request.split(" "))
  const client = new Client(url)
  await client.connect()
  return client.query(request)
}

if (import.meta.main) {
  const [url, options, request] = process.argv.slice(2)
  let executions = 0
  await simulate((world) => {
    world.server(url, JSON.parse(options))
    world.process("a", () => sleep(60_000).then(() => send(url, request)))
    for (const name of ["b", "c", "d"]) world.process(name, () => {})
    return async () => {
      // The first executions find the definitions to edit.
      if (++executions < 4) return
      writeSync(1, "searching")
      await outside(() => sleep(600_000))
    }
  }, { maxSeconds: 600, stallSeconds: 600 })
}

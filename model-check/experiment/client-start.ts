/**
 * Starts and monitors the OS process of a client.
 *
 * @module
 */
import { Data, Deferred, Effect, type Scope } from "effect"
import { type ChildProcess, fork } from "node:child_process"
import { fileURLToPath } from "node:url"
import type { ClientMessage, ClientSettings, FaultHappened } from "./client.ts"
import { HistoryFile } from "./history-file.ts"
import { killTrees, signalOnExit } from "./process-tree.ts"

/**
 * A client file is missing, fails to load, or has no function as its default export.
 *
 * @category Errors
 */
export class ClientRefused extends Data.TaggedError("ClientRefused")<{
  readonly file: string
  readonly reason: string
}> {
  override get message(): string {
    return `${this.file} is not a valid client: ${this.reason}`
  }
}

/**
 * A client failed for a reason other than a failed operation: it threw, made no call for too long, or exited.
 *
 * @category Errors
 */
export class ClientFailed extends Data.TaggedError("ClientFailed")<{
  readonly client: number
  /** The 0-based turn, if known. */
  readonly turn: number | undefined
  readonly reason: string
}> {
  override get message(): string {
    return `client ${this.client} failed${this.turn === undefined ? "" : ` in turn ${this.turn}`}: ${this.reason}`
  }
}

/** A running client. */
export interface ClientProcess {
  readonly index: number
  readonly pid: number
  /** Completes when the client has loaded. */
  readonly ready: Effect.Effect<void, ClientRefused | ClientFailed>
  /** Runs its turns. Succeeds with the operation that timed out, if any. */
  readonly run: Effect.Effect<string | undefined, ClientRefused | ClientFailed>
  /** Resumes it after the fault that it was waiting for. */
  readonly resume: (fault: number) => void
  /** Kills it, without reporting a failure. */
  readonly kill: () => void
}

/** In milliseconds; generous, because the machine may be heavily loaded. */
const LOAD_TIMEOUT = 120_000

const host = fileURLToPath(new URL(`client-process.${import.meta.url.endsWith(".ts") ? "ts" : "js"}`, import.meta.url))

/**
 * A killed client's lock may legitimately pass to another client. So record an `Unlock` on its behalf, with an unknown
 * outcome.
 */
const recordUnlock = ({ client, history, owned }: ClientSettings): void => {
  if (!owned.includes("Unlock")) return
  const file = new HistoryFile(history)
  const owner = `client ${client}`
  file.record({ process: `${owner}, dead`, _tag: "Invoked", operation: { _tag: "Unlock", owner } })
  file.close()
}

/**
 * Starts a client, which is killed when the scope closes.
 *
 * @param reached - called when the client reaches the trigger of a fault.
 */
export const startClient = Effect.fnUntraced(function*(
  settings: ClientSettings,
  reached: (fault: number) => void,
): Effect.fn.Return<ClientProcess, never, Scope.Scope> {
  const { operationTimeout, client, file } = settings
  const ready = yield* Deferred.make<void, ClientRefused | ClientFailed>()
  const ended = yield* Deferred.make<string | undefined, ClientRefused | ClientFailed>()
  const fail = (error: ClientRefused | ClientFailed) => {
    Deferred.doneUnsafe(ready, Effect.fail(error))
    Deferred.doneUnsafe(ended, Effect.fail(error))
  }
  const onMessage = (message: ClientMessage) => {
    if (message._tag === "Ready") Deferred.doneUnsafe(ready, Effect.void)
    else if (message._tag === "Reached") reached(message.fault)
    else if (message._tag === "Done") Deferred.doneUnsafe(ended, Effect.succeed(undefined))
    else if (message._tag === "Refused") fail(new ClientRefused({ file: fileURLToPath(file), reason: message.reason }))
    else if (message._tag === "Threw") fail(new ClientFailed({ client, ...message }))
    else if (message.operation !== undefined) Deferred.doneUnsafe(ended, Effect.succeed(message.operation))
    else {
      const reason = `it made no call for ${operationTimeout} ms; if it needs longer, raise operationTimeout`
      fail(new ClientFailed({ client, turn: message.turn, reason }))
    }
  }
  const start = Effect.sync(() =>
    // Do not inherit the test runner's flags.
    fork(host, [JSON.stringify(settings)], { execArgv: [] })
      .on("message", onMessage)
      // Not "exit", which can fire before the client's last message arrives.
      .on("close", (code, signal) => {
        const reason = `its process exited unexpectedly, with ${signal ?? `status ${code}`}`
        fail(new ClientFailed({ client, turn: undefined, reason }))
      })
  )
  const hasExited = (child: ChildProcess) => child.exitCode !== null || child.signalCode !== null
  const child = yield* Effect.acquireRelease(start, (child) =>
    Effect.callback<void>((resume) => {
      if (hasExited(child)) return resume(Effect.void)
      child.on("exit", () => resume(Effect.void)).kill("SIGKILL")
    }))
  yield* Effect.acquireRelease(
    Effect.sync(() => signalOnExit("KILL", [child.pid as number])),
    (release) => Effect.sync(release),
  )
  const send = (message: FaultHappened | "begin") => {
    // The client may have exited, or be about to.
    if (child.connected) child.send(message, () => {})
  }
  return {
    index: client,
    pid: child.pid as number,
    ready: Effect.timeoutOrElse(Deferred.await(ready), {
      duration: LOAD_TIMEOUT,
      orElse: () =>
        Effect.fail(new ClientRefused({ file: fileURLToPath(file), reason: "it did not load within two minutes" })),
    }),
    run: Effect.andThen(Effect.sync(() => send("begin")), Deferred.await(ended)),
    resume: (fault) => send({ fault }),
    kill: () => {
      Deferred.doneUnsafe(ended, Effect.succeed(undefined))
      killTrees(child.pid as number)
      recordUnlock(settings)
    },
  }
})

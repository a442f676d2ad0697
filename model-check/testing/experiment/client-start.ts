/**
 * Starting the process of a client, and hearing what becomes of it.
 *
 * @module
 */
import { Data, Deferred, Effect, type Scope } from "effect"
import { type ChildProcess, fork } from "node:child_process"
import { fileURLToPath } from "node:url"
import type { ClientMessage, ClientSettings, FaultHappened } from "./client.ts"
import { HistoryFile } from "./history-file.ts"
import { killTree, whenThisEnds } from "./process-tree.ts"

/** A client's file is none: it is missing, does not load, or exports no function. */
export class ClientRefused extends Data.TaggedError("ClientRefused")<{
  readonly file: string
  readonly reason: string
}> {
  override get message(): string {
    return `${this.file} is no client: ${this.reason}`
  }
}

/** A client did not do what it is there for: it threw something of its own, went on for too long without asking anything, or ended. */
export class ClientFailed extends Data.TaggedError("ClientFailed")<{
  readonly client: number
  /** The turn, the first being 0; `undefined` if that is not known. */
  readonly turn: number | undefined
  readonly reason: string
}> {
  override get message(): string {
    return `client ${this.client} failed${this.turn === undefined ? "" : ` in turn ${this.turn}`}: ${this.reason}`
  }
}

/** A client that runs. */
export interface ClientProcess {
  readonly pid: number
  /** Is over when it waits to begin. */
  readonly ready: Effect.Effect<void, ClientRefused | ClientFailed>
  /** Lets it take its turns. Says which operation it has given up, if it has. */
  readonly run: Effect.Effect<string | undefined, ClientRefused | ClientFailed>
  /** Lets it go on where it has waited for a fault. */
  readonly goOn: (fault: number) => void
  /** Kills it, which is no failure of the client's. */
  readonly kill: () => void
}

/** In milliseconds. The machine may have much else to do. */
const LOADS_WITHIN = 120_000

const host = fileURLToPath(new URL(`client-process.${import.meta.url.endsWith(".ts") ? "ts" : "js"}`, import.meta.url))

/**
 * Nobody relies on the lock of a dead client any more: from now on it may go to another one. So it is recorded as if somebody else had asked to unlock it,
 * and never heard of that.
 */
const bury = ({ client, history, owned }: ClientSettings): void => {
  if (!owned.includes("Unlock")) return
  const file = new HistoryFile(history)
  const owner = `client ${client}`
  file.record({ process: `${owner}, dead`, _tag: "Invoked", operation: { _tag: "Unlock", owner } })
  file.close()
}

/**
 * Starts a client, which is killed when the scope ends.
 *
 * @param reached - is told for which fault it waits.
 */
export const startClient = Effect.fnUntraced(function*(
  settings: ClientSettings,
  reached: (fault: number) => void,
): Effect.fn.Return<ClientProcess, never, Scope.Scope> {
  const { answersWithin, client, file } = settings
  const ready = yield* Deferred.make<void, ClientRefused | ClientFailed>()
  const ended = yield* Deferred.make<string | undefined, ClientRefused | ClientFailed>()
  const fail = (error: ClientRefused | ClientFailed) => {
    Deferred.doneUnsafe(ready, Effect.fail(error))
    Deferred.doneUnsafe(ended, Effect.fail(error))
  }
  const heard = (message: ClientMessage) => {
    if (message._tag === "Ready") Deferred.doneUnsafe(ready, Effect.void)
    else if (message._tag === "Reached") reached(message.fault)
    else if (message._tag === "Done") Deferred.doneUnsafe(ended, Effect.succeed(undefined))
    else if (message._tag === "Refused") fail(new ClientRefused({ file: fileURLToPath(file), reason: message.reason }))
    else if (message._tag === "Threw") fail(new ClientFailed({ client, ...message }))
    else if (message.operation !== undefined) Deferred.doneUnsafe(ended, Effect.succeed(message.operation))
    else {
      const reason = `it called nothing for ${answersWithin} ms; if it needs longer, give a larger answersWithin`
      fail(new ClientFailed({ client, turn: message.turn, reason }))
    }
  }
  const start = Effect.sync(() =>
    // What the test runner is started with is not for the client. Node 22 would warn of each that it takes away its types.
    fork(host, [JSON.stringify(settings)], { execArgv: ["--disable-warning=ExperimentalWarning"] })
      .on("message", heard)
      // Not "exit", which may come before the last that it has told.
      .on("close", (code, signal) => {
        const reason = `its process has ended by itself, with ${signal ?? `status ${code}`}`
        fail(new ClientFailed({ client, turn: undefined, reason }))
      })
  )
  const isOver = (child: ChildProcess) => child.exitCode !== null || child.signalCode !== null
  const child = yield* Effect.acquireRelease(start, (child) =>
    Effect.callback<void>((resume) => {
      if (isOver(child)) return resume(Effect.void)
      child.on("exit", () => resume(Effect.void)).kill("SIGKILL")
    }))
  yield* Effect.acquireRelease(
    Effect.sync(() => whenThisEnds("KILL", [child.pid as number])),
    (release) => Effect.sync(release),
  )
  const say = (message: FaultHappened | "begin") => {
    // It may have ended, or be about to.
    if (child.connected) child.send(message, () => {})
  }
  return {
    pid: child.pid as number,
    ready: Effect.timeoutOrElse(Deferred.await(ready), {
      duration: LOADS_WITHIN,
      orElse: () =>
        Effect.fail(new ClientRefused({ file: fileURLToPath(file), reason: "it does not load within two minutes" })),
    }),
    run: Effect.andThen(Effect.sync(() => say("begin")), Deferred.await(ended)),
    goOn: (fault) => say({ fault }),
    kill: () => {
      Deferred.doneUnsafe(ended, Effect.succeed(undefined))
      killTree(child.pid as number)
      bury(settings)
    },
  }
})

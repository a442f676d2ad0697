/**
 * A pool of OS processes that host nodes. They are reused, because starting one takes longer than running a schedule.
 *
 * @module
 */
import { type ChildProcess, fork } from "node:child_process"
import { once } from "node:events"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { bundled } from "../../../docs/demo/cluster.ts"

/** A message from a host: an outgoing network message, or the result of a call. */
export type FromHost =
  | { readonly _tag: "Sent"; readonly to: string; readonly text: string }
  | { readonly _tag: "Returned"; readonly call: number; readonly value?: unknown; readonly error?: string }

/** A message to a host: an incoming network message, or a call. */
export type ToHost =
  | { readonly _tag: "Arrived"; readonly from: string; readonly text: string }
  | { readonly _tag: "Called"; readonly call: number; readonly method: string; readonly args: ReadonlyArray<any> }

/** An OS process that hosts one node at a time. */
export class NodeHost {
  readonly #process: ChildProcess
  readonly #returns = new Map<number, PromiseWithResolvers<any>>()
  #calls = 0
  /** Called for each message that the node sends. */
  sent: (to: string, text: string) => void = () => {}

  constructor(program: string) {
    this.#process = fork(program, { execArgv: [] })
    this.#process.on("message", (message: FromHost) => {
      if (message._tag === "Sent") return this.sent(message.to, message.text)
      const returned = this.#returns.get(message.call)
      this.#returns.delete(message.call)
      if (message.error === undefined) returned?.resolve(message.value)
      else returned?.reject(new Error(message.error))
    })
    this.#process.on("exit", () => {
      for (const { reject } of this.#returns.values()) reject(new Error("the process has ended"))
    })
  }

  /** Calls a method: see `scheduled-process.ts`. */
  call(method: string, ...args: ReadonlyArray<unknown>): Promise<any> {
    const returned = Promise.withResolvers<any>()
    const call = ++this.#calls
    this.#returns.set(call, returned)
    this.#send({ _tag: "Called", call, method, args })
    return returned.promise
  }

  /** Delivers a message to the node. */
  receive(from: string, text: string): void {
    this.#send({ _tag: "Arrived", from, text })
  }

  /** Kills the process. Messages that it has sent stay in flight. */
  async kill(): Promise<void> {
    if (this.#process.exitCode !== null || this.#process.signalCode !== null) return
    const ended = once(this.#process, "exit")
    this.#process.kill("SIGKILL")
    await ended
  }

  #send(message: ToHost): void {
    this.#process.send(message, () => {})
  }
}

/** The hosts of a test. */
export class HostPool implements AsyncDisposable {
  readonly #folder: string
  readonly #program: string
  readonly #all = new Set<NodeHost>()
  readonly #idle: Array<NodeHost> = []

  private constructor(folder: string, program: string) {
    this.#folder = folder
    this.#program = program
  }

  /** Bundles the hosts' program, and creates an empty pool. */
  static async prepare(): Promise<HostPool> {
    const folder = mkdtempSync(join(tmpdir(), "touchstone-players-"))
    return new HostPool(folder, await bundled(join(import.meta.dirname, "scheduled-process.ts"), folder))
  }

  /** Takes an idle host, or starts a new one. */
  take(): NodeHost {
    const host = this.#idle.pop() ?? new NodeHost(this.#program)
    this.#all.add(host)
    return host
  }

  /** Stops a host's node, and returns the host to the pool. */
  async release(host: NodeHost): Promise<void> {
    host.sent = () => {}
    await host.call("end")
    this.#idle.push(host)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#all].map((host) => host.kill()))
    rmSync(this.#folder, { recursive: true, force: true })
  }
}

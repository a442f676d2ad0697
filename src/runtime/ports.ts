/**
 * Ports: all that a process asks of the world, each a service of Effect. Time is one that Effect has: its `Clock`, by which timers fire.
 *
 * @module
 */
import { Context, Data, type Effect, type Scope } from "effect"

/** A store did not read or write. Nothing that depends on it has left the process. */
export class StoreFailed extends Data.TaggedError("StoreFailed")<{
  readonly doing: "open" | "read" | "write"
  readonly reason: string
  readonly cause?: unknown
}> {
  override get message(): string {
    return `the store does not ${this.doing}: ${this.reason}`
  }
}

/** A process cannot be reached where it should be. */
export class ListenFailed extends Data.TaggedError("ListenFailed")<{
  readonly address: string
  readonly reason: string
}> {
  override get message(): string {
    return `nothing can listen on ${this.address}: ${this.reason}`
  }
}

/** A peer has sent something that the process does not understand. It has no effect. */
export class Nonsense extends Data.TaggedError("Nonsense")<{
  readonly from: string
  readonly reason: string
}> {
  override get message(): string {
    return `invalid input from ${this.from}: ${this.reason}`
  }
}

/** Takes a text from a process, and completes when there is room for more. After a failure the peer may be disconnected. */
export type Receive = (from: string, text: string) => Effect.Effect<void, Nonsense>

/** Answers the question of another process immediately, or not at all. */
export type AnswerPeer = (from: string, question: string) => string | undefined

/**
 * Carries texts between processes. What two of them send each other over one connection arrives in order; a text may be lost, and its sender is
 * not told. Those who need more ask for it again.
 */
export class Transport extends Context.Service<Transport, {
  /** Lets others reach the process `name`, until the scope ends. */
  readonly listen: (
    name: string,
    receive: Receive,
    answer?: AnswerPeer,
  ) => Effect.Effect<void, ListenFailed, Scope.Scope>
  /** Sends at once, or not at all. */
  readonly send: (from: string, to: string, text: string) => Effect.Effect<void>
  /**
   * Asks another process a question, and waits briefly for its answer. A process that starts asks its peers whether they
   * accept its log. Without this function, it finds out with its first message.
   */
  readonly ask?: (from: string, to: string, question: string) => Effect.Effect<string | undefined>
  /** The size of the largest text that peers accept, in bytes. An input that would send a larger one is rejected. */
  readonly messageBytes?: number
}>()("touchstone/runtime/Transport") {}

/** Changes of a store: a text for each key, or `null` where there is to be none. */
export type Changes = ReadonlyMap<string, string | null>

/** Keeps texts by their keys, over a crash of the process. */
export class Store extends Context.Service<Store, {
  /** All that is kept under keys that begin so, in the order of the keys. */
  readonly read: (prefix: string) => Effect.Effect<ReadonlyArray<readonly [key: string, text: string]>, StoreFailed>
  /**
   * Makes all changes or none. They outlive the process; if they are `forced`, they and all before them are on the disk when this is over, and outlive
   * the machine.
   */
  readonly write: (changes: Changes, forced: boolean) => Effect.Effect<void, StoreFailed>
  /** Writes a consistent copy of the store to a new file, if this kind of store can. */
  readonly backup?: (file: string) => Effect.Effect<void, StoreFailed>
}>()("touchstone/runtime/Store") {}

/** The environment of a process: the application around it. Where it fails, it is asked again, a little later each time. */
export class Environment extends Context.Service<Environment, {
  /** The inputs that it chooses when they are due. */
  readonly inputs: ReadonlyArray<string>
  /** Chooses the arguments of an input. */
  readonly choose: (input: string, instance: string, state: unknown) => Effect.Effect<unknown, unknown>
  /** Takes a reply. */
  readonly reply: (instance: string, value: unknown) => Effect.Effect<void, unknown>
  /** Is told the state of an instance after each step that changes it, and after a restart: when it is durable, and before the next one. */
  readonly changed: (instance: string, state: unknown) => Effect.Effect<void, unknown>
}>()("touchstone/runtime/Environment") {}

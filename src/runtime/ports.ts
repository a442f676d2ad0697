/**
 * The Effect services that a node needs. Timers use Effect's own `Clock`.
 *
 * @module
 */
import { Context, Data, type Effect, type Scope } from "effect"

/**
 * A store failed to open, read or write. No effect that depends on the write has left the process.
 *
 * If `doing` is `end`, the store is intact: {@link ProcessNode.end} has refused to erase unfinished work.
 *
 * @category Errors
 */
export class StoreFailed extends Data.TaggedError("StoreFailed")<{
  readonly doing: "open" | "read" | "write" | "end"
  readonly reason: string
  readonly cause?: unknown
}> {
  override get message(): string {
    return this.doing === "end" ? this.reason : `the store failed to ${this.doing}: ${this.reason}`
  }
}

/**
 * A process cannot listen on its address.
 *
 * @category Errors
 */
export class ListenFailed extends Data.TaggedError("ListenFailed")<{
  readonly address: string
  readonly reason: string
}> {
  override get message(): string {
    return `cannot listen on ${this.address}: ${this.reason}`
  }
}

/**
 * A peer has sent malformed input, which was discarded.
 *
 * @category Errors
 */
export class MalformedMessage extends Data.TaggedError("Nonsense")<{
  readonly from: string
  readonly reason: string
}> {
  override get message(): string {
    return `invalid input from ${this.from}: ${this.reason}`
  }
}

/**
 * Receives a text from a peer, and completes when there is room for more. After a failure the peer may be disconnected.
 *
 * @category Transport
 */
export type Receive = (from: string, text: string) => Effect.Effect<void, MalformedMessage>

/**
 * Answers a peer's question synchronously, or returns `undefined`.
 *
 * @category Transport
 */
export type AnswerPeer = (from: string, question: string) => string | undefined

/**
 * Carries texts between processes. Texts on one connection arrive in order. A text may be lost without notice; the
 * runtime retransmits where the system needs that.
 *
 * @category Transport
 */
export class Transport extends Context.Service<Transport, {
  /** Receives texts for the process `name`, until the scope closes. */
  readonly listen: (
    name: string,
    receive: Receive,
    answer?: AnswerPeer,
  ) => Effect.Effect<void, ListenFailed, Scope.Scope>
  /** Sends a text without waiting, or drops it. */
  readonly send: (from: string, to: string, text: string) => Effect.Effect<void>
  /**
   * Asks another process a question, and waits briefly for its answer. A process that starts asks its peers whether they
   * accept its log. Without this function, it finds out with its first message, and its log is known only to the
   * peers that receive its messages.
   */
  readonly ask?: (
    from: string,
    to: string,
    question: string,
    /** @internal The result if the peer is reached, but has no answer. Only TCP can tell. */
    fallback?: string,
  ) => Effect.Effect<string | undefined>
  /** The size of the largest text that peers accept, in bytes. An input that would send a larger one is rejected. */
  readonly messageBytes?: number
  /**
   * Whether texts wait in sockets until the event loop polls them. A node then yields before an fsync, to receive them.
   * Otherwise it does not, since a test's virtual clock could advance in the middle of its step.
   *
   * @internal
   */
  readonly usesSockets?: boolean
}>()("touchstone/runtime/Transport") {}

/**
 * A batch of changes: the new text for each key, or `null` to delete it.
 *
 * @category Storage
 */
export type Changes = ReadonlyMap<string, string | null>

/**
 * A key-value store that survives a crash of the process.
 *
 * @category Storage
 */
export class Store extends Context.Service<Store, {
  /** All entries whose key starts with the prefix, in key order. */
  readonly read: (prefix: string) => Effect.Effect<ReadonlyArray<readonly [key: string, text: string]>, StoreFailed>
  /**
   * Applies the changes atomically. They survive a crash of the process. If `forced`, they and all earlier changes are
   * fsynced on return, and survive a power failure too.
   */
  readonly write: (changes: Changes, forced: boolean) => Effect.Effect<void, StoreFailed>
  /** Writes a consistent copy of the store to a new file, if this kind of store can. */
  readonly backup?: (file: string) => Effect.Effect<void, StoreFailed>
}>()("touchstone/runtime/Store") {}

/**
 * The application around a process. A call that fails is retried with backoff; `choose`, only while its input is due.
 *
 * @category Application
 */
export class Environment extends Context.Service<Environment, {
  /** The inputs that the application supplies when they are due. */
  readonly inputs: ReadonlyArray<string>
  /** Returns the arguments of an input. */
  readonly choose: (input: string, instance: string, state: unknown) => Effect.Effect<unknown, unknown>
  /** Receives a reply. */
  readonly reply: (instance: string, value: unknown) => Effect.Effect<void, unknown>
  /**
   * Receives the state of an instance after each step that changes it, and after a restart: in order, once it is
   * durable. It must not mutate the state; the layer `environment` passes a copy to its callback.
   */
  readonly changed: (instance: string, state: unknown) => Effect.Effect<void, unknown>
}>()("touchstone/runtime/Environment") {}

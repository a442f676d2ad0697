/**
 * An in-memory network and store, for processes that run in one program, such as a test. With Effect's `TestClock`, the
 * test controls time too.
 *
 * @module
 */
import { Effect, Layer, Queue } from "effect"
import { isAboutInstances } from "./delivery/lost-instances.ts"
import { type AnswerPeer, MalformedMessage, type Receive, Store, Transport } from "./ports.ts"

/** The maximum number of messages in flight to a process. Further ones are dropped. */
const MAX_IN_FLIGHT = 100_000

/**
 * An in-memory network between all processes that share the layer.
 *
 * @param copies - how many copies of a message are delivered: 0 to lose it, more than 1 to duplicate it. Default: 1.
 * @category Transport
 *
 * @example
 * ```ts
 * import { inMemoryNetwork, Transport } from "touchstone/runtime"
 * import { Effect } from "effect"
 *
 * const heard: Array<string> = []
 * const told = Effect.gen(function*() {
 *   const { listen, send } = yield* Transport
 *   yield* listen("b", (from, text) => Effect.sync(() => heard.push(`${from}: ${text}`)))
 *   yield* send("a", "b", "hello")
 *   yield* Effect.yieldNow
 * })
 * await Effect.runPromise(Effect.provide(Effect.scoped(told), inMemoryNetwork()))
 * heard // => ["a: hello"]
 * ```
 */
export const inMemoryNetwork = (
  copies: (from: string, to: string) => number = () => 1,
): Layer.Layer<Transport> => {
  const inboxes = new Map<string, Queue.Queue<readonly [from: string, text: string]>>()
  const answers = new Map<string, AnswerPeer | undefined>()
  const deliver = (receive: Receive) => ([from, text]: readonly [string, string]) =>
    Effect.catch(receive(from, text), (error: MalformedMessage) => Effect.logWarning(error.message))
  return Layer.succeed(Transport)({
    listen: (name, receive, answer) =>
      Effect.gen(function*() {
        const inbox = yield* Queue.dropping<readonly [string, string]>(MAX_IN_FLIGHT)
        yield* Effect.acquireRelease(
          Effect.sync(() => {
            inboxes.set(name, inbox)
            answers.set(name, answer)
          }),
          () => Effect.sync(() => inboxes.get(name) === inbox && inboxes.delete(name) && answers.delete(name)),
        )
        yield* Effect.forkScoped(Effect.forever(Effect.flatMap(Queue.take(inbox), deliver(receive))))
      }),
    // The other requests can only reject a start, and a test may want to run such a process.
    ask: (from, to, request) =>
      Effect.sync(() => isAboutInstances(request) ? answers.get(to)?.(from, request) : undefined),
    send: (from, to, text) =>
      Effect.suspend(() => {
        const inbox = inboxes.get(to)
        return inbox === undefined
          ? Effect.void
          : Queue.offerAll(inbox, Array.from({ length: copies(from, to) }, () => [from, text] as const))
      }),
  })
}

/**
 * An in-memory store.
 *
 * @param contents - the stored entries. Pass the same map to a restarted process to simulate a disk.
 * @category Storage
 *
 * @example
 * ```ts
 * import { inMemoryStore, Store } from "touchstone/runtime"
 * import { Effect } from "effect"
 *
 * const contents = new Map([["a/1", "x"]])
 * const layer = inMemoryStore(contents)
 * Effect.runSync(Effect.provide(Store.use(({ write }) => write(new Map([["a/1", null], ["a/2", "y"]]), true)), layer))
 * contents // => new Map([["a/2", "y"]])
 * ```
 */
export const inMemoryStore = (contents: Map<string, string> = new Map()): Layer.Layer<Store> =>
  Layer.succeed(Store)({
    read: (prefix) =>
      Effect.sync(() =>
        [...contents].filter(([key]) => key.startsWith(prefix)).toSorted(([one], [other]) => one < other ? -1 : 1)
      ),
    write: (changes) =>
      Effect.sync(() => {
        for (const [key, text] of changes) {
          if (text === null) contents.delete(key)
          else contents.set(key, text)
        }
      }),
  })

/**
 * The event queue of a node. Messages, timers and the application's calls all wait in it, and one fiber runs them.
 *
 * @module
 */
import { Data, Deferred, Effect, Queue } from "effect"
import type { Ticker } from "../ticker.ts"

/** The capacity of the event queue. Producers wait when it is full. */
const QUEUE_CAPACITY = 1_000

/**
 * A node was closed, or has stopped after a failure. To the protocol, either is a crash.
 *
 * @category Errors
 */
export class NodeStopped extends Data.TaggedError("NodeStopped")<{
  readonly node: string
  readonly reason: string
  readonly cause?: unknown
}> {
  /** The operation of a failed call may be in the log, and then continues after a restart. */
  readonly mayTakeEffect: boolean = true

  override get message(): string {
    return `${this.node} has stopped: ${this.reason}`
  }
}

/** The pending events of a node, until it stops. */
export class EventQueue {
  /** Fails when the node stops. */
  readonly stopped = Deferred.makeUnsafe<never, NodeStopped>()
  readonly tasks: Queue.Queue<() => void>
  /** The application's pending calls. Racing each against `stopped` would cost it two fibers. */
  readonly #calls = new Set<Deferred.Deferred<any, any>>()
  readonly #ticker: Ticker

  static readonly make = (ticker: Ticker): Effect.Effect<EventQueue> =>
    Effect.map(Queue.bounded<() => void>(QUEUE_CAPACITY), (tasks) => new EventQueue(tasks, ticker))

  private constructor(tasks: Queue.Queue<() => void>, ticker: Ticker) {
    this.tasks = tasks
    this.#ticker = ticker
  }

  offer(task: () => void): Effect.Effect<boolean> {
    this.#ticker.wake()
    return Queue.offer(this.tasks, task)
  }

  /** Runs a callback between steps. Waits until `done` is completed, or the node stops. */
  betweenSteps<A, E = never>(task: (done: Deferred.Deferred<A, any>) => void): Effect.Effect<A, E | NodeStopped> {
    return Effect.suspend(() => {
      if (Deferred.isDoneUnsafe(this.stopped)) return Deferred.await(this.stopped)
      const done = Deferred.makeUnsafe<A, E | NodeStopped>()
      this.#calls.add(done)
      const result = Effect.andThen(this.offer(() => task(done)), Deferred.await(done))
      return Effect.ensuring(result, Effect.sync(() => this.#calls.delete(done)))
    })
  }

  /** Fails all pending and later calls. */
  stop(error: NodeStopped): Effect.Effect<void> {
    return Effect.uninterruptible(Effect.gen({ self: this }, function*() {
      yield* Deferred.fail(this.stopped, error)
      for (const done of this.#calls) yield* Deferred.fail(done, error)
      // Releases the callers that wait for room.
      yield* Queue.shutdown(this.tasks)
    }))
  }
}

/**
 * The interface through which an application calls a running node.
 *
 * @module
 */
import { Deferred, Effect } from "effect"
import type { InvalidDefinition } from "../../model/errors.ts"
import { invalid } from "../../model/validation/definition.ts"
import { deepCopy } from "../../model/values/copy.ts"
import { show, showThrown } from "../../model/values/show.ts"
import { invalidName } from "../delivery/frame.ts"
import { limitReached } from "../instances/instance-limit.ts"
import { type Instances, MessageTooLarge } from "../instances/instances.ts"
import { Store, StoreFailed } from "../ports.ts"
import { type RecordedEvent, recordedTrace } from "../storage/journal.ts"
import { traversing } from "./call-errors.ts"
import type { NodeStopped } from "./event-queue.ts"
import { failWaiters, MAIN, type StartedNode } from "./node-parts.ts"
import { InputIgnored } from "./waiters.ts"

type Values = { readonly [name: string]: unknown }

/**
 * A running process with the state `S` and the replies `R`. The `instance` of each method defaults to `main`.
 *
 * - **A step is persisted before its messages are sent**, and before `node.state()` shows it. A write is fsynced only
 *   if a `durable` field has changed or an instance starts. `unforced` fields outlive the process, but perhaps not the
 *   machine.
 * - **The network is the one that your system assumes.** If it loses no messages, each is retransmitted until it
 *   arrives, and delivered once; if it is FIFO, so is the runtime. After a failure of the whole machine, a message that
 *   changed no durable field may arrive twice. Shipped protocols make one exception, for absent peers.
 * - **A crash at any moment is a crash of the model**, and so is `node.close()`. All instances then restart from the
 *   log.
 * - **State and messages are read back as they were written,** or the step throws.
 *
 * **Absent peers.** On a network without loss, a sender keeps each message until it is acknowledged. If a peer is
 * silent for 5 seconds, a shipped protocol drops the messages that later ones supersede, such as old heartbeats,
 * retries and their responses. An outage of any length then costs a few messages per instance, even one that has ended,
 * or per pending request. A Viewstamped backup that has missed writes gets them by a view change.
 *
 * Your own processes keep every message, and stop at 100,000; if they retry, declare a network with loss. A circuit
 * breaker, a retrier and a service with deadlines likewise keep the outcome of every call. In a composed process, a
 * message counts as yours if it fits the `messages` and `peers` of one of your roles. A node that records a trace drops
 * messages only at that limit, and its trace is then invalid.
 *
 * @category Nodes
 */
export interface ProcessNode<S = any, R = any> {
  readonly name: string
  /**
   * Starts an instance, unless it exists or has ended. For a forgetful process this is the input `open`, and the name
   * must never have been used before.
   *
   * Fails with InvalidDefinition if the name is invalid, or a forgetful process has reached its limit of instances.
   */
  readonly begin: (instance?: string) => Effect.Effect<void, NodeStopped | InvalidDefinition>
  /**
   * Supplies an input. Returns `false` if the process ignores it in its current state.
   *
   * Fails with InvalidDefinition if the process has no such input, the arguments are outside its domain, or it would
   * send a message that exceeds `messageBytes`.
   */
  readonly choose: (
    input: string,
    args?: Values,
    instance?: string,
  ) => Effect.Effect<boolean, NodeStopped | InvalidDefinition>
  /**
   * Supplies an input as `choose` does, and waits for the next reply. If the process labels its replies, it waits for
   * the one whose label is the argument `request`.
   *
   * Fails with InvalidDefinition, and takes no step, if the process has no replies and is not forgetful. A client of a
   * replicated service has one request outstanding, and may repeat its last one after a restart. Meanwhile this fails
   * with InputIgnored, and you should retry it, as {@link askOf} does.
   */
  readonly request: (
    input: string,
    args?: Values,
    instance?: string,
  ) => Effect.Effect<R, NodeStopped | InvalidDefinition | InputIgnored>
  /**
   * A copy of the state of an instance after its last logged step, or `undefined` if there is no such instance. Its cost
   * grows with the state; to follow a large one, use the callback `changed`.
   */
  readonly state: (instance?: string) => Effect.Effect<S | undefined>
  /** The steps of an instance, across all restarts, for validation against the system's model. */
  readonly trace: (instance?: string) => Effect.Effect<ReadonlyArray<RecordedEvent>, StoreFailed | InvalidDefinition>
  /**
   * Deletes an instance, except for its name. Late messages for it are dropped, so end it only when no peer needs a
   * response. The model does not check that, and the names accumulate: `forgetful` is the checked alternative. For an
   * instance that a forgetful process has forgotten, this only removes the trace.
   *
   * A participant of a commit protocol, and the coordinator of two-phase commit or presumed abort, also keep the outcome,
   * and still answer decision requests and acknowledge. They refuse to end an unfinished transaction, with a StoreFailed
   * whose `doing` is `end`: one that is prepared or undecided, that still awaits the input `applied`, or for which the
   * coordinator awaits acknowledgements. If your own callback applies the outcome, call `end` only after it has.
   *
   * If a {@link participant} knows the outcome but has not applied it, as in `commit` or `rollback`, this returns
   * immediately, and the transaction ends once it is applied. A restart before that forgets the call.
   */
  readonly end: (instance?: string) => Effect.Effect<void, NodeStopped | StoreFailed>
  /** Writes a consistent copy of the log to a new file, while the node runs. Only a SQLite store can. */
  readonly backup: (file: string) => Effect.Effect<void, StoreFailed>
  /** Fails when the node stops. */
  readonly stopped: Effect.Effect<never, NodeStopped>
}

const validName = (instance: string): Effect.Effect<void, InvalidDefinition> => {
  const reason = invalidName(instance)
  return reason === undefined ? Effect.void : invalid(reason)
}

const validateInput = ({ instances, name }: StartedNode, input: string, args: unknown, instance: string) =>
  traversing(`an argument of ${input}`, () => {
    if (!instances.isForgetful && !instances.has(instance)) {
      throw invalid(`${name} has no instance ${instance}; call begin first, unless it has ended`)
    }
    const reason = invalidName(instance)
    if (reason !== undefined) throw invalid(reason)
    return instances.argumentsOf(input, args)
  })

/** Applies an input. If the handler throws, no step is taken and the caller gets the error. */
const applyInput = <E>(
  { ended, instances, journal, maxInstances, name }: StartedNode,
  done: Deferred.Deferred<any, E | InvalidDefinition>,
  [instance, input, args, beforeStep]: Parameters<Instances["choose"]>,
): boolean | undefined => {
  try {
    if (ended.has(instance)) return false
    if (instances.isForgetful && input === "open" && !instances.has(instance) && instances.size >= maxInstances) {
      const reason =
        `${name} has ${maxInstances} open instances, and cannot start ${instance}; raise the option instances`
      return void journal.afterwards(Deferred.fail(done, invalid(reason)))
    }
    return instances.choose(instance, input, args, beforeStep)
  } catch (cause) {
    const reason = cause instanceof MessageTooLarge
      ? `${name} rejects the input ${input}: ${cause.message}`
      : `${name} threw on the input ${input} with ${show(args)}: ${showThrown(cause)}`
    journal.afterwards(Deferred.fail(done, invalid(reason)))
    return undefined
  }
}

/** Starts an instance, unless it exists or has ended. Fails if the node already has `limit` others. */
export const beginWithin = (
  { ended, instances, journal, name, queue }: StartedNode,
  instance: string,
  limit: number,
): Effect.Effect<void, NodeStopped | InvalidDefinition> =>
  Effect.andThen(
    validName(instance),
    queue.betweenSteps<void, InvalidDefinition>((done) => {
      if (!instances.has(instance) && !ended.has(instance)) {
        if (instances.size >= limit) {
          return journal.afterwards(Deferred.fail(done, limitReached(name, { instance, limit })))
        }
        instances.begin(instance)
      }
      journal.afterwards(Deferred.succeed(done, undefined))
    }),
  )

/** Erases an instance, and records its name and its outcome, unless its process still has work to do. */
const endInstance = (node: StartedNode, instance: string): Effect.Effect<void, NodeStopped | StoreFailed> =>
  node.queue.betweenSteps<void, StoreFailed>((done) => {
    const { ended, instances, journal, name, process: { ending }, watchers } = node
    const state = instances.latestStateOf(instance)
    const unfinished = state && ending?.unfinished(state)
    if (unfinished !== undefined) {
      const reason = `${name} cannot end ${instance}, since it ${unfinished}; end it once it has finished`
      return journal.afterwards(Deferred.fail(done, new StoreFailed({ doing: "end", reason })))
    }
    if (state !== undefined || !(instances.isForgetful || ended.has(instance))) {
      const outcome = (state && ending?.outcome(state)) ?? ""
      ended.add(instance, outcome)
      journal.put("ended", instance, outcome)
    }
    instances.end(instance)
    failWaiters(node, instance)
    // An instance that has never begun may have watchers too.
    journal.afterwards(Effect.sync(() => watchers.wake([instance])))
    journal.afterwards(Deferred.succeed(done, undefined))
  })

/** The methods of a node. Those that change it run on its event queue. */
export const processNode = (node: StartedNode, store: Store["Service"]): ProcessNode => {
  const { instances, isTraced, journal, name, queue, waiters } = node
  const choose: ProcessNode["choose"] = (input, args = {}, instance = MAIN) =>
    Effect.flatMap(
      validateInput(node, input, args, instance),
      (args) =>
        queue.betweenSteps<boolean, InvalidDefinition>((done) => {
          const isTaken = applyInput(node, done, [instance, input, args])
          if (isTaken !== undefined) journal.afterwards(Deferred.succeed(done, isTaken))
        }),
    )
  const request: ProcessNode["request"] = (input, args = {}, instance = MAIN) =>
    Effect.flatMap(
      validateInput(node, input, args, instance),
      (args) =>
        queue.betweenSteps<any, InputIgnored | InvalidDefinition>((done) => {
          const wait = () => waiters.add(instance, { input, request: args["request"], done })
          if (applyInput(node, done, [instance, input, args, wait]) === true) return
          waiters.take(instance, (waiter) => waiter.done === done)
          journal.afterwards(Deferred.fail(done, new InputIgnored({ node: name, input, instance })))
        }),
    )
  return {
    name,
    begin: (instance = MAIN) =>
      instances.isForgetful ? Effect.asVoid(choose("open", {}, instance)) : beginWithin(node, instance, Infinity),
    choose,
    // Forgetting an instance ends the calls that wait for it.
    request: instances.hasReplies || instances.isForgetful
      ? request
      : () => invalid(`${name} has no replies, so request would wait forever; use choose, or withLock for a lock`),
    state: (instance = MAIN) => Effect.sync(() => deepCopy(instances.stateOf(instance))),
    trace: (instance = MAIN) =>
      isTraced
        ? Effect.provideService(recordedTrace(instance), Store, store)
        : invalid(`${name} records no trace; run it with trace: true`),
    end: (instance = MAIN) =>
      // A malformed name cannot be encoded as a key, and no instance has one.
      !String(instance).isWellFormed() ? Effect.void : Effect.andThen(
        endInstance(node, instance),
        // The instance records no further events, so its trace can be deleted.
        journal.forget(instance),
      ),
    backup: (file) =>
      store.backup?.(file) ?? new StoreFailed({ doing: "write", reason: "this store does not support backups" }),
    stopped: Deferred.await(queue.stopped),
  }
}

/**
 * Runs the processes of a system on the real runtime, synchronously and in virtual milliseconds. Only the ports are
 * replaced: the clock, the store, and a transport that keeps order and drops as the TCP one does.
 *
 * @module
 */
import { Clock, Duration, Effect, Fiber, Layer, Logger, Queue, Random, Scheduler } from "effect"
import {
  type Application,
  environment,
  inMemoryStore,
  type NodeOptions,
  type ProcessNode,
  type RecordedEvent,
  type RunnableSystem,
  start,
  Store,
  Transport,
} from "../../src/runtime/index.ts"
import type { AnswerPeer } from "../../src/runtime/ports.ts"

const MESSAGE_BYTES = 2 ** 20
const MAX_BUFFERED = 16 * MESSAGE_BYTES

/** A system, and the options of its nodes. */
export interface Deployable {
  readonly system: RunnableSystem
  readonly milliseconds: (name: string) => NonNullable<NodeOptions["milliseconds"]>
  /** Whether the workload begins an instance for each request. Otherwise each process runs `main`. */
  readonly hasInstances?: boolean
  readonly trace?: boolean
  /** The milliseconds that pass on the nodes' clocks in one of the deployment. Default: 1. */
  readonly clockRate?: number
  /** The runtime of another release. */
  readonly start?: typeof start
}

/** One run of a process, from its start to its crash. */
interface Run {
  fiber?: Fiber.Fiber<void>
  node?: ProcessNode
  inbox?: Queue.Queue<readonly [from: string, text: string]>
  answer?: AnswerPeer | undefined
  /** The time at which the connection to each peer has sent all that it has buffered. */
  readonly busyUntil: Map<Run, number>
}

type OnWire<A> = (from: string, to: string, text: string) => A

/** The nodes of a system, their disks, and the network between them. */
export class Deployment {
  now = 0
  /** It applies to the nodes that start from now on. */
  deployable: Deployable
  latency = 1
  bytesPerMillisecond = Infinity
  drops: OnWire<boolean> = () => false
  onSend: OnWire<unknown> = () => {}
  onDelivery: OnWire<unknown> = () => {}
  application: (name: string) => Application = () => ({})
  /** Why nodes have stopped themselves, or could not start. */
  readonly stops: Array<string> = []
  readonly bytes = { sent: 0, written: 0 }
  readonly names: ReadonlyArray<string>
  readonly #disks: ReadonlyMap<string, Map<string, string>>
  /** Per process, the earlier text of each record that has changed since its last fsync. */
  readonly #unsynced: ReadonlyMap<string, Map<string, string | undefined>>
  readonly #runs = new Map<string, Run>()
  readonly #agenda = new Map<number, Set<() => void>>()
  readonly #ready = new Set<() => void>()
  readonly #scheduler = new Scheduler.MixedScheduler("async", (task) => {
    this.#ready.add(task)
    return () => void this.#ready.delete(task)
  })

  constructor(deployable: Deployable) {
    this.deployable = deployable
    this.names = deployable.system.definition.processes.map(({ name }) => name)
    this.#disks = new Map(this.names.map((name) => [name, new Map()]))
    this.#unsynced = new Map(this.names.map((name) => [name, new Map()]))
  }

  every(period: number, task: () => void): void {
    this.#after(period, () => {
      task()
      this.every(period, task)
    })
  }

  run(duration: number): void {
    for (const end = this.now + duration; this.now < end;) {
      for (const task of this.#agenda.get(++this.now) ?? []) task()
      this.#agenda.delete(this.now)
      this.#settle()
    }
  }

  start(...names: ReadonlyArray<string>): void {
    const { hasInstances, milliseconds, start: startNode = start, system, trace = false } = this.deployable
    for (const name of names) {
      const run: Run = { busyUntil: new Map() }
      this.#runs.set(name, run)
      run.fiber = startNode(system, { name, milliseconds: milliseconds(name), trace }).pipe(
        Effect.flatMap((node) => (run.node = node).stopped),
        Effect.scoped,
        Effect.catch(({ message }) =>
          Effect.sync(() => {
            this.#runs.delete(name)
            this.stops.push(message)
          })
        ),
        Effect.provide(
          Layer.mergeAll(
            this.#clock(),
            this.#transport(run),
            this.#store(name),
            environment(this.application(name)),
            Logger.layer([]),
          ),
        ),
        Effect.withTracerEnabled(false),
        Random.withSeed(`${name} ${this.now}`),
        (effect) => this.#fork(effect),
      )
    }
    if (!hasInstances) { for (const name of names) this.begin(name) }
  }

  crash(name: string): void {
    const fiber = this.#runs.get(name)?.fiber
    this.#runs.delete(name)
    if (fiber !== undefined) this.#fork(Fiber.interrupt(fiber))
  }

  /** A crash that also loses the writes since the last fsync. */
  losePower(name: string): void {
    this.crash(name)
    const disk = this.#disks.get(name)!
    for (const [key, text] of this.#unsynced.get(name)!) {
      if (text === undefined) disk.delete(key)
      else disk.set(key, text)
    }
  }

  isUp(name: string): boolean {
    return this.#runs.has(name)
  }

  begin(name: string, instance?: string): void {
    this.#call(name, (node) => node.begin(instance))
  }

  /** The state of an instance, or `undefined` if it does not exist or its node is down. */
  state(name: string, instance?: string): any {
    return this.#call(name, (node) => node.state(instance))
  }

  /** Returns whether the process has taken the input. */
  input(name: string, input: string, args = {}, instance?: string): boolean {
    return this.#call(name, (node) => node.choose(input, args, instance)) === true
  }

  trace(name: string): ReadonlyArray<RecordedEvent> {
    return this.#call(name, (node) => node.trace()) ?? []
  }

  end(name: string, instance: string): void {
    this.#call(name, (node) => node.end(instance))
  }

  diskBytes(name: string): number {
    return this.#disks.get(name)!.values().reduce((sum, { length }) => sum + length, 0)
  }

  /** Schedules a task, and returns a function that cancels it. As in Node, a timer takes at least a millisecond. */
  #after(delay: number, task: () => void): () => void {
    const time = this.now + Math.max(1, Math.ceil(delay))
    const tasks = this.#agenda.get(time) ?? new Set()
    this.#agenda.set(time, tasks.add(task))
    return () => void tasks.delete(task)
  }

  #call<A>(name: string, method: (node: ProcessNode) => Effect.Effect<A, unknown>): A | undefined {
    const node = this.#runs.get(name)?.node
    const exit = node && this.#fork(method(node)).pollUnsafe()
    if (exit?._tag === "Failure" && this.isUp(name)) throw new Error(String(exit.cause))
    return exit?._tag === "Success" ? exit.value : undefined
  }

  #fork<A, E>(effect: Effect.Effect<A, E>): Fiber.Fiber<A, E> {
    const fiber = Effect.runFork(effect, { scheduler: this.#scheduler })
    this.#settle()
    return fiber
  }

  #settle(): void {
    for (const task of this.#ready) {
      this.#ready.delete(task)
      task()
    }
  }

  #send(sender: Run, from: string, to: string, text: string): void {
    this.onSend(from, to, text)
    const receiver = this.#runs.get(to)
    if (receiver === undefined || this.drops(from, to, text)) return
    const queued = Math.max(0, (sender.busyUntil.get(receiver) ?? 0) - this.now)
    if (queued > 0 && queued * this.bytesPerMillisecond >= MAX_BUFFERED) return
    const delay = queued + text.length / this.bytesPerMillisecond
    sender.busyUntil.set(receiver, this.now + delay)
    this.bytes.sent += text.length
    this.#after(delay + this.latency, () => {
      if (this.#runs.get(from) !== sender || this.#runs.get(to) !== receiver) return
      this.onDelivery(from, to, text)
      Queue.offerUnsafe(receiver.inbox!, [from, text])
    })
  }

  #clock() {
    const { clockRate = 1 } = this.deployable
    const millis = () => this.now * clockRate
    const nanos = () => BigInt(millis()) * 1_000_000n
    return Layer.succeed(Clock.Clock)({
      currentTimeMillisUnsafe: millis,
      currentTimeMillis: Effect.sync(millis),
      currentTimeNanosUnsafe: nanos,
      currentTimeNanos: Effect.sync(nanos),
      monotonicTimeNanosUnsafe: nanos,
      monotonicTimeNanos: Effect.sync(nanos),
      sleep: (duration) =>
        Effect.callback((resume) =>
          Effect.sync(this.#after(Duration.toMillis(duration) / clockRate, () => resume(Effect.void)))
        ),
    })
  }

  #transport(run: Run) {
    return Layer.succeed(Transport)({
      messageBytes: MESSAGE_BYTES,
      send: (from, to, text) => Effect.sync(() => this.#send(run, from, to, text)),
      ask: (from, to, question) => Effect.sync(() => this.#runs.get(to)?.answer?.(from, question)),
      listen: (_, receive, answer) =>
        Effect.flatMap(Queue.unbounded<readonly [string, string]>(), (inbox) => {
          Object.assign(run, { inbox, answer })
          return Effect.flatMap(Queue.take(inbox), ([from, text]) => receive(from, text)).pipe(
            Effect.catch(({ message }) => Effect.sync(() => this.stops.push(message))),
            Effect.forever,
            Effect.forkScoped,
          )
        }),
    })
  }

  #store(name: string) {
    const disk = Effect.runSync(Effect.provide(Store.use(Effect.succeed), inMemoryStore(this.#disks.get(name))))
    return Layer.succeed(Store)({
      read: disk.read,
      write: (changes, forced) => {
        const unsynced = this.#unsynced.get(name)!
        for (const [key, text] of changes) {
          this.bytes.written += key.length + (text?.length ?? 0)
          if (!unsynced.has(key)) unsynced.set(key, this.#disks.get(name)!.get(key))
        }
        if (forced) unsynced.clear()
        return disk.write(changes, forced)
      },
    })
  }
}

/**
 * Cluster membership and all-to-all exchanges between runners that may crash and be replaced.
 *
 * A *view* is the list of all runners' incarnations. Exchanges are numbered within a view, and a message is valid only
 * in its own view. A waiting runner polls the others for their incarnations, and ends the view if one has changed. It
 * therefore learns of a replacement from the new runner itself, whichever messages it has missed.
 *
 * @module
 */
import { Effect, FiberSet, References, Schedule, type Scope } from "effect"
import { randomUUID } from "node:crypto"
import { isIPv6 } from "node:net"
import { deserialize, serialize } from "node:v8"
import { withKnownKeys } from "../../src/model/validation/definition.ts"
import { show } from "../../src/model/values/show.ts"
import { SECURITY_OPTIONS, type SecurityOptions, tlsSettings } from "../../src/runtime/tls.ts"
import { ClusterFailed, type Runners, ViewChanged } from "../engine/cluster/runners.ts"
import { type Address, MAX_MESSAGE_BYTES, type Transport } from "./http-server.ts"
import { type ExchangeMessage, HEARTBEAT_INTERVAL, openMailbox } from "./mailbox.ts"

/**
 * The options of {@link joinCluster}.
 *
 * @category Clusters
 */
export interface ClusterOptions extends SecurityOptions {
  /** The `host:port` addresses of all runners, including this one. The list must be identical on every runner. */
  readonly runners: ReadonlyArray<string>
  /** This runner's entry in `runners`, and the default for `listen`. */
  readonly self: string
  /**
   * The address to listen on, as `host` or `host:port`; `0.0.0.0` means all interfaces. The default port is that of
   * `self`.
   */
  readonly listen?: string | undefined
  /**
   * Further named inputs on which the search depends. They must be equal on all runners; an error names any that
   * differs.
   */
  readonly given?: Runners["given"]
  /**
   * Receives a message when this runner starts waiting for another, and when that runner responds. It also receives
   * warnings about rejected connections and exposed ports, which otherwise go to `process.emitWarning`.
   */
  readonly onNotice?: (sentence: string) => void
}

/** How long a runner that has its result waits for unresponsive runners, in milliseconds. */
const LINGER = 10_000

/** Warnings are remembered, so that each is emitted once. Beyond this number, new ones are dropped. */
const MAX_WARNINGS = 1_000

const MAX_RUNNERS = 1_024

const addressOf = (name: string): Address => {
  const [, host, port] = /^(?:\[?((?<=\[)[\d:a-f.]+(?=\])|(?<!\[)[\w.-]+)\]?):(\d{1,5})$/i.exec(name) ?? []
  if (host !== undefined && Number(port) >= 1 && Number(port) < 2 ** 16) return { name, host, port: Number(port) }
  throw new ClusterFailed(`${show(name)} is not a valid runner address; use host:port, such as 10.0.0.1:7700`)
}

const addressesOf = ({ runners, self }: ClusterOptions): ReadonlyArray<Address> => {
  if (!Array.isArray(runners) || runners.length > MAX_RUNNERS) {
    throw new ClusterFailed(`runners must be a list of at most ${MAX_RUNNERS} addresses`)
  }
  const addresses = runners.map(addressOf)
  const duplicate = runners.find((name, at) => runners.indexOf(name) !== at)
  if (duplicate !== undefined) {
    throw new ClusterFailed(`${duplicate} is listed twice in the runners; each runner needs its own port`)
  }
  if (runners.includes(self)) return addresses
  throw new ClusterFailed(`this runner, ${self}, is not one of ${runners.join(", ")}; spell it exactly as in that list`)
}

const listenAddress = (listen: unknown, self: Address): Address => {
  if (listen === undefined) return self
  const text = isIPv6(String(listen)) ? `[${String(listen)}]` : String(listen)
  try {
    return addressOf(/:\d+$/.test(text) ? text : `${text}:${self.port}`)
  } catch {
    throw new ClusterFailed(
      `${show(listen)} is not a valid listen address; use a host such as 0.0.0.0, or host:port`,
    )
  }
}

/** @throws ClusterFailed or InvalidDefinition. */
const transportOf = (options: ClusterOptions): Transport => {
  const { onNotice = (sentence) => process.emitWarning(sentence) } = options
  // A rejected peer tries again twice a second.
  const given = new Set<string>()
  const warn = (sentence: string): void => {
    if (given.has(sentence) || given.size >= MAX_WARNINGS) return
    given.add(sentence)
    onNotice(sentence)
  }
  return { listen: listenAddress(options.listen, addressOf(options.self)), tls: tlsSettings("cluster", options), warn }
}

/** Buffers received messages until they are read. */
class Inbox {
  readonly #messages = new Map<string, Map<string, PromiseWithResolvers<Uint8Array>>>()

  #at({ exchange, from, view }: Omit<typeof ExchangeMessage.Type, "bytes">): PromiseWithResolvers<Uint8Array> {
    const ofView = this.#messages.get(view) ?? new Map()
    const message = ofView.get(`${exchange} ${from}`) ?? Promise.withResolvers()
    this.#messages.set(view, ofView.set(`${exchange} ${from}`, message))
    return message
  }

  receive(message: typeof ExchangeMessage.Type): void {
    this.#at(message).resolve(message.bytes)
  }

  async read(which: Omit<typeof ExchangeMessage.Type, "bytes">): Promise<Uint8Array> {
    const bytes = await this.#at(which).promise
    this.#messages.get(which.view)?.delete(`${which.exchange} ${which.from}`)
    return bytes
  }

  forget(view: string): void {
    this.#messages.delete(view)
  }
}

/**
 * Joins a cluster as a runner until the scope ends. Pass the result to `check` as the `cluster` option. Runners may
 * start in any order. Give all of them the same `secret`, or `tls` certificates: without either, they trust anyone who
 * can reach their ports.
 *
 * @returns the runners. Fails with {@link ClusterFailed} if an address or secret is invalid, or this process cannot
 *   listen on its address.
 *
 * @example
 * ```ts
 * import { check } from "touchstone"
 * import { joinCluster } from "touchstone/cluster"
 * import { TwoPhase } from "touchstone/spec/tla"
 * import { Effect } from "effect"
 *
 * const runners = ["127.0.0.1:7701", "127.0.0.1:7702"]
 * // In practice, each runner is a process on its own machine.
 * const runner = (self: string) =>
 *   Effect.scoped(Effect.flatMap(joinCluster({ runners, self }), (cluster) => check(TwoPhase({ rms: 3 }), { cluster })))
 *
 * const reports = await Effect.runPromise(Effect.all(runners.map(runner), { concurrency: "unbounded" }))
 * reports.map(({ distinct }) => distinct) // => [288, 288]
 * ```
 *
 * @category Clusters
 */
export const joinCluster = (options: ClusterOptions): Effect.Effect<Runners, ClusterFailed, Scope.Scope> =>
  // Effect Cluster's logging is off, because unreachable runners are reported through `onNotice`.
  Effect.provideService(joined(options), References.MinimumLogLevel, "None")

const joined = Effect.fnUntraced(function*(options: ClusterOptions) {
  const [addresses, transport] = yield* Effect.try({
    try: () => {
      const known = ["runners", "self", "listen", "given", "onNotice", ...SECURITY_OPTIONS] as const
      return [addressesOf(withKnownKeys("the options of a cluster", options, known)), transportOf(options)] as const
    },
    catch: (cause) => cause instanceof ClusterFailed ? cause : new ClusterFailed(Object(cause).message),
  })
  const { given, onNotice = () => {}, runners: names } = options
  const self = names.indexOf(options.self)
  const [inbox, identity] = [new Inbox(), { incarnation: randomUUID(), runners: names, finished: "" }]
  const { deliver, identify } = yield* openMailbox(
    addresses,
    addresses[self],
    transport,
    () => ({ ...identity }),
    (message) => inbox.receive(message),
  )
  const run = yield* FiberSet.makeRuntimePromise()
  const concurrently = { concurrency: "unbounded" } as const

  const unreachable = new Set<string>()
  const notePresence = (name: string, isReachable: boolean): void => {
    if (!isReachable) {
      if (!unreachable.has(name)) onNotice(`waiting for ${name}, which is not responding`)
      unreachable.add(name)
    } else if (unreachable.delete(name)) {
      onNotice(`${name} is reachable`)
    }
  }
  const incarnationOf = Effect.fnUntraced(function*(name: string) {
    const { incarnation, runners } = name === options.self ? identity : yield* identify(name).pipe(
      Effect.tap((answer) => Effect.sync(() => notePresence(name, answer !== undefined))),
      Effect.flatMap(Effect.fromNullishOr),
      Effect.retry(Schedule.spaced(HEARTBEAT_INTERVAL)),
      Effect.orDie,
    )
    return runners.join() === names.join() ? incarnation : yield* Effect.fail(
      new ClusterFailed(
        `${name} has the runners ${runners.join(", ")}; all runners need the same list, in the same order`,
      ),
    )
  })
  const currentView = Effect.map(Effect.forEach(names, incarnationOf, concurrently), (all) => all.join())

  let known: { readonly view: string; exchanges: number } | undefined

  const regroup = (view: string) =>
    Effect.suspend(() => {
      inbox.forget(view)
      known = undefined
      onNotice("a runner was replaced; all runners restart from their last checkpoint, or from the beginning")
      return Effect.fail(new ViewChanged())
    })

  /** Polls the membership, and fails when the view changes. */
  const watchView = Effect.fnUntraced(function*(view: string) {
    do yield* Effect.sleep(HEARTBEAT_INTERVAL)
    while ((yield* currentView) === view)
    return yield* regroup(view)
  })

  const nextExchange = Effect.gen(function*() {
    known ??= { view: yield* currentView, exchanges: 0 }
    return { view: known.view, exchange: known.exchanges++ }
  })

  const runExchange = Effect.fnUntraced(function*<A>(messages: ReadonlyArray<A>) {
    const { exchange, view } = yield* nextExchange
    const swap = Effect.fnUntraced(function*(name: string, runner: number) {
      if (runner === self) return messages[runner]
      const sent = serialize(messages[runner])
      if (sent.length > MAX_MESSAGE_BYTES / 2) {
        return yield* Effect.fail(new ClusterFailed(`the states of this model are too large to send to ${name}`))
      }
      yield* deliver(name, { view, exchange, from: self, bytes: sent })
      const bytes = yield* Effect.promise(() => inbox.read({ view, exchange, from: runner }))
      return yield* Effect.try({
        try: () => deserialize(bytes) as A,
        catch: () =>
          new ClusterFailed(`cannot decode a message from ${name}; all runners must use the same version of Node`),
      })
    })
    return yield* Effect.raceFirst(Effect.forEach(names, swap, concurrently), watchView(view))
  })

  /**
   * The closing exchange, in which each runner announces that it has the result. It cannot end atomically (the Two
   * Generals problem), so retries are bounded: a runner stays only while a responsive peer still lacks the result.
   */
  const finished = Effect.gen(function*() {
    const { exchange, view } = yield* nextExchange
    const others = [...names.entries()].filter(([runner]) => runner !== self)
    const [closing, incarnations] = [`${view} ${exchange}`, view.split(",")]
    const haveResult = new Set<number>()
    const swap = ([runner, name]: readonly [number, string]) =>
      Effect.all([
        deliver(name, { view, exchange, from: self, bytes: new Uint8Array() }),
        Effect.promise(() => inbox.read({ view, exchange, from: runner }).then(() => haveResult.add(runner))),
      ], concurrently)
    const poll = ([runner, name]: readonly [number, string]) =>
      identify(name).pipe(
        Effect.map((answer) => ({ runner, name, answer, isSame: answer?.incarnation === incarnations[runner] })),
      )
    const watch = Effect.gen(function*() {
      for (let neededAt = performance.now(); performance.now() - neededAt < LINGER;) {
        yield* Effect.sleep(HEARTBEAT_INTERVAL)
        const all = yield* Effect.forEach(others, poll, concurrently)
        // A runner that has finished will not roll back, so no other runner can.
        if (all.some(({ answer }) => answer?.finished === closing)) return
        if (all.every(({ answer }) => answer) && all.some(({ isSame }) => !isSame)) return yield* regroup(view)
        for (const { answer, name, runner } of all) {
          if (!haveResult.has(runner)) notePresence(name, answer !== undefined)
        }
        if (all.some(({ isSame, runner }) => isSame && !haveResult.has(runner))) neededAt = performance.now()
      }
    })
    yield* Effect.raceFirst(Effect.forEach(others, swap, concurrently), watch)
    identity.finished = closing
  })

  const runners: Runners = {
    names,
    self,
    given,
    exchange: (messages) => run(runExchange(messages)),
    finish: () => run(finished),
  }
  return runners
})

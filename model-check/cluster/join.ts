/**
 * Joining a cluster: exchanges among runners that may die, and be replaced.
 *
 * A *view* is the incarnations of all runners. Exchanges have numbers within a view, and a letter counts only in its own. While a runner waits, it asks the others now and then who
 * they are: where one is another than it was, the view is over. So a runner learns of that from the new one itself, whatever it has missed.
 *
 * @module
 */
import { Effect, FiberSet, References, type Scope } from "effect"
import { randomUUID } from "node:crypto"
import { deserialize, serialize } from "node:v8"
import { withKnownKeys } from "../../src/model/definition.ts"
import { show } from "../../src/model/show.ts"
import { ClusterFailed, Regrouped, type Runners } from "../engine/cluster/runners.ts"
import { type Address, LARGEST } from "./http-server.ts"
import { type Letter, openMailbox } from "./mailbox.ts"

/** Which cluster to join. */
export interface ClusterOptions {
  /** Where all runners listen, this one too, each as `host:port`. All runners give the same list. */
  readonly runners: ReadonlyArray<string>
  /** Which of these this process is. It listens there, and nowhere else. */
  readonly self: string
  /** What the search depends on besides the model and the options, by names that a refusal can use. All runners give the same. */
  readonly given?: Runners["given"]
  /** Is told, in a sentence, when this runner waits for another one, and when that is there. */
  readonly onNotice?: (sentence: string) => void
}

/** Milliseconds after which a runner that waits asks who the others are, and for which it waits for their answers. */
const [ASK_EVERY, PATIENCE] = [500, 5_000]

/** Milliseconds after which a letter is sent again: its connection may lead to a machine that is gone. */
const SEND_AGAIN = 60_000

const MOST_RUNNERS = 1_024

const addressOf = (name: string): Address => {
  const [, host, port] = /^(?:\[?((?<=\[)[\d:a-f.]+(?=\])|(?<!\[)[\w.-]+)\]?):(\d{1,5})$/i.exec(name) ?? []
  if (host !== undefined && Number(port) >= 1 && Number(port) < 2 ** 16) return { name, host, port: Number(port) }
  throw new ClusterFailed(`${show(name)} is no address of a runner; give a host and a port, like 10.0.0.1:7700`)
}

const addressesOf = ({ runners, self }: ClusterOptions): ReadonlyArray<Address> => {
  if (!Array.isArray(runners) || runners.length > MOST_RUNNERS) {
    throw new ClusterFailed(`the runners of a cluster are a list of at most ${MOST_RUNNERS} addresses`)
  }
  const addresses = runners.map(addressOf)
  const twice = runners.find((name, at) => runners.indexOf(name) !== at)
  if (twice !== undefined) throw new ClusterFailed(`${twice} is among the runners twice; give each a port of its own`)
  if (runners.includes(self)) return addresses
  throw new ClusterFailed(`this runner, ${self}, is none of ${runners.join(", ")}; write it as it stands there`)
}

/** The letters that have come, until they are read. */
class Inbox {
  readonly #letters = new Map<string, Map<string, PromiseWithResolvers<Uint8Array>>>()

  #at({ exchange, from, view }: Omit<typeof Letter.Type, "bytes">): PromiseWithResolvers<Uint8Array> {
    const letters = this.#letters.get(view) ?? new Map()
    const letter = letters.get(`${exchange} ${from}`) ?? Promise.withResolvers()
    this.#letters.set(view, letters.set(`${exchange} ${from}`, letter))
    return letter
  }

  receive(letter: typeof Letter.Type): void {
    this.#at(letter).resolve(letter.bytes)
  }

  async read(which: Omit<typeof Letter.Type, "bytes">): Promise<Uint8Array> {
    const bytes = await this.#at(which).promise
    this.#letters.get(which.view)?.delete(`${which.exchange} ${which.from}`)
    return bytes
  }

  forget(view: string): void {
    this.#letters.delete(view)
  }
}

/**
 * Makes this process a runner of a cluster, until the scope ends: give what comes of it to `check` as `cluster`. The runners may start in any order. They trust whoever reaches
 * their ports, so let them listen only in a network of your own.
 *
 * @returns fails with {@link ClusterFailed} where an address is none, or this process cannot listen at its own.
 *
 * @example
 * ```ts
 * import { check } from "touchstone"
 * import { joinCluster } from "touchstone/cluster"
 * import { TwoPhase } from "touchstone/spec/tla"
 * import { Effect } from "effect"
 *
 * const runners = ["127.0.0.1:7701", "127.0.0.1:7702"]
 * // Each of these would be a process on a machine of its own.
 * const runner = (self: string) =>
 *   Effect.scoped(Effect.flatMap(joinCluster({ runners, self }), (cluster) => check(TwoPhase({ rms: 3 }), { cluster })))
 *
 * const reports = await Effect.runPromise(Effect.all(runners.map(runner), { concurrency: "unbounded" }))
 * reports.map(({ distinct }) => distinct) // => [288, 288]
 * ```
 */
export const joinCluster = (options: ClusterOptions): Effect.Effect<Runners, ClusterFailed, Scope.Scope> =>
  // What Effect Cluster would log of a runner that is away, `onNotice` is told.
  Effect.provideService(joined(options), References.MinimumLogLevel, "None")

const joined = Effect.fnUntraced(function*(options: ClusterOptions) {
  const addresses = yield* Effect.try({
    try: () =>
      addressesOf(withKnownKeys("the options of a cluster", options, ["runners", "self", "given", "onNotice"])),
    catch: (cause) => cause instanceof ClusterFailed ? cause : new ClusterFailed(Object(cause).message),
  })
  const { given, onNotice = () => {}, runners: names } = options
  const self = names.indexOf(options.self)
  const [inbox, identity] = [new Inbox(), { incarnation: randomUUID(), runners: names }]
  const mailboxOf = yield* openMailbox(
    addresses,
    addresses[self] as Address,
    identity,
    (letter) => inbox.receive(letter),
  )
  const run = yield* FiberSet.makeRuntimePromise()
  const together = { concurrency: "unbounded" } as const

  /** Asks until there is an answer. */
  const insisting = <A, E>(asked: Effect.Effect<A, E>, milliseconds: number, onSilence = () => {}) =>
    Effect.timeout(asked, milliseconds).pipe(
      Effect.sandbox,
      Effect.tapError(() => Effect.andThen(Effect.sync(onSilence), Effect.sleep(ASK_EVERY))),
      Effect.eventually,
    )

  const away = new Set<string>()
  const incarnationOf = Effect.fnUntraced(function*(name: string) {
    const { incarnation, runners } = name === options.self ?
      identity :
      yield* insisting(mailboxOf(name).Who(), PATIENCE, () => {
        if (!away.has(name)) onNotice(`waiting for ${name}, which does not answer`)
        away.add(name)
      })
    if (away.delete(name)) onNotice(`${name} is there`)
    return runners.join() === names.join() ? incarnation : yield* Effect.fail(
      new ClusterFailed(`${name} has the runners ${runners.join(", ")}; give all the same list, in the same order`),
    )
  })
  const currentView = Effect.map(Effect.forEach(names, incarnationOf, together), (all) => all.join())

  let known: { readonly view: string; exchanges: number } | undefined

  /** Fails once the view is another one. */
  const watched = Effect.fnUntraced(function*(view: string) {
    do yield* Effect.sleep(ASK_EVERY)
    while ((yield* currentView) === view)
    inbox.forget(view)
    known = undefined
    onNotice("a runner was replaced; all go back to their last checkpoint, or to the beginning")
    return yield* Effect.fail(new Regrouped())
  })

  const exchanged = Effect.fnUntraced(function*<A>(messages: ReadonlyArray<A>) {
    const { view } = known ??= { view: yield* currentView, exchanges: 0 }
    const exchange = known.exchanges++
    const swap = Effect.fnUntraced(function*(name: string, runner: number) {
      if (runner === self) return messages[runner] as A
      const sent = serialize(messages[runner])
      if (sent.length > LARGEST / 2) {
        return yield* Effect.fail(new ClusterFailed(`the states of this model are too large to send them to ${name}`))
      }
      yield* insisting(mailboxOf(name).Leave({ view, exchange, from: self, bytes: sent }), SEND_AGAIN)
      const bytes = yield* Effect.promise(() => inbox.read({ view, exchange, from: runner }))
      return yield* Effect.try({
        try: () => deserialize(bytes) as A,
        catch: () => new ClusterFailed(`what ${name} says cannot be read; let all runners use one version of Node`),
      })
    })
    return yield* Effect.raceFirst(Effect.forEach(names, swap, together), watched(view))
  })

  const runners: Runners = { names, self, given, exchange: (messages) => run(exchanged(messages)) }
  return runners
})

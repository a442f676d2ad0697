/**
 * All-to-all exchanges between runners. Exchanges are numbered within a view (`membership.ts`), and a message is valid
 * only in its own view.
 *
 * @module
 */
import { Effect } from "effect"
import { deserialize, serialize } from "node:v8"
import { ClusterFailed, type Runners } from "../engine/cluster/runners.ts"
import { MAX_MESSAGE_BYTES } from "./http-server.ts"
import { type ExchangeMessage, HEARTBEAT_INTERVAL } from "./mailbox.ts"
import type { Membership } from "./membership.ts"

/** How long a runner that has its result waits for unresponsive runners, in milliseconds. */
const LINGER = 10_000

const CONCURRENTLY = { concurrency: "unbounded" } as const

/** Buffers received messages until they are read. */
export class Inbox {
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

/** One runner's connections to the other runners. */
export interface Peers extends Membership, Pick<Runners, "names" | "self"> {
  readonly inbox: Inbox
  /** Delivers a message at least once. */
  readonly deliver: (name: string, message: typeof ExchangeMessage.Type) => Effect.Effect<void>
}

/** Sends one message to each runner, and waits for one from each. It fails if a runner is replaced in the meantime. */
export const exchange = Effect.fnUntraced(function*<A>(peers: Peers, messages: ReadonlyArray<A>) {
  const { deliver, inbox, names, self } = peers
  const id = yield* peers.nextExchange
  const swap = Effect.fnUntraced(function*(name: string, runner: number) {
    if (runner === self) return messages[runner]
    const sent = serialize(messages[runner])
    if (sent.length > MAX_MESSAGE_BYTES / 2) {
      return yield* Effect.fail(new ClusterFailed(`the states of this model are too large to send to ${name}`))
    }
    yield* deliver(name, { ...id, from: self, bytes: sent })
    const bytes = yield* Effect.promise(() => inbox.read({ ...id, from: runner }))
    return yield* Effect.try({
      try: () => deserialize(bytes) as A,
      catch: () =>
        new ClusterFailed(`cannot decode a message from ${name}; all runners must use the same version of Node`),
    })
  })
  return yield* Effect.raceFirst(Effect.forEach(names, swap, CONCURRENTLY), peers.watchView(id.view))
})

/**
 * The closing exchange, in which each runner announces that it has the result. It cannot end atomically (the Two
 * Generals problem), so retries are bounded: a runner stays only while a responsive peer still lacks the result.
 *
 * @returns the name of this exchange, which the runner then publishes as `finished` in its identity.
 */
export const closingExchange = Effect.fnUntraced(function*(peers: Peers) {
  const { deliver, inbox, names, self } = peers
  const id = yield* peers.nextExchange
  const others = [...names.entries()].filter(([runner]) => runner !== self)
  const [closing, incarnations] = [`${id.view} ${id.exchange}`, id.view.split(",")]
  const haveResult = new Set<number>()
  const swap = ([runner, name]: readonly [number, string]) =>
    Effect.all([
      deliver(name, { ...id, from: self, bytes: new Uint8Array() }),
      Effect.promise(() => inbox.read({ ...id, from: runner }).then(() => haveResult.add(runner))),
    ], CONCURRENTLY)
  const poll = ([runner, name]: readonly [number, string]) =>
    peers.identify(name).pipe(
      Effect.map((identity) => ({ runner, name, identity, isSame: identity?.incarnation === incarnations[runner] })),
    )
  const watch = Effect.gen(function*() {
    for (let neededAt = performance.now(); performance.now() - neededAt < LINGER;) {
      yield* Effect.sleep(HEARTBEAT_INTERVAL)
      const all = yield* Effect.forEach(others, poll, CONCURRENTLY)
      // A runner that has finished will not roll back, so no other runner can.
      if (all.some(({ identity }) => identity?.finished === closing)) return
      if (all.every(({ identity }) => identity) && all.some(({ isSame }) => !isSame)) return yield* peers.endView
      for (const { identity, name, runner } of all) {
        if (!haveResult.has(runner)) peers.notePresence(name, identity !== undefined)
      }
      if (all.some(({ isSame, runner }) => isSame && !haveResult.has(runner))) neededAt = performance.now()
    }
  })
  yield* Effect.raceFirst(Effect.forEach(others, swap, CONCURRENTLY), watch)
  return closing
})

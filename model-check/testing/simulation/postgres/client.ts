/**
 * A `Client` of `pg` whose connection is simulated.
 *
 * @module
 */
import { currentActor } from "../actor.ts"
import type { Connection } from "../remote/connection.ts"
import { copy } from "../remote/payload.ts"
import { invalid } from "../simulation-error.ts"
import { atPlace, captureStack } from "../source-place.ts"
import type { Callback, Pool, QueryConfig } from "./driver.ts"
import { Link, type Query } from "./link.ts"
import type { Server } from "./session.ts"

/** The call stack of the `pool.query` that a client serves. The pool calls the client from a later tick. */
export const origins: WeakMap<object, string | undefined> = new WeakMap()

/** Every method of a client takes a callback or returns a promise. */
const withCallback = (callback: Callback | undefined, run: (callback: Callback) => void): Promise<unknown> | void =>
  callback === undefined
    ? new Promise((resolve, reject) => run((error, result) => error ? reject(error) : resolve(result)))
    : run(callback)

/** Extends the pool's own class, which keeps its type parsers, its escaping and `instanceof`. */
export const simulatedClient = ({ Client, options }: Pool, connection: Connection, server: Server): Pool["Client"] =>
  class extends Client {
    readonly #link = new Link(connection, server.open(), (error) => this.#lose(error))
    /** The queued queries; the first is in progress. */
    readonly #queue: Array<Query> = []
    /** Real connections are reset between executions, so statements are not prepared there. */
    readonly #prepared = new Map<string, string>()
    #failure: string | undefined

    connect(callback?: Callback): unknown {
      return withCallback(callback, (done) => process.nextTick(done, null, this))
    }

    ref(): void {}

    unref(): void {}

    query(statement: QueryConfig | string, ...rest: Array<unknown>): unknown {
      const { callback, query_timeout: timeout, ...config } = this.#configOf(statement, rest)
      const stack = origins.get(this) ?? connection.network.stack()
      origins.delete(this)
      return withCallback(callback, (done) => {
        if (this.#failure !== undefined) return process.nextTick(done, new Error(this.#failure))
        let isSettled = false
        const settle: Callback = (...outcome) => {
          clearTimeout(timer)
          if (isSettled) return
          isSettled = true
          done(...outcome)
        }
        const query: Query = { config, caller: currentActor()!, stack, callback: settle }
        const timer = !timeout ? undefined : setTimeout(() => {
          // As in `pg`, a statement that was sent keeps running.
          if (this.#queue.indexOf(query) > 0) this.#queue.splice(this.#queue.indexOf(query), 1)
          settle(new Error("Query read timeout"))
        }, timeout)
        if (this.#queue.push(query) === 1) this.#sendNext()
      })
    }

    end(callback?: Callback): unknown {
      this.#close(new Error("Connection terminated"), "Client was closed and is not queryable")
      return withCallback(callback, (done) => process.nextTick(done))
    }

    #configOf(statement: QueryConfig | string, rest: ReadonlyArray<unknown>): QueryConfig {
      const given = typeof statement === "string" ? { text: statement } : statement
      // In a tagged template these fields are getters, which a spread would miss.
      const { name, text = this.#prepared.get(name!), types = this, values } = given
      const unsupported = "submit" in given ? "a cursor, stream or COPY" : /^\s*listen\s/i.test(text ?? "") && "LISTEN"
      if (unsupported) {
        throw connection.network.abort(invalid(
          `world.postgres cannot simulate ${unsupported}${atPlace(captureStack())}; use plain queries in the scenario`,
        ))
      }
      if (name !== undefined && text !== undefined) this.#prepared.set(name, text)
      return {
        ...given,
        name: undefined,
        text,
        types,
        values: copy(rest.find((arg) => arg && typeof arg !== "function") ?? values, () => undefined) as typeof values,
        callback: rest.find((arg): arg is Callback => typeof arg === "function") ?? given.callback,
        query_timeout: given.query_timeout || (options as QueryConfig).query_timeout,
      }
    }

    #sendNext(): void {
      const [query] = this.#queue
      if (query === undefined) return
      this.#link.send({
        ...query,
        callback: (...outcome) => {
          this.#queue.shift()
          this.#sendNext()
          query.callback(...outcome)
        },
      })
    }

    #lose(error: Error): void {
      if (this.#failure !== undefined) return
      this.#close(error, "Client has encountered a connection error and is not queryable")
      // Without a listener `pg` would end the program, which the fault `crash` covers.
      if (this.listenerCount("error") > 0) this.emit("error", error)
    }

    #close(error: Error, failure: string): void {
      if (this.#failure !== undefined) return
      this.#failure = failure
      // The pool reads this field, and discards the client.
      Reflect.set(this, "_queryable", false)
      this.#link.close(currentActor()!)
      for (const { callback } of this.#queue.splice(0)) process.nextTick(callback, error)
      process.nextTick(() => this.emit("end"))
    }
  }

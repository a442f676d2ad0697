/**
 * Random programs in the style of applications. They run unchanged in a simulation and in plain Node.
 *
 * @module
 */
import * as fc from "fast-check"
import { AsyncLocalStorage } from "node:async_hooks"
import { EventEmitter } from "node:events"
import type { World } from "../../../model-check/simulation/index.ts"

/** Where a program runs. A simulation adds latency in `remote` and `fetch`; plain Node, in `wire` and `notify`. */
export interface Platform extends Pick<World, "remote"> {
  readonly fetch: (handler: (request: Request) => Promise<Response>) => (url: string) => Promise<Response>
  /** Runs the work of a server. */
  readonly wire: <A>(work: () => A | Promise<A>, signal?: AbortSignal) => Promise<A>
  /** Emits an event. */
  readonly notify: (emit: () => void) => void
}

const ROUTES = ["direct", "array", "map", "set", "static", "service", "fetch"] as const

/** The actions of a statement, each with the number of calls that it makes. */
export const ACTIONS = {
  swap: 1,
  twice: 2,
  parallel: 2,
  unawaited: 1,
  lazy: 1,
  refined: 2,
  transaction: 2,
  callback: 1,
  abort: 1,
  subscribe: 0,
  once: 0,
  unsubscribe: 0,
  fail: 1,
} as const

/** One statement of a process. */
export interface Statement {
  readonly action: keyof typeof ACTIONS
  /** How the first three actions reach the store. */
  readonly route: typeof ROUTES[number]
}

/** Statements with the given actions. */
export const statements = (actions: ReadonlyArray<string>): fc.Arbitrary<Statement> =>
  fc.noBias(fc.record({
    action: fc.constantFrom(...actions as Array<Statement["action"]>),
    route: fc.constantFrom(...ROUTES),
  }))

/** The number of calls that a statement makes, including nested ones. */
export const callsOf = ({ action, route }: Statement): number =>
  ACTIONS[action] * (/swap|twice|parallel/.test(action) && /service|fetch/.test(route) ? 2 : 1)

const context = new AsyncLocalStorage<string>()

const connect = ({ fetch, notify, remote, wire }: Platform, writes: Array<string>, ordered: boolean) => {
  const emitter = new EventEmitter()
  const write = (value: string): number => (notify(() => emitter.emit("write", value)), writes.push(value))
  const client = () => ({ swap: async (value: string, signal?: AbortSignal) => wire(() => write(value), signal) })
  const store = Object.assign(emitter, client(), {
    array: [client()],
    map: new Map([["key", { client: client() }]]),
    set: new Set([client()]),
    Model: Object.assign(
      class {
        id = 0
      },
      client(),
    ),
    query: (value: string) => {
      const query = {
        where: (condition: string) => (value += condition, query),
        // oxlint-disable-next-line unicorn/no-thenable -- a lazy query is one
        then: (resolve: (count: number) => void, reject: () => void) => wire(() => write(value)).then(resolve, reject),
      }
      return query
    },
    transaction: <A>(body: (connection: ReturnType<typeof client>) => Promise<A>) =>
      wire(() => context.run(`${context.getStore()} in a transaction`, body, client())),
    fail: (value: string) => wire(() => Promise.reject(new RangeError(`${write(value)} ${context.getStore()}`))),
  })
  const db = remote("db", store, { callbacks: false, ordered })
  const service = remote("service", (value: string) => wire(() => db.swap(value)), { ordered })
  // oxlint-disable-next-line no-restricted-properties -- this is an HTTP path
  const get = fetch(({ url }) => wire(async () => Response.json(await db.swap(new URL(url).pathname.slice(1)))))
  const routes: Record<Statement["route"], (value: string) => Promise<unknown>> = {
    direct: (value) => db.swap(value),
    array: (value) => db.array[0].swap(value),
    map: (value) => db.map.get("key")!.client.swap(value),
    set: (value) => [...db.set][0].swap(value),
    static: (value) => db.Model.swap(value),
    service,
    fetch: async (value) => (await get(`http://store.test/${value}`)).json(),
  }
  const legacy = remote(
    "legacy",
    (value: string, done: (error: null, count: number) => void) =>
      void wire(() => write(value)).then((count) => done(null, count)),
    { callbacks: true },
  )
  return { db, legacy, routes }
}

/** The bodies of a program's processes, and what they have observed. */
export const instantiate = (
  platform: Platform,
  program: ReadonlyArray<ReadonlyArray<Statement>>,
  ordered: boolean,
): { readonly bodies: Array<() => Promise<void>>; readonly outcome: () => string } => {
  const writes: Array<string> = []
  const logs = program.map((): Array<string> => [])
  const { db, legacy, routes } = connect(platform, writes, ordered)
  const bodies = program.map((body, process) => async () => {
    const log = (entry: unknown): void => void logs[process].push(`${entry} for ${context.getStore()}`)
    const listener = (value: string): void => void logs[process].push(`event ${value}`)
    const actions: Record<Statement["action"], (value: string, swap: typeof routes.direct) => unknown> = {
      swap: (value, swap) => swap(value).then(log),
      twice: async (value, swap) => log(await swap(`${value}-${await swap(value)}`)),
      parallel: (value, swap) => Promise.all([swap(`${value}x`).then(log), swap(`${value}y`).then(log)]),
      unawaited: (value) => void db.query(value),
      lazy: async (value) => log(await db.query(value).where("?")),
      refined: async (value) => {
        const query = db.query(value)
        query.where("?")
        log(await query)
      },
      transaction: (value) => db.transaction(async (connection) => log(await connection.swap(value))),
      callback: (value) => new Promise((resolve) => legacy(value, (_, count) => resolve(log(count)))),
      abort: (value) => {
        const controller = new AbortController()
        // A single process aborts when the call has taken effect; otherwise its outcome would depend on latency.
        if (program.length === 1) db.once("write", () => controller.abort("aborted"))
        else setImmediate(() => controller.abort("aborted"))
        return db.swap(value, controller.signal).then(log, log)
      },
      subscribe: () => db.on("write", listener),
      once: () => db.once("write", listener),
      unsubscribe: () => db.off("write", listener),
      fail: (value) => db.fail(value).catch(log),
    }
    for (const [index, { action, route }] of body.entries()) {
      const value = `${"ab"[process]}${index}`
      await context.run(value, actions[action], value, routes[route])
    }
  })
  return { bodies, outcome: () => JSON.stringify({ writes, logs }) }
}

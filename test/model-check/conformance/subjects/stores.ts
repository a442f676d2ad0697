/**
 * Replicated stores: a primary that ships its whole state, two mirrors, and a leaderless register written with Effect.
 *
 * @module
 */
import { Effect } from "effect"
import { checkReplicatedStore, type NodeKitOptions } from "../../../../model-check/conformance/index.ts"
import type { Disk, NodeContext, Peer } from "../../../../model-check/simulation/index.ts"
import { type Family, family } from "./family.ts"

/** The first replies of a majority. */
const quorum = <A>(calls: ReadonlyArray<Promise<A>>, needed = (calls.length >> 1) + 1): Promise<Array<A>> =>
  new Promise((resolve, reject) => {
    const replies: Array<A> = []
    void Promise.allSettled(calls.map(async (call) => replies.push(await call) === needed && resolve(replies.slice())))
      .then(() => reject("no quorum"))
  })

interface Versioned<A> {
  readonly major: number
  readonly minor: number
  readonly data: A
}

const newer = <A>(one: Versioned<A>, other: Versioned<A>): Versioned<A> =>
  (other.major - one.major || other.minor - one.minor) > 0 ? other : one

const PRIMARY_BUGS = {
  "reads without a quorum": "linearizability",
  "acknowledges before it replicates": "linearizability",
  "takes over with its own state": "linearizability",
  "obeys a deposed primary": "linearizability",
  "installs an older state": "linearizability",
  "never fails over": "progress",
}

type Table = Versioned<Record<string, string>>

/** Node 0 takes over as it starts, so the first write says nothing about the time that a failover takes. */
class Primary {
  readonly #context: NodeContext<Primary>
  readonly #bug: keyof typeof PRIMARY_BUGS | undefined
  readonly #suspicion: NodeJS.Timeout
  #led: Table | undefined

  constructor(context: NodeContext<Primary>, bug?: keyof typeof PRIMARY_BUGS) {
    this.#context = context
    this.#bug = bug
    const takeOver = (): unknown => (context.id === 0 || bug !== "never fails over") && this.#takeOver().catch(() => {})
    this.#suspicion = setInterval(takeOver, 1_000 + 170 * context.id)
    setInterval(() => this.#led && this.#replicate({}).catch(() => {}), 400)
    if (context.id === 0) takeOver()
  }

  join(view: number): Table {
    const { disk } = this.#context
    if (view < (disk.get("view") ?? 0)) throw new Error("deposed")
    disk.set("view", view)
    if (view !== this.#led?.major) this.#led = undefined
    this.#suspicion.refresh()
    return this.#stored
  }

  install(table: Table): void {
    if (this.#bug === "obeys a deposed primary" && table.major < this.#context.disk.get("view")) return
    const stored = this.join(table.major)
    this.#context.disk.set("table", this.#bug === "installs an older state" ? table : newer(stored, table))
  }

  async read(key: string): Promise<string | undefined> {
    return (this.#bug === "reads without a quorum" && this.#led || await this.#replicate({})).data[key]
  }

  async write(key: string, value: string): Promise<void> {
    const replicated = this.#replicate({ [key]: value })
    if (this.#bug === "acknowledges before it replicates" && this.#led) replicated.catch(() => {})
    else await replicated
  }

  get #stored(): Table {
    return this.#context.disk.get("table") ?? { major: 0, minor: 0, data: {} }
  }

  async #takeOver(): Promise<void> {
    const { disk, id, peers } = this.#context
    const view = (Math.floor((disk.get("view") ?? 0) / peers.length) + 1) * peers.length + id
    const own = this.join(view)
    const tables = await quorum(peers.map((peer) => peer.join(view)))
    const { data } = this.#bug === "takes over with its own state" ? own : tables.reduce(newer)
    if (disk.get("view") === view) this.#led = { major: view, minor: 0, data }
  }

  async #replicate(change: Table["data"]): Promise<Table> {
    if (this.#led === undefined) throw new Error("not the primary")
    const { data, major, minor } = this.#led
    const table = this.#led = { major, minor: minor + 1, data: { ...data, ...change } }
    await quorum(this.#context.peers.map((peer) => peer.install(table))).catch((error) => {
      if (this.#led?.major === major) this.#led = undefined
      throw error
    })
    return table
  }
}

const REGISTER_BUGS = {
  "does not repair on read": "linearizability",
  "repairs in the background": "linearizability",
  "gives concurrent writes one version": "linearizability",
  "has one cell for all keys": "linearizability",
}

type Cell = Versioned<string | null>

interface Cells {
  merge(key: string, cell: Cell): Cell
  read(key: string): Effect.Effect<string | null, unknown>
  write(key: string, value: string): Effect.Effect<unknown, unknown>
}

const EMPTY: Cell = { major: 0, minor: 0, data: null }

const leaderless = (disk: Disk, peers: Array<Peer<Cells>>, bug?: keyof typeof REGISTER_BUGS): Cells => {
  const exchange = (key: string, cell: Cell): Effect.Effect<Cell, unknown> =>
    Effect.tryPromise(async () => (await quorum(peers.map((peer) => peer.merge(key, cell)))).reduce(newer))
  return {
    merge(key, cell) {
      const slot = bug === "has one cell for all keys" ? "" : key
      const merged = newer(disk.get(slot) ?? EMPTY, cell)
      disk.set(slot, merged)
      return merged
    },
    read: Effect.fnUntraced(function*(key) {
      const cell = yield* exchange(key, EMPTY)
      if (bug === "repairs in the background") yield* Effect.forkDetach(exchange(key, cell))
      else if (bug !== "does not repair on read") yield* exchange(key, cell)
      return cell.data
    }),
    write: Effect.fnUntraced(function*(key, data) {
      const { major } = yield* exchange(key, EMPTY)
      const minor = bug === "gives concurrent writes one version" ? 0 : crypto.getRandomValues(new Uint32Array(1))[0]
      yield* exchange(key, { major: major + 1, minor, data })
    }),
  }
}

interface Mirror {
  get(key: string): string | undefined
  install(serial: number, table: Table["data"]): void
  read(key: string): Promise<string | undefined>
  write(key: string, value: string): Promise<unknown>
}

/** Node 0 ships its table to two mirrors, and reads from the first. It drops a mirror for good when a call fails. */
const mirrored = (hasBug: boolean) => ({ disk, id, peers }: NodeContext<Mirror>): Mirror => {
  const mirrors = new Set(id === 0 ? peers.slice(1) : [])
  const table: Table["data"] = {}
  const writes: Array<Promise<unknown>> = []
  let queue: Promise<unknown> = Promise.resolve()
  let serial = 0
  const callAll = async <A>(call: (mirror: Peer<Mirror>) => Promise<A>): Promise<A> => {
    const calls = Array.from(mirrors, (one) => call(one).then((reply) => [reply], () => (mirrors.delete(one), [])))
    const replies: Array<A> = (await Promise.all(calls)).flat()
    if (replies.length === 0) throw new Error("no mirror")
    return replies[0]
  }
  return {
    get: (key) => disk.get("table")?.[key],
    install(serial, table) {
      if (serial <= disk.get("serial") && !(hasBug && id === 2)) return
      disk.set("serial", serial)
      disk.set("table", table)
    },
    read(key) {
      const result = Promise.allSettled([queue, ...writes]).then(() => callAll((mirror) => mirror.get(key)))
      queue = result.catch(() => {})
      return result
    },
    write(key, value) {
      // Writes overlap, but are so far apart that only a fault reorders them.
      queue = queue.then(() => new Promise((resolve) => setTimeout(resolve, 6)))
      writes.push(queue.then(() => {
        table[key] = value
        serial++
        return callAll((mirror) => mirror.install(serial, table))
      }))
      return writes.at(-1)!
    },
  }
}

const checkMirrors = (beyond: "blocks" | "unsafe", hasBug: boolean, options?: NodeKitOptions) =>
  checkReplicatedStore<Mirror>({ node: mirrored(hasBug), tolerates: { failures: 1, reliable: [0], beyond } }, options)

const FORWARDING_BUGS = {
  "applies a write again that was resent after a timeout": "linearizability",
  "applies a write again that was resent after an error": "linearizability",
  "applies a write again that was resent for lack of an acknowledgement": "linearizability",
}

interface Forwarder {
  get(key: string): string | undefined
  apply(request: string, key: string, value: string, from?: number): void
  acknowledge(request: string): void
  read(key: string): Promise<string | undefined>
  write(key: string, value: string): Promise<void>
}

/** Node 0 has the data, and skips a request that it has applied. The others resend a write. */
const forwarder = ({ disk, id, peers }: NodeContext<Forwarder>, bug?: keyof typeof FORWARDING_BUGS): Forwarder => {
  const waiting = new Map<string, () => void>()
  return {
    get: (key) => disk.get("state")?.table[key],
    apply(request, key, value, from) {
      const { applied = [], table } = disk.get("state") ?? {}
      if (bug !== undefined || !applied.includes(request)) {
        disk.set("state", { applied: [...applied, request], table: { ...table, [key]: value } })
      }
      if (from !== undefined) peers[from].acknowledge(request).catch(() => {})
    },
    acknowledge: (request) => waiting.get(request)?.(),
    read: (key) => peers[0].get(key),
    async write(key, value) {
      const request = crypto.randomUUID()
      const call = (): Promise<void> => peers[0].apply(request, key, value)
      if (bug?.endsWith("an error")) return call().catch(call)
      const post = (): Promise<void> =>
        new Promise((resolve, reject) => {
          waiting.set(request, resolve)
          peers[0].apply(request, key, value, id).catch(reject)
        })
      const send = bug?.endsWith("a timeout") ? call : post
      const timeout = new Promise((resolve) => setTimeout(resolve, 2_000, "late"))
      if (await Promise.race([send(), timeout]) === "late") await send()
    },
  }
}

export const stores: ReadonlyArray<Family> = [
  family(
    "primary with views",
    PRIMARY_BUGS,
    (bug, options) => checkReplicatedStore<Primary>({ node: (context) => new Primary(context, bug) }, options),
  ),
  family(
    "mirrors with late messages",
    { "installs a late table at the backup": "linearizability" },
    (bug, options) => checkMirrors("blocks", bug !== undefined, options),
  ),
  family(
    "mirrors with duplicates",
    { "installs a duplicate table at the backup": "linearizability" },
    (bug, options) => checkMirrors("unsafe", bug !== undefined, { ...options, duplicates: true }),
  ),
  family(
    "five leaderless replicas in Effect",
    REGISTER_BUGS,
    (bug, options) =>
      checkReplicatedStore<Cells>({ nodes: 5, node: ({ disk, peers }) => leaderless(disk, peers, bug) }, options),
  ),
  family(
    "forwarded writes",
    FORWARDING_BUGS,
    (bug, options) =>
      checkReplicatedStore<Forwarder>(
        { node: (context) => forwarder(context, bug), tolerates: { failures: 1, reliable: [0], beyond: "blocks" } },
        { ...options, without: ["partition", "crash"] },
      ),
  ),
]

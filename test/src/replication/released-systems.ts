/**
 * The systems whose logs release 0.3.0 wrote into `fixtures/logs-0.3.0.json`. They use only its API.
 *
 * @module
 */
import { appendLog } from "../../../src/history/objects/log.ts"
import { fifo, named, register, system, unordered } from "../../../src/index.ts"
import {
  atomicServer,
  chainReplication,
  failover,
  firstView,
  primaryBackup,
  serviceClient,
  viewstampedReplication,
} from "../../../src/replication/index.ts"
import { callsThroughBreaker, idempotencyKey, type ReplicatedStore, shop } from "../../../src/service/index.ts"

const WRITE = { _tag: "Write", value: "v1" }
export const READ = { _tag: "Read" }

const client = { operations: [WRITE, READ], requests: "unbounded" } as const
const service = { object: register("v0"), clients: [client], detector: "unreliable" } as const
const pair = { ...service, servers: ["s1", "s2"], members: ["s1"], network: fifo() }

const atomic = ({ clients, network, object }: Parameters<ReplicatedStore>[0]) =>
  system({
    name: "one server",
    processes: [
      named("server", atomicServer(object)),
      ...clients.map((own, index) =>
        named(
          `c${index + 1}`,
          serviceClient({
            ...own,
            view: firstView(["server"], ["server"]),
            serverFor: () => "server",
          }),
        )
      ),
    ],
    network,
  })
const store: ReplicatedStore = (service) => atomic(service).definition

export const releasedSystems = {
  atomic: atomic(pair),
  primaryBackup: primaryBackup(pair),
  chain: chainReplication(pair),
  failover: failover(pair),
  viewstamped: viewstampedReplication({
    ...service,
    replicas: ["r1", "r2", "r3"],
    recovery: "viewOnDisk",
    network: unordered(),
  }),
  idempotencyKey: idempotencyKey({
    object: appendLog(),
    requests: [{ key: "k", request: { _tag: "Append", value: "charge" } }],
    network: unordered(),
  }),
  shop: shop({
    orders: [{ item: "book", card: "card" }],
    stock: { book: 2 },
    money: { card: 2 },
    services: 2,
    inventory: store,
    payment: store,
    network: unordered(),
  }),
  breaker: callsThroughBreaker({ callers: 1, calls: "unbounded", outages: 0, network: unordered() }),
}

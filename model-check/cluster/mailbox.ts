/**
 * Mailboxes: each runner has one Effect Cluster entity that receives the other runners' messages.
 *
 * A runner holds its part of the state space in memory, so its mailbox must never migrate. Each mailbox has its own
 * shard group, and the list of runners is static, so no database is needed to agree on membership.
 *
 * @module
 */
import { Context, Effect, Layer, Option, Schedule, Schema } from "effect"
import {
  ClusterSchema,
  Entity,
  HttpRunner,
  MachineId,
  MessageStorage,
  Runner,
  RunnerAddress,
  RunnerHealth,
  Runners,
  RunnerStorage,
  ShardingConfig,
} from "effect/cluster"
import { FetchHttpClient, HttpEffect } from "effect/http"
import { Rpc, RpcSerialization } from "effect/rpc"
import { fetchFor } from "./http-client.ts"
import { type Address, MAX_MESSAGE_BYTES, serve, type Transport } from "./http-server.ts"

/** The identity of a runner. A process that replaces another has a new incarnation. */
export const Identity = Schema.Struct({
  incarnation: Schema.String,
  runners: Schema.Array(Schema.String),
  /** The last search that it has finished: the view, and the number of the closing exchange. */
  finished: Schema.optionalKey(Schema.String),
})

/** A message from one runner to another in an exchange. The view identifies the participating incarnations. */
export const ExchangeMessage = Schema.Struct({
  view: Schema.String,
  exchange: Schema.Int,
  from: Schema.Int,
  bytes: Schema.Uint8Array,
})

/** The interval of the heartbeats with which a waiting runner polls the others, in milliseconds. */
export const HEARTBEAT_INTERVAL = 500
const HEARTBEAT_TIMEOUT = 5_000
const HEARTBEATS = Schedule.spaced(HEARTBEAT_INTERVAL)

/** Milliseconds after which an unacknowledged message is resent: its connection may lead to a dead machine. */
const RESEND_TIMEOUT = 60_000

const groupOf = (name: string): string => encodeURIComponent(name)

const Mailbox = Entity.make("Mailbox", [
  Rpc.make("Who", { success: Identity }),
  Rpc.make("Leave", { payload: ExchangeMessage }),
])
  .annotate(ClusterSchema.ShardGroup, groupOf)
  .annotateRpcs(ClusterSchema.ClientTracingEnabled, false)

/** Static membership: every runner is always listed as healthy, and owns the shard of its own group. */
const staticRunners = (runners: ReadonlyArray<Address>, self: Address) =>
  Layer.succeed(RunnerStorage.RunnerStorage, {
    getRunners: Effect.succeed(
      runners.map(({ host, name, port }) =>
        [Runner.make({ address: RunnerAddress.make(host, port), groups: [groupOf(name)], weight: 1 }), true] as const
      ),
    ),
    register: () => Effect.succeed(MachineId.make(runners.indexOf(self))),
    acquire: (_, shards) => Effect.succeed([...shards]),
    refresh: (_, shards) => Effect.succeed([...shards]),
    unregister: () => Effect.void,
    setRunnerHealth: () => Effect.void,
    release: () => Effect.void,
    releaseAll: () => Effect.void,
  })

/**
 * Opens the mailbox of a runner until the scope ends.
 *
 * @returns the requests to other runners, by name. Effect Cluster retries a request whose connection fails, but has no
 *   timeout for one whose connection is silent.
 */
export const openMailbox = Effect.fnUntraced(function*(
  runners: ReadonlyArray<Address>,
  self: Address,
  transport: Transport,
  identity: () => typeof Identity.Type,
  receive: (message: typeof ExchangeMessage.Type) => void,
) {
  const own = Mailbox.toLayer({
    Who: () => Effect.sync(identity),
    Leave: ({ payload }) => Effect.sync(() => receive(payload)),
  })
  const fetch = yield* fetchFor(transport)
  const services = yield* Layer.build(own.pipe(
    Layer.provideMerge(HttpRunner.layerClient),
    Layer.provide([
      HttpRunner.layerClientProtocolHttp({ path: "/", https: transport.tls !== undefined }),
      staticRunners(runners, self),
      RunnerHealth.layerNoop,
    ]),
    Layer.provideMerge(
      Layer.mergeAll(MessageStorage.layerNoop, RpcSerialization.layerSchemaBinary({ maxFrameSize: MAX_MESSAGE_BYTES })),
    ),
    Layer.provide([
      Layer.provide(FetchHttpClient.layer, Layer.succeed(FetchHttpClient.Fetch, fetch)),
      ShardingConfig.layer({
        runnerAddress: Option.some(RunnerAddress.make(self.host, self.port)),
        availableShardGroups: runners.map(({ name }) => groupOf(name)),
        assignedShardGroups: [groupOf(self.name)],
        shardsPerGroup: 1,
        entityTerminationTimeout: 0,
      }),
    ]),
  ))
  const handler = yield* Effect.provideContext(HttpRunner.toHttpEffect, services)
  yield* serve(transport, HttpEffect.toWebHandler(handler))
  const mailboxOf = yield* Effect.provideContext(Mailbox.client, services)
  const { ping } = Context.get(services, Runners.Runners)

  /** Fails a while after a runner is back from an outage: a message still unacknowledged is on a dead connection. */
  const reconnected = Effect.fnUntraced(function*(name: string) {
    yield* Effect.sleep(HEARTBEAT_INTERVAL)
    const { host, port } = runners.find((runner) => runner.name === name)!
    const heartbeat = Effect.timeout(ping(RunnerAddress.make(host, port)), HEARTBEAT_TIMEOUT)
    const outage = yield* Effect.flip(Effect.repeat(heartbeat, HEARTBEATS))
    yield* Effect.retry(heartbeat, HEARTBEATS)
    return yield* Effect.delay(Effect.fail(outage), HEARTBEAT_TIMEOUT)
  })

  return {
    /** The identity of a runner, or `undefined` if it does not respond in time. */
    identify: (name: string): Effect.Effect<typeof Identity.Type | undefined> =>
      mailboxOf(name).Who().pipe(Effect.timeout(HEARTBEAT_TIMEOUT), Effect.catchCause(() => Effect.undefined)),
    /** Delivers a message at least once. */
    deliver: (name: string, message: typeof ExchangeMessage.Type): Effect.Effect<void> =>
      mailboxOf(name).Leave(message).pipe(
        Effect.raceFirst(reconnected(name)),
        Effect.timeout(RESEND_TIMEOUT),
        Effect.sandbox,
        Effect.retry(HEARTBEATS),
        Effect.orDie,
      ),
  }
})

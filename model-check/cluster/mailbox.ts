/**
 * Mailboxes: each runner has one Effect Cluster entity that receives the other runners' messages.
 *
 * A runner holds its part of the state space in memory, so its mailbox must never migrate. Each mailbox has its own
 * shard group, and the list of runners is static, so no database is needed to agree on membership.
 *
 * @module
 */
import { Effect, Layer, Option, Schema } from "effect"
import {
  ClusterSchema,
  Entity,
  HttpRunner,
  MachineId,
  MessageStorage,
  Runner,
  RunnerAddress,
  RunnerHealth,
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
    getRunners: Effect.succeed(runners.map(({ host, name, port }) =>
      [Runner.make({ address: RunnerAddress.make(host, port), groups: [groupOf(name)], weight: 1 }), true] as const
    )),
    register: () =>
      Effect.succeed(MachineId.make(runners.indexOf(self))),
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
 * @returns a client for each runner's mailbox, by name.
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
    Layer.provide([HttpRunner.layerClientProtocolHttpDefault, staticRunners(runners, self), RunnerHealth.layerNoop]),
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
  return yield* Effect.provideContext(Mailbox.client, services)
})

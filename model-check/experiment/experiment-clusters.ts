/**
 * Observes the clusters that an experiment uses.
 *
 * @module
 */
import { Effect, type Scope } from "effect"
import type { Annotation } from "../oracle/histories/annotation.ts"
import { type ClusterWarning, isLeak } from "./cluster-network.ts"
import { clusterOf, type RunningCluster } from "./cluster.ts"
import { needsProxy } from "./fault-plan.ts"
import { faultText, type InjectedFault } from "./fault.ts"
import { now } from "./history-file.ts"
import type { Logs } from "./node-logs.ts"
import type { Server } from "./server.ts"

/** What happened in the clusters during an experiment. */
export interface ClusterObservations {
  /** With times from {@link now}. */
  readonly annotations: ReadonlyArray<Annotation>
  readonly warnings: ReadonlyArray<ClusterWarning>
  /** The faults that may have had no effect, and why. */
  readonly missed: ReadonlyArray<string>
  /** Empty without a cluster. */
  readonly logs: Logs
}

/** Watches a cluster until the scope closes. Returns the effect that collects the observations. */
const observeCluster = Effect.fnUntraced(function*(cluster: RunningCluster, faults: ReadonlyArray<InjectedFault>) {
  const { leadership, nodes } = cluster
  const ask = Effect.promise(async () => leadership?.soleLeader(nodes, 1_000).catch(() => {}))
  yield* ask
  const [start, leaders, elections] = [now(), leadership?.leaders ?? [], leadership?.elections]
  yield* Effect.acquireRelease(Effect.sync(() => leadership?.watch(nodes)), (stop) => Effect.sync(() => stop?.()))
  // A daemon may have started at any time.
  const victims = nodes.filter((node) => faults.some((fault) => fault.server === node && !needsProxy(fault)))
  const escapes = Effect.promise(() => cluster.escapes(victims))
  return Effect.map(Effect.andThen(ask, escapes), (escaped): ClusterObservations => {
    cluster.network.inspectPartitions()
    // A new leader shows that a partition had an effect in spite of a leak, unless another fault explains the election.
    const hasNewLeader = leaders.length > 0 && leadership?.elections !== elections
    const stopsLeader = faults.some(({ _tag, server }) =>
      (_tag === "Pause" || _tag === "Kill") && leaders.some((leader) => leader === server)
    )
    const leak = hasNewLeader && !stopsLeader ? undefined : cluster.warnings.find(isLeak)
    const isolations = faults.filter(({ _tag, server }) => _tag === "Isolate" && clusterOf(server) === cluster)
    return {
      annotations: [
        ...leaders.map(({ name }) => ({ at: start, text: `${name} is leader` })),
        ...cluster.annotations.filter(({ at }) => at >= start),
      ],
      warnings: [...cluster.warnings],
      missed: [
        ...escaped,
        ...leak ? isolations.map((fault) => `${faultText(fault)} may have had no effect: ${leak.message}`) : [],
      ],
      logs: cluster.logs,
    }
  })
})

/**
 * Watches the clusters of these servers until the scope closes.
 *
 * @returns the effect that collects the observations.
 */
export const observeClusters = Effect.fnUntraced(function*(
  servers: Iterable<Server>,
  faults: ReadonlyArray<InjectedFault>,
): Effect.fn.Return<Effect.Effect<ClusterObservations>, never, Scope.Scope> {
  const clusters = new Set([...servers].flatMap((server) => clusterOf(server) ?? []))
  const collectors = yield* Effect.forEach(clusters, (cluster) => observeCluster(cluster, faults))
  return Effect.map(Effect.all(collectors), (all) => ({
    annotations: all.flatMap(({ annotations }) => annotations),
    warnings: all.flatMap(({ warnings }) => warnings),
    missed: all.flatMap(({ missed }) => missed),
    // The nodes of all clusters have the same names.
    logs: Object.fromEntries(
      all.flatMap(({ logs }, index) =>
        Object.entries(logs).map(([name, log]) => [index === 0 ? name : `${name}-of-cluster-${index + 1}`, log])
      ),
    ),
  }))
})

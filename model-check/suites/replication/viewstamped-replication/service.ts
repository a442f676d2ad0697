/**
 * The systems, fault models and properties of the Viewstamped Replication suite.
 *
 * @module
 */
import { Schema } from "effect"
import { clientHistoryRecording } from "../../../../spec/consensus/replicated-log.ts"
import {
  noPendingOperations,
  serviceAnswers,
  viewsAreKnown,
  viewsSupersede,
  viewstampedHeartbeats,
  viewstampedLearns,
  viewstampedProperties,
} from "../../../../spec/replication/index.ts"
import { viewstampedLemmas, viewstampedRules } from "../../../../spec/replication/viewstamped-lemmas.ts"
import { ruleInvariants, ruleViolations } from "../../../../spec/step-rules.ts"
import {
  type AnyModel,
  type CommonVariables,
  type Detector,
  type Envelope,
  type Faults,
  names,
  type Network,
  type Processes,
  range,
  register,
  type State,
  type StateOf,
  system,
  unordered,
  variant,
} from "../../../../src/index.ts"
import {
  minTimeout,
  type viewstampedReplica,
  viewstampedReplication,
  viewstampedReplicationByHeartbeats,
} from "../../../../src/replication/index.ts"
import type { ConstantsOf } from "../../../suite-definition/constant.ts"
import { amended, configurationRows, type PropertySource, type Timing } from "../../configuration-rows.ts"
import { withTiming } from "../../consensus/timers.ts"
import { atLeast } from "../../constants.ts"
import { restricted } from "../../restriction.ts"
import { withDeafServer } from "../deaf-server.ts"
import { busy, clientRestarts, lostDiskBetween } from "../service-scenarios.ts"
import { chunking, clientsOf, linearizability, retryGhosts, type Workload, workloadOptions } from "../workload.ts"

/** The constants of the suite. */
export const constants = {
  replicas: atLeast(3, "replicas, an odd number"),
  writers: atLeast(0, "clients that write"),
  readers: atLeast(0, "clients that read"),
  suspicions: atLeast(0, "wrong suspicions of a running primary"),
  crashes: atLeast(0, "crashes, each of a different replica and followed by a recovery"),
  stops: atLeast(0, "replicas that stop permanently"),
  recovery: Schema.Literals(["published", "viewOnDisk", "crashVectors"]).annotate({
    description:
      "what survives a crash: nothing (published), the view number (viewOnDisk), or the others' record of the crash (crashVectors)",
  }),
}

type Constants = ConstantsOf<typeof constants>

/** The network, faults, failure detector and timing of a configuration. */
interface Scenario extends Timing, Workload {
  readonly detector?: Partial<Detector>
  readonly crashing?: (replicas: ReadonlyArray<string>) => ReadonlyArray<string>
  readonly network?: Network<"unordered">
  /** Replaces the faults that the constants give. */
  readonly faults?: Faults
  /** Whether a ghost records the step rules that replicas violate. */
  readonly isWatched?: boolean
}

const object = register("v0")

const services = (constants: Constants, scenario: Scenario) => {
  const { crashes, recovery, replicas, stops, suspicions } = constants
  const { crashing = (all) => all, detector = {}, isWatched = false, network = unordered() } = scenario
  const all = names("r", replicas)
  const faults: Faults = scenario.faults ?? {
    crashRecovery: { total: crashes, each: 1, of: crashing(all) },
    crashStop: { total: stops, of: all },
  }
  const { definition } = viewstampedReplication({
    ...workloadOptions(constants, scenario),
    replicas: all,
    recovery,
    network,
    detector: {
      ...suspicions === 0 ? { kind: "perfect" } : { kind: "eventuallyPerfect", wrongSuspicions: suspicions },
      ...detector,
    },
    faults,
    recording: clientHistoryRecording,
  })
  return system({
    ...chunking(definition, scenario),
    ghosts: {
      ...isWatched && { conduct: ruleViolations(all, viewstampedRules) },
      ...retryGhosts(constants, scenario),
    },
  })
}

type PropertySet = PropertySource<ReturnType<typeof services>, Constants, Scenario>

/** Safety properties, which hold under any delivery schedule. */
export const safe: PropertySet = (system, constants, scenario) => ({
  ...linearizability(system, constants, scenario),
  ...viewstampedProperties(system, names("r", constants.replicas)),
})

/** The lemmas and step rules on which safety rests. Requires `isWatched`. */
export const lemmas: PropertySet = (system, { recovery, replicas }) => ({
  ...viewstampedLemmas(system, { recovery, replicas: names("r", replicas) }),
  ...ruleInvariants(system, viewstampedRules),
})

/** Adds monitoring of the step rules to a scenario. */
export const watched =
  (under: Scenario | ((constants: Constants) => Scenario)) => (constants: Constants): Scenario => ({
    ...typeof under === "function" ? under(constants) : under,
    isWatched: true,
  })

/** Once a view has started, no majority works in an earlier one, under any delivery schedule. */
export const supersedes: PropertySet = (system, { replicas }) => ({
  supersedes: viewsSupersede(system, names("r", replicas)),
})

/** Replicas know their view, and every view change finishes. Requires reliable delivery. */
export const viewsSettle: PropertySet = (system, { recovery, replicas }) =>
  viewsAreKnown(system, { isOnDisk: recovery === "viewOnDisk", replicas: names("r", replicas) })

/** Every request is eventually answered. Requires reliable delivery. */
export const answers: PropertySet = (system, constants) => ({
  nobodyWaits: noPendingOperations(system, clientsOf(constants)),
  answers: serviceAnswers(system, clientsOf(constants)),
})

/** Every replica eventually executes its whole log. Requires reliable delivery and `Commit` messages. */
export const learns: PropertySet = (system, { replicas }) => ({
  learns: viewstampedLearns(system, names("r", replicas)),
})

/** The variables that the bound on concurrent failures reads. */
type Observed = State<Pick<CommonVariables<Processes>, "state" | "status">>

/** Disables `Commit` messages, so backups learn the commit number only with the next request. */
export const withoutCommitMessages = (model: AnyModel): AnyModel =>
  withTiming(model, "primaries are silent", "primaries send no Commit heartbeats", (_, { timer }) => timer !== "commit")

/** At most f of 2f + 1 replicas are down or recovering at a time. */
const boundConcurrentFailures = (model: AnyModel, { replicas }: Constants): AnyModel => {
  const hasFailed = (s: Observed, name: string): boolean =>
    s.status[name] === "down" ||
    (s.state[name] as StateOf<ReturnType<typeof viewstampedReplica>>).status._tag === "Recovering"
  const mayFail = (s: Observed): boolean =>
    names("r", replicas).filter((name) => hasFailed(s, name)).length < (replicas - 1) / 2
  return variant(model, `${model.name}, f fail at a time`, () => ({
    assumption: "at most f of 2f + 1 replicas are down or recovering at a time",
    actions: Object.fromEntries(
      Object.entries(model.actions).filter(([name]) => /crash$/i.test(name)).map(([name, crash]) => [name, {
        ...crash,
        run: (s: Observed, args: {}) => {
          // Run the action first: it is usually disabled, which avoids reading every replica.
          const update = crash.run(s, args)
          return update && mayFail(s) && update
        },
      }]),
    ),
  }))
}

/** Messages may be delayed, duplicated without bound, or never delivered. */
export const duplicating = {
  network: unordered({ duplication: "unbounded" }),
  timers: withoutCommitMessages,
} satisfies Scenario

/** Like `duplicating`, with at most f replicas down or recovering at a time. */
export const crashing = (constants: Constants): Scenario => ({
  ...duplicating,
  timers: (model) => boundConcurrentFailures(withoutCommitMessages(model), constants),
})

/** All but the first primary. */
const backups = ([, ...others]: ReadonlyArray<string>): ReadonlyArray<string> => others

/** Only the second replica starts view changes. */
export const onlySecondTimesOut = (model: AnyModel): AnyModel =>
  withTiming(
    model,
    "r2 alone begins a view change",
    "only the timers of r2 fire, and primaries send no Commit heartbeats",
    (_, { process, timer }) => process === "r2" && timer !== "commit",
  )

/** Backups crash, and only the second replica starts view changes. */
export const backupsCrash = (constants: Constants): Scenario => ({
  ...duplicating,
  crashing: backups,
  timers: (model) => boundConcurrentFailures(onlySecondTimesOut(model), constants),
})

/** Each message arrives once. A crashed replica stays suspected after it restarts. */
export const crashesDetected = (constants: Constants): Scenario => ({
  timers: (model) => boundConcurrentFailures(withoutCommitMessages(model), constants),
  detector: { recovered: "suspected" },
})

/** Like `crashesDetected`, but only backups crash. */
export const backupsRestart = amended(crashesDetected, { crashing: backups })

/** The first client restarts, and primaries send no `Commit` messages. */
export const restartingClient: Scenario = { ...clientRestarts, timers: withoutCommitMessages }

/** Adds a client that loses its disk to a scenario. Primaries send no `Commit` messages. */
export const withLostDisk = (scenario: Scenario): Scenario =>
  lostDiskBetween({ timers: withoutCommitMessages, ...scenario })

/** r3 restarts twice, so the chunks of two responses to its recoveries can arrive among each other. */
export const recoveriesInChunks: Scenario = {
  chunkLength: 80,
  faults: { crashRecovery: { total: 2, of: ["r3"] } },
  timers: withoutCommitMessages,
}

/** Each message arrives once, and r3 may restart during a view change. */
export const lastRestarts: Scenario = { crashing: (all) => all.slice(-1), timers: withoutCommitMessages }

/** Of five replicas, r5 recovers while r4 and then r3 restart. Either crash can lose a response to r5. */
export const overlapping: Scenario = {
  crashing: (all) => all.slice(2),
  timers: (model) =>
    restricted("r5, r4 and r3 crash in this order, r3 only after r4 has recovered", (action, s, args) => {
      if (action !== "crash") return !action.endsWith("Crash")
      const { recoveries, status } = s.state.r4
      return args.process === "r5" ||
        (args.process === "r4" ? s.state.r5.recoveries > 0 : recoveries > 0 && status._tag === "Normal")
    })(withoutCommitMessages(model)),
}

/** The same under one delivery order, in which r5 is served last. That makes three crashes small enough to explore. */
export const responsesLost: Scenario = {
  ...overlapping,
  timers: (model) =>
    restricted("messages arrive in a fixed order, those to r5 last", (action, s, { envelope }) => {
      if (action !== "deliver") return true
      const rank = ({ from, message, to }: Envelope) => `${to} ${from} ${message._tag}`
      const isDeferred = ({ message, to }: Envelope) =>
        s.status[to] !== "up" || (message._tag === "Recovery" && s.state[to].status._tag === "Recovering")
      return s.network.where({ _tag: "Envelope" }).every((other: Envelope) =>
        isDeferred(other) || rank(other) >= rank(envelope)
      )
    })(overlapping.timers!(model)),
}

/** Every feature and fault kind. */
export const allFaults = (constants: Constants): Scenario => ({
  ...busy(names("r", constants.replicas), constants),
  network: unordered({ duplication: 2 }),
  detector: { recovered: "suspected" },
})

/** The rule that a configuration with heartbeats may turn off. */
interface HeartbeatRules {
  readonly acknowledgedHeartbeats?: false
}

/**
 * A model with a clock: the primary sends a heartbeat every two ticks, and may stop.
 *
 * @param missing - by how many ticks the time-out of its backups is too short.
 */
export const byHeartbeats =
  (missing: number, { chunkLength, ...rules }: HeartbeatRules & Pick<Workload, "chunkLength"> = {}) =>
  ({ recovery, replicas, stops, writers }: Constants): AnyModel => {
    const all = names("r", replicas)
    const delay = { min: 0, max: 1 }
    const { definition } = viewstampedReplicationByHeartbeats({
      object,
      replicas: all,
      clients: range(1, writers).map(() => ({ operations: [{ _tag: "Write", value: "v1" }], requests: 1 })),
      recovery,
      profile: "full",
      ...rules,
      period: 2,
      timeout: minTimeout(2, {}, delay) - missing,
      allowUnsafeTiming: missing > 0,
      network: unordered({ delay }),
      clock: {},
      faults: { crashStop: { total: stops, of: ["r1"] } },
      recording: clientHistoryRecording,
    })
    const service = system(chunkLength === undefined ? definition : chunking(definition, { chunkLength }))
    return service.model({ ...viewstampedProperties(service, all), ...viewstampedHeartbeats(service, all) })
  }

/** The first primary never receives a message. */
export const deafPrimary = (rules: HeartbeatRules = {}) => ({ recovery, replicas }: Constants): AnyModel => {
  const delay = { min: 0, max: 1 }
  const { definition } = viewstampedReplicationByHeartbeats({
    object,
    replicas: names("r", replicas),
    clients: [],
    recovery,
    profile: "full",
    ...rules,
    period: 2,
    timeout: minTimeout(2, {}, delay),
    network: unordered({ delay }),
    clock: {},
  })
  const { eventuallyAlways, model } = system({ ...definition, processes: withDeafServer(definition.processes, "r1") })
  return model({
    deafServerYields: eventuallyAlways(({ state }: any) => state.r2.view === 2 && state.r2.status._tag === "Normal"),
  })
}

/** The row of a seeded bug that violates a lemma. */
export const { broken: breakingLemma } = configurationRows(services, [lemmas], watched(duplicating))

export const { broken, modelWith, violating } = configurationRows(services, [
  safe,
  supersedes,
  answers,
  learns,
  viewsSettle,
], {})

/** Three replicas, one writing client, and no faults. */
export const base = {
  replicas: 3,
  writers: 1,
  readers: 0,
  suspicions: 0,
  crashes: 0,
  stops: 0,
  recovery: "published",
} as const

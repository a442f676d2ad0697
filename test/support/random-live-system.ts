/**
 * Small random systems for liveness. Unlike those of `random-system.ts` they have no fuel, so they can run forever:
 * two processes with three local states each, two messages, two timers and an input.
 *
 * @module
 */
import { Schema } from "effect"
import * as fc from "fast-check"
import {
  type AnyModel,
  type Budget,
  connections,
  defer,
  type Detector,
  eventuallySynchronous,
  faultsEnd,
  fifo,
  ignore,
  machine,
  named,
  type Properties,
  type System,
  type SystemDefinition,
  unordered,
  variables,
} from "../../src/index.ts"

const PHASES = [0, 1, 2] as const
type Phase = (typeof PHASES)[number]
/** The timer `q` is named after a process, so a failure detector governs it. */
const TIMERS = ["t", "q"] as const

const weighted = <const A>(...choices: ReadonlyArray<readonly [weight: number, value: A]>): fc.Arbitrary<A> =>
  fc.oneof(...choices.map(([weight, value]) => ({ weight, arbitrary: fc.constant(value) })))

const phase = fc.constantFrom(...PHASES)
const timer = weighted([3, "t"], [1, "q"])
const step = fc.record({
  /** The next phase; the same one if absent. */
  to: fc.option(phase, { nil: undefined, freq: 2 }),
  sends: weighted<ReadonlyArray<"A" | "B">>([5, []], [3, ["A"]], [3, ["B"]], [1, ["A", "B"]]),
  sets: fc.option(fc.record({ timer, after: weighted([1, 0], [3, 1], [3, 2], [2, 3]) }), { nil: undefined, freq: 2 }),
  cancels: weighted([7, undefined], [1, "t"]),
})
type Step = typeof step extends fc.Arbitrary<infer A> ? A : never
type Reaction = Step | "ignore" | "defer"

const reaction: fc.Arbitrary<Reaction> = fc.oneof(
  { weight: 6, arbitrary: fc.constant("ignore" as const) },
  { weight: 1, arbitrary: fc.constant("defer" as const) },
  { weight: 18, arbitrary: step },
)
/** A reaction per phase. Handlers that ignore the phase make retransmission loops likely. */
const table = fc.oneof(fc.tuple(reaction, reaction, reaction), reaction.map((one) => [one, one, one]))
const behaviour = fc.record({
  // One message each keeps the initial state within the constraint.
  start: step.map((start) => ({ ...start, sends: start.sends.slice(0, 1) })),
  A: table,
  B: table,
  t: table,
  q: table,
  input: fc.option(fc.record({ table, isDue: fc.boolean() }), { nil: undefined, freq: 2 }),
  isDurable: fc.boolean(),
})
type Behaviour = typeof behaviour extends fc.Arbitrary<infer A> ? A : never

/** A reaction that leaves the phase alone: it relays, retransmits or resets a timer. */
const stateless = fc.oneof(
  fc.constant("ignore" as const),
  { weight: 2, arbitrary: step.map((one) => ({ ...one, to: undefined })) },
).map((one): [Reaction, Reaction, Reaction] => [one, one, one])
/** A reaction that moves towards the last phase, in two steps or in one. */
const advancing = fc.tuple(step, fc.constantFrom<Phase>(1, 2)).map((
  [one, first],
): [Reaction, Reaction, Reaction] => [{ ...one, to: first }, { ...one, to: 2 }, "ignore"])
const started = fc.record({ timer: fc.constantFrom(...TIMERS), after: fc.constantFrom(1, 2) })

/**
 * Arbitrary tables rarely guarantee progress. In these behaviours some events make progress and the others only
 * interfere, so the verdict turns on whether fairness forces one particular event.
 */
const purposeful = (table: typeof stateless): fc.Arbitrary<Behaviour> =>
  fc.record({
    start: fc.tuple(step, started).map(([one, sets]) => ({ ...one, sends: one.sends.slice(0, 1), sets })),
    A: table,
    B: table,
    t: table,
    q: table,
    input: fc.option(fc.record({ table: stateless, isDue: fc.boolean() }), { nil: undefined, freq: 2 }),
    isDurable: fc.boolean(),
  })

const rare = weighted<Budget>([12, 0], [1, 1], [2, "unbounded"])
const DETECTORS = ["failStop", "perfect", "eventuallyPerfect", "unreliable"] as const
const ASSUMPTIONS = ["eventuallySynchronous", "faultsEnd", "nothing"] as const

const environment = fc.record({
  order: weighted([4, "unordered"], [3, "fifo"], [1, "connections"]),
  /** On connections, this is the budget of disconnects. */
  loss: weighted<Budget>([5, 0], [1, 1], [2, "unbounded"]),
  duplication: weighted<Budget>([6, 0], [1, 1], [2, "unbounded"]),
  partitions: rare,
  crashStop: weighted<Budget>([8, 0], [1, 1]),
  crashRecovery: rare,
  pause: rare,
  clock: fc.option(
    fc.record({
      late: weighted([3, 0], [1, 1]),
      fastest: weighted([5, 1], [1, 2]),
      horizon: weighted([6, undefined], [1, 3]),
      delay: weighted([1, undefined], [2, { min: 1, max: 1 }], [1, { min: 0, max: 1 }], [2, { min: 2, max: 2 }]),
    }),
    { nil: undefined, freq: 2 },
  ),
  detector: fc.option(fc.constantFrom(...DETECTORS), { nil: undefined, freq: 2 }),
  assumes: weighted([1, "eventuallySynchronous"], [2, "faultsEnd"], [3, "nothing"]),
})
/** Everything that a system assumes about the world in which its processes run. */
export type Environment = typeof environment extends fc.Arbitrary<infer A> ? A : never

/** Drops incompatible combinations of options. */
const feasible = (given: Environment): Environment => {
  const duplication = given.order === "connections" ? 0 : given.duplication
  const isEndless = duplication === "unbounded"
  const clock = given.clock && { ...given.clock, delay: isEndless ? undefined : given.clock.delay }
  const detector = isEndless && given.detector === "failStop" ? "perfect" : given.detector
  return {
    ...given,
    duplication,
    clock,
    detector: clock === undefined ? detector : undefined,
    assumes: clock !== undefined && given.assumes === "eventuallySynchronous" ? "faultsEnd" : given.assumes,
  }
}

/** A random system, as plain data. Its properties are about the `goal` phase of the process `of`. */
export const liveSystem = fc.record({
  p: fc.oneof(behaviour, { weight: 3, arbitrary: purposeful(fc.oneof(stateless, advancing)) }),
  q: fc.oneof(behaviour, { weight: 3, arbitrary: purposeful(stateless) }),
  environment: environment.map(feasible),
  of: weighted([5, "p"], [1, "q"]),
  goal: fc.constantFrom<Phase>(1, 2),
})
/** The type of {@link liveSystem}. */
export type LiveSystem = typeof liveSystem extends fc.Arbitrary<infer A> ? A : never

const defers = ({ p, q }: LiveSystem): boolean => [p, q].some(({ A, B }) => [...A, ...B].includes("defer"))

/** The environments with slightly weaker guarantees than a system's own, each labelled with the weakened assumption. */
export const weakenings = (described: LiveSystem): ReadonlyArray<readonly [string, Environment]> => {
  const given = described.environment
  const { assumes, clock, detector, order } = given
  const more = (fault: "loss" | "duplication" | "partitions" | "crashStop" | "crashRecovery" | "pause") =>
    given[fault] === "unbounded" ? [] : [[fault, { [fault]: "unbounded" }] as const]
  const timing = (name: string, change: Partial<Environment["clock"]>) =>
    [name, { clock: { ...clock, ...change } }] as const
  // A deferred message blocks its channel, and a fail-stop detector. Neither guarantee is then stronger for liveness.
  const blocks = defers(described)
  const weakerDetectors = detector === undefined || (detector === "failStop" && blocks)
    ? []
    : DETECTORS.slice(DETECTORS.indexOf(detector) + 1)
  const changes = [
    ...order === "fifo" && !blocks ? [["order", { order: "unordered" }] as const] : [],
    ...(["loss", "partitions", "crashStop", "crashRecovery", "pause"] as const).flatMap(more),
    ...order === "connections" || (detector === "failStop" && blocks) ? [] : more("duplication"),
    ...weakerDetectors.map((detector) => ["detector", { detector }] as const),
    ...ASSUMPTIONS.slice(ASSUMPTIONS.indexOf(assumes) + 1).map((assumes) => ["assumption", { assumes }] as const),
    ...clock === undefined ? [] : [
      ["no clock", { clock: undefined }] as const,
      ...clock.late === 1 ? [] : [timing("late", { late: 1 })],
      ...clock.horizon === undefined ? [] : [timing("no horizon", { horizon: undefined })],
      ...clock.delay === undefined ? [] : [
        timing("delay", { delay: { min: 0, max: clock.delay.max } as never }),
        timing("no delay", { delay: undefined }),
      ],
    ],
  ]
  return changes.map(([name, change]) => [name, feasible({ ...given, ...change } as Environment)])
}

const messages = Schema.TaggedUnion({ A: {}, B: {} })
const fields = { phase: Schema.Literals(PHASES) }
const volatile = machine({ volatile: fields, messages, timers: TIMERS })
const durable = machine({ durable: fields, messages, timers: TIMERS }) as unknown as typeof volatile

const processOf = (behaviour: Behaviour, other: string) => {
  const { cancelTimer, due, input, next, process, send, setTimer } = behaviour.isDurable ? durable : volatile
  type Local = { readonly phase: Phase }
  const take = ({ cancels, sends, sets, to }: Step, state: Local) =>
    next(
      { phase: to ?? state.phase },
      sends.map((_tag) => send(other, { _tag })),
      cancels === undefined ? [] : [cancelTimer(cancels)],
      sets === undefined ? [] : [setTimer(sets.timer, sets.after)],
    )
  const on = (table: ReadonlyArray<Reaction>) => (state: Local) => {
    const row = table[state.phase]
    return typeof row === "string" ? ignore : take(row, state)
  }
  const receive = (table: ReadonlyArray<Reaction>) => (state: Local) =>
    table[state.phase] === "defer" ? defer : on(table)(state)
  const go = behaviour.input && input(on(behaviour.input.table))
  return process({
    initial: { phase: 0 },
    start: (state) => take({ ...behaviour.start, to: undefined }, state),
    receive: { A: receive(behaviour.A), B: receive(behaviour.B) },
    timers: { t: on(behaviour.t), q: on(behaviour.q) },
    inputs: go === undefined ? {} : { go: behaviour.input?.isDue === true ? due(go) : go },
  })
}

const detectorOf = (kind: NonNullable<Environment["detector"]>): Detector => ({
  kind,
  of: ["q"],
  ...(kind === "eventuallyPerfect" && { wrongSuspicions: 1 }),
})

/** The definition of the system that a description describes. Only `q` crashes, and only `p` pauses. */
export const definitionOf = ({ environment, p, q }: LiveSystem): SystemDefinition<any> => {
  const { clock, crashRecovery, crashStop, detector, duplication, loss, order, partitions, pause } = environment
  const common = { partitions, delay: clock?.delay }
  return {
    name: "random",
    processes: [named("p", processOf(p, "q")), named("q", processOf(q, "p"))],
    network: order === "connections"
      ? connections({ ...common, disconnects: loss })
      : (order === "fifo" ? fifo : unordered)({ ...common, loss, duplication }),
    faults: {
      crashStop: { total: crashStop, of: ["q"] },
      crashRecovery: { total: crashRecovery, of: ["q"] },
      pause: { total: pause, of: ["p"] },
    },
    ...(clock !== undefined && {
      clock: {
        late: clock.late,
        rate: { min: 1, max: clock.fastest },
        ...(clock.horizon !== undefined && { horizon: clock.horizon }),
      },
    }),
    ...(detector !== undefined && { detector: detectorOf(detector) }),
  }
}

/** Phases that change freely, and reach the goal. To refine this with its liveness is to reach the goal eventually. */
const reaching = (goal: Phase): AnyModel => {
  const { action, eventually, model } = variables({ phase: PHASES })
  return model({
    name: "reaching",
    initial: { phase: 0 },
    actions: { change: action({ phase: PHASES }, (_, { phase }) => ({ phase })) },
    properties: { reaches: eventually((s) => s.phase === goal) },
  })
}

/**
 * One property of every kind.
 *
 * @param prefix - the prefix of process names, if the system is a subsystem.
 */
export const propertiesOf = ({ goal, of }: LiveSystem, system: System<any>, prefix = "") => {
  const phaseOf = (s: any): Phase => s.state[prefix + of].phase
  const isAtGoal = (s: any) => phaseOf(s) === goal
  return {
    eventually: system.eventually(isAtGoal),
    infinitelyOften: system.infinitelyOften(isAtGoal),
    eventuallyAlways: system.eventuallyAlways((s) => phaseOf(s) !== 0),
    leadsTo: system.leadsTo(isAtGoal, (s) => !isAtGoal(s)),
    refines: system.refines(reaching(goal), { phase: phaseOf }, { liveness: true }),
    always: system.always((s) => !isAtGoal(s)),
    deadlockFree: system.deadlockFree(isAtGoal),
  }
}

/** More messages in flight than this are outside of the constraint. */
const MAX_IN_FLIGHT = 3

/** The model of a system with some properties, under the assumption of its environment. */
export const modelOf = ({ environment }: LiveSystem, system: System<any>, properties: Properties): AnyModel => {
  const inFlight = (s: any): number =>
    environment.order === "unordered" ? s.network.size : Object.values<ReadonlyArray<unknown>>(s.channels).flat().length
  const isSet = environment.order === "unordered" && environment.duplication === "unbounded"
  const model = system.model(properties, isSet ? undefined : (s) => inFlight(s) <= MAX_IN_FLIGHT)
  return { eventuallySynchronous, faultsEnd, nothing: () => model }[environment.assumes](model)
}

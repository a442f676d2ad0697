/**
 * System composition: processes and {@link subsystem}s that share one network. {@link composedSystem} says how their
 * assumptions are combined.
 *
 * @module
 */
import type { Recording } from "../../history/history.ts"
import { InvalidDefinition } from "../../model/errors.ts"
import type { Obligation } from "../../model/model.ts"
import { encode } from "../../model/values/encoding.ts"
import { named, type Processes, type SystemDefinition } from "../blueprint.ts"
import { isLinkFault, type LinkFault, mayBreak, NETWORK_FAULTS } from "../environment/breakable.ts"
import type { Clock } from "../environment/clock.ts"
import { type Detector, type DetectorKind, DETECTORS } from "../environment/detector.ts"
import type { AnyNetwork } from "../environment/network.ts"
import type { Budget } from "../faults/budget.ts"
import { type FaultBudget, type FaultGroup, FAULTS, type Faults, plan, type PlannedFault } from "../faults/fault.ts"
import type { Ghosts } from "../process/ghost.ts"
import type { AnyProcess } from "../process/process.ts"
import { type System, system } from "../system.ts"
import type { Subsystem } from "./subsystem.ts"

const isWithin = (budget: Budget, of: Budget): boolean => of === "unbounded" || (budget !== "unbounded" && budget <= of)

/**
 * The links between the processes of a subsystem, by their inner names, that a fault of the composed system may hit.
 */
const exposedLinks = (
  { outerNames }: Subsystem,
  composed: AnyNetwork,
  fault: LinkFault,
): ReadonlyArray<readonly [from: string, to: string]> =>
  composed[fault] === 0 ?
    [] :
    [...outerNames].flatMap(([from, outerFrom]) =>
      [...outerNames].flatMap(([to, outerTo]) =>
        mayBreak(composed, fault, outerFrom, outerTo) ? [[from, to] as const] : []
      )
    )

/** Rejects a network or a clock with weaker guarantees than a subsystem assumes. */
const validateGuarantees = (
  subsystem: Subsystem,
  composed: { readonly network: AnyNetwork; readonly clock?: Clock | undefined },
): void => {
  const { definition: { clock, network }, name } = subsystem
  const invalid = (what: string) =>
    new InvalidDefinition({ reason: `the subsystem ${name} ${what}; use the same in both` })
  const isOrdered = composed.network.order === network.order ||
    (network.order === "unordered" && composed.network.order === "fifo")
  if (!isOrdered || network.ignored !== composed.network.ignored) {
    const kind = ({ ignored, order }: AnyNetwork) => ignored === "kept" ? `${order}, with ignored messages kept` : order
    throw invalid(
      `assumes a network that is ${kind(network)}, but the composed system's is ${kind(composed.network)}`,
    )
  }
  for (const fault of NETWORK_FAULTS) {
    if (isLinkFault(fault)) {
      const exposed = exposedLinks(subsystem, composed.network, fault)
      // A fault that is restricted to other processes does not concern the subsystem.
      if (exposed.length === 0 && composed.network.breakable?.[fault] !== undefined) continue
      const unexpected = exposed.find(([from, to]) => !mayBreak(network, fault, from, to))
      if (unexpected !== undefined) {
        throw invalid(`assumes no ${fault} between ${unexpected.join(" and ")}, but the composed system allows them`)
      }
    }
    if (isWithin(composed.network[fault], network[fault])) continue
    throw invalid(
      `assumes a network with ${fault}: ${network[fault]}, but the composed system's has ${composed.network[fault]}`,
    )
  }
  if (clock !== undefined && encode(clock) !== encode(composed.clock ?? null)) {
    throw invalid("assumes a clock that the composed system does not have")
  }
  if (network.delay !== undefined && encode(network.delay) !== encode(composed.network.delay ?? null)) {
    throw invalid("assumes a network delay that the composed system does not have")
  }
}

/** Merges fault budgets, so that a fault hits a process only if every applicable budget allows it. */
const mergeFaults = (all: ReadonlyArray<PlannedFault>): Faults =>
  Object.fromEntries(FAULTS.flatMap((kind): ReadonlyArray<[string, FaultBudget]> => {
    const own = all.filter((fault) => fault.kind === kind)
    const [first, ...others] = own
    if (first === undefined) return []
    if (others.length === 0) return [[kind, bounded(first)]]
    const hasSameLimit = others.every(({ each }) => each === first.each)
    const groupsOf = ({ each, groups, of, total }: PlannedFault): ReadonlyArray<FaultGroup> => [
      ...groups,
      { of, atOnce: of.length, total },
      ...(hasSameLimit ? [] : of.map((name) => ({ of: [name], atOnce: 1, total: each }))),
    ]
    return [[kind, {
      total: "unbounded",
      each: hasSameLimit ? first.each : "unbounded",
      of: [...new Set(own.flatMap(({ of }) => of))],
      groups: own.flatMap(groupsOf),
    }]]
  }))

const bounded = ({ each, groups, of, total }: PlannedFault): FaultBudget => ({ total, each, of, groups })

/**
 * The composed system's detector: its own, or else the one that its subsystems share, with their wrong suspicions
 * summed.
 */
const composedDetector = (
  own: DetectorKind | Detector | undefined,
  subsystems: ReadonlyArray<Subsystem>,
): Detector | DetectorKind | undefined => {
  const detectors = subsystems.flatMap(({ detector, name }) => detector === undefined ? [] : [{ ...detector, name }])
  const [first] = detectors
  if (first === undefined) return own
  const given: Detector = typeof own === "object" ? own : { kind: own ?? first.kind }
  const recovered = own === undefined ? first.recovered : given.recovered ?? "trusted"
  const isEnough = (kind: DetectorKind) =>
    own === undefined ? kind === given.kind : DETECTORS.indexOf(kind) >= DETECTORS.indexOf(given.kind)
  const other = detectors.find((detector) => !isEnough(detector.kind) || detector.recovered !== recovered)
  if (other !== undefined) {
    const kind = ({ kind, recovered }: Detector) =>
      recovered === "suspected" ? `${kind}, and suspects recovered processes` : kind
    throw new InvalidDefinition({
      reason: `the subsystem ${other.name} has a detector that is ${kind(other)}, but ${
        own === undefined ? first.name : "the composed system"
      } has one that is ${
        kind({ ...given, ...(recovered !== undefined && { recovered }) })
      }; give the composed system a detector that is strong enough for all`,
    })
  }
  if (own !== undefined) return own
  return {
    kind: first.kind,
    of: [...new Set(detectors.flatMap(({ of }) => of))],
    recovered: first.recovered,
    ...(first.kind === "eventuallyPerfect" && {
      wrongSuspicions: detectors.reduce((sum, { wrongSuspicions }) => sum + wrongSuspicions, 0),
    }),
  }
}

/** Makes a process's plain timeouts monitor no process, so that another subsystem's detector does not govern them. */
const withPlainTimeouts = (process: AnyProcess): AnyProcess => {
  const { awaits = {}, unwatched = [] } = process
  if (unwatched.length === 0) return process
  return {
    ...process,
    awaits: Object.fromEntries(Object.entries(awaits).filter(([timer]) => !unwatched.includes(timer))),
  }
}

/** The recording to inherit. At most one subsystem may have one, since a system has a single history. */
const recordingOf = (subsystems: ReadonlyArray<Subsystem>): Recording | undefined => {
  const [first, second] = subsystems.filter(({ recording }) => recording !== undefined)
  if (first === undefined) return undefined
  const invalid = (reason: string) =>
    new InvalidDefinition({ reason: `${reason}; give the composed system its own recording` })
  if (second !== undefined) {
    throw invalid(
      `the subsystems ${first.name} and ${second.name} both have a recording, but a system has only one history`,
    )
  }
  const [played] = Object.keys(first.roles)
  if (played !== undefined) {
    throw invalid(`the recording of the subsystem ${first.name} cannot observe the process that plays ${played}`)
  }
  return first.recording
}

/**
 * All processes of a composed system.
 *
 * @category Type helpers
 */
export type ComposedProcesses<L extends Processes, S extends ReadonlyArray<Subsystem>> = ReadonlyArray<
  L[number] | S[number]["processes"][number]
>

/**
 * Composes a system from `subsystems` and its own `processes`, which may play processes of the subsystems.
 *
 * - **Network, clock:** Those of the whole. A subsystem that needs another clock or a stronger network is rejected,
 *   including one in which fewer links may break. `links` and `disconnects` that are restricted to other processes do
 *   not concern it.
 * - **Faults:** Those of the whole and of the subsystems. A fault needs every applicable budget; a process counts as
 *   the ones that it plays.
 * - **Detector:** That of the whole, if it suffices for each subsystem. Otherwise their common one, with the sum of
 *   their `wrongSuspicions`; a subsystem's plain timeouts stay plain.
 * - **Ghosts:** Those of the whole, and `stock.votes` for the ghost `votes` of `stock`, except for played processes.
 * - **History:** The `recording` of the whole, or that of the only subsystem with one, if none of its processes is
 *   played.
 *
 * @throws {@link InvalidDefinition} if a subsystem assumes a stronger network or failure detector, or a different
 *   clock. Also throws the errors of {@link system}.
 *
 * @example Two independent instances of one system.
 * ```ts
 * import { check, composedSystem, machine, named, subsystem, system, unordered } from "touchstone"
 * import { Effect, Schema } from "effect"
 *
 * const { input, next, process } = machine({ volatile: { lit: Schema.Boolean }, messages: Schema.Never })
 * const lamp = process({ initial: { lit: false }, inputs: { press: input(({ lit }) => next({ lit: !lit })) } })
 * const { definition } = system({ name: "lamp", processes: [named("lamp", lamp)], network: unordered() })
 * const { always, model } = composedSystem({
 *   name: "two rooms",
 *   subsystems: [subsystem("hall", definition), subsystem("kitchen", definition)],
 *   network: unordered(),
 * })
 * const rooms = model({ dark: always((s) => !s.state["hall.lamp"].lit || !s.state["kitchen.lamp"].lit) })
 * Effect.runSync(check(rooms)).verdict // => "violated"
 * ```
 *
 * @category Composition
 */
export const composedSystem = <
  const S extends ReadonlyArray<Subsystem<string, any, any>>,
  N extends AnyNetwork,
  const L extends Processes = readonly [],
  C extends Clock | undefined = undefined,
  R extends Recording | undefined = undefined,
  G extends Ghosts = {},
>(
  { processes, subsystems, ...definition }: Omit<SystemDefinition<L, N, C, R, G>, "processes"> & {
    readonly subsystems: S
    readonly processes?: L
  },
): System<ComposedProcesses<L, S>, N, C, R, G> => {
  for (const subsystem of subsystems) validateGuarantees(subsystem, definition)
  const given: Processes = [...subsystems.flatMap(({ processes }) => processes), ...processes ?? []]
  const isInherited = definition.detector === undefined && subsystems.some(({ detector }) => detector !== undefined)
  const all = isInherited ? given.map(({ name, process }) => named(name, withPlainTimeouts(process))) : given
  const own = plan(definition.faults ?? {}, all.map(({ name }) => name))
  const detector = composedDetector(definition.detector, subsystems)
  const recording = definition.recording ?? recordingOf(subsystems)
  return system<ComposedProcesses<L, S>, N, C, R, G>({
    ...definition,
    processes: all as ComposedProcesses<L, S>,
    faults: mergeFaults([...subsystems.flatMap(({ faults }) => faults), ...own]),
    ...(detector !== undefined && { detector }),
    ...(recording !== undefined && { recording }),
    ghosts: Object.assign({}, ...subsystems.map(({ ghosts }) => ghosts), definition.ghosts),
    remarks: [
      ...subsystems.flatMap(({ definition, name }) =>
        (definition.remarks ?? []).map((remark: string) => `${name}: ${remark}`)
      ),
      ...definition.remarks ?? [],
    ],
    obligations: [
      ...subsystems.flatMap(({ definition, name }) =>
        (definition.obligations ?? []).map((obligation: Obligation) => ({
          ...obligation,
          assumed: `${name}: ${obligation.assumed}`,
          checked: `${name}: ${obligation.checked}`,
        }))
      ),
      ...definition.obligations ?? [],
    ],
  })
}

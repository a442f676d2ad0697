/**
 * The modelling languages: models, actions and properties; processes, networks, faults and systems; histories.
 *
 * @module
 */
export * from "./history/history.ts"
export * from "./history/sequential-object.ts"
export * from "./model/action.ts"
export type { CounterAbstraction, CounterOwners } from "./model/counter-scope.ts"
export * from "./model/domain.ts"
export { encode } from "./model/encoding.ts"
export * from "./model/errors.ts"
export type { FairGroup, FairGroups } from "./model/fair-group.ts"
export { fair } from "./model/fairness.ts"
export * from "./model/language.ts"
export type { Liveness, LivenessKind, LivenessLanguage } from "./model/liveness.ts"
export type { LoggedClocks } from "./model/logged-clocks.ts"
export {
  type Assumption,
  isModel,
  type Milestone,
  type Model,
  type PlainStateOf,
  type Properties,
  type Property,
  type Refines,
} from "./model/model.ts"
export { view } from "./model/numbers.ts"
export * from "./model/property.ts"
export type { Exact, Returnable, Returned } from "./model/returned.ts"
export { sampled } from "./model/sampled.ts"
export { append, head, type Sequence, tail } from "./model/sequence.ts"
export { symmetric } from "./model/symmetric.ts"
export * from "./model/trace.ts"
export * from "./model/variable.ts"
export { backOff } from "./system/back-off.ts"
export { type Named, named, type Processes, type SystemDefinition } from "./system/blueprint.ts"
export type { LinkBudget } from "./system/breakable.ts"
export { type Budget, budget } from "./system/budget.ts"
export * from "./system/clock.ts"
export {
  type ComposedProcess,
  composedProcess,
  type ComposedState,
  type ProcessRoles,
  SharedMessage,
  type Wire,
  type Wires,
} from "./system/composed-process.ts"
export { type ComposedProcesses, composedSystem } from "./system/composed-system.ts"
export { type Detector, type DetectorKind } from "./system/detector.ts"
export * from "./system/fault.ts"
export { forgetful, type ForgetfulState } from "./system/forgetful.ts"
export { type Ghost, ghost, type Ghosts, type GhostStep } from "./system/ghost.ts"
export { type LoggedAction, loggedAction } from "./system/logged-action.ts"
export { type Behaviour, type Machine, machine, type MachineCommand, type MachineState } from "./system/machine.ts"
export * from "./system/network.ts"
export {
  andThen,
  type AnyProcess,
  type Command as ProcessCommand,
  defer,
  type Deferred,
  type Event as ProcessEvent,
  type Fields,
  type FieldValues,
  ignore,
  type Input,
  type MessageOf,
  type Next,
  type ObservedOf,
  type Process,
  type ProcessState,
  type Reaction,
  recovered,
  type Reply,
  type ReplyOf,
  type StateOf,
  type TimerOf,
  type UnforcedOf,
} from "./system/process.ts"
export { react } from "./system/reaction.ts"
export { type MachineRole, type Role, roles } from "./system/role.ts"
export { type Shown, type Specification, specification, standsFor } from "./system/specification.ts"
export { type RoleBindings, type Subsystem, subsystem } from "./system/subsystem.ts"
export { eventuallySynchronous, faultsEnd } from "./system/synchrony.ts"
export * from "./system/system.ts"
export type { Ticks } from "./system/ticks.ts"
export { longTimeouts, timersWhen } from "./system/timing.ts"
export { type Unforced } from "./system/unforced.ts"

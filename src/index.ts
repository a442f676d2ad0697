/**
 * The modelling languages: models, actions and properties; processes, networks, faults and systems; histories.
 *
 * @module
 */
export * from "./history/history.ts"
export * from "./history/sequential-object.ts"
export * from "./model/actions/action.ts"
export type { Exact, Returnable, Returned } from "./model/actions/returned.ts"
export { append, head, type Sequence, tail } from "./model/actions/sequence.ts"
export type { Awaitable } from "./model/awaitable.ts"
export type { CaughtError } from "./model/caught-error.ts"
export * from "./model/errors.ts"
export { expectingFailures } from "./model/expected-failures.ts"
export * from "./model/language.ts"
export type { LoggedClocks } from "./model/logged-clocks.ts"
export {
  type AnyModel,
  type Assumption,
  isModel,
  type Milestone,
  type Model,
  type PlainStateOf,
  type Properties,
  type Property,
  type Refines,
} from "./model/model.ts"
export type { FairGroup, FairGroups } from "./model/properties/fair-group.ts"
export { fair } from "./model/properties/fairness.ts"
export type { Liveness, LivenessKind, LivenessLanguage } from "./model/properties/liveness.ts"
export * from "./model/properties/property.ts"
export { view } from "./model/reduction/counter-abstraction.ts"
export type { CounterAbstraction, CounterOwners } from "./model/reduction/counter-scope.ts"
export { symmetric } from "./model/reduction/symmetric.ts"
export type { AppliedRules, Correction, ProcessRules } from "./model/shipped-rules.ts"
export * from "./model/trace.ts"
export { encode, isSameValue } from "./model/values/encoding.ts"
export * from "./model/variables/domain.ts"
export { sampled } from "./model/variables/sampled.ts"
export * from "./model/variables/variable.ts"
export { variant } from "./model/variant.ts"
export { type Named, named, type Processes, type ProcessNamed, type SystemDefinition } from "./system/blueprint.ts"
export {
  type ComposedProcess,
  composedProcess,
  type ComposedState,
  type ProcessRoles,
  SharedMessage,
  type Wire,
  type Wires,
} from "./system/composition/composed-process.ts"
export { type ComposedProcesses, composedSystem } from "./system/composition/composed-system.ts"
export { type MachineRole, type Role, roles } from "./system/composition/role.ts"
export { type Shown, type Specification, specification, standsFor } from "./system/composition/specification.ts"
export { type RoleBindings, type Subsystem, subsystem } from "./system/composition/subsystem.ts"
export type { LinkBudget } from "./system/environment/breakable.ts"
export * from "./system/environment/clock.ts"
export { type Detector, type DetectorKind } from "./system/environment/detector.ts"
export * from "./system/environment/network.ts"
export { eventuallySynchronous, faultsEnd } from "./system/environment/synchrony.ts"
export { longTimeouts, timersWhen } from "./system/environment/timing.ts"
export { type Budget, budget } from "./system/faults/budget.ts"
export * from "./system/faults/fault.ts"
export { type LoggedAction, loggedAction } from "./system/logged-action.ts"
export { backOff } from "./system/process/back-off.ts"
export { forgetful, type ForgetfulState } from "./system/process/forgetful.ts"
export { type Ghost, ghost, type Ghosts, type GhostStep } from "./system/process/ghost.ts"
export {
  type Behaviour,
  type Machine,
  machine,
  type MachineCommand,
  type MachineState,
} from "./system/process/machine.ts"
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
} from "./system/process/process.ts"
export { react } from "./system/process/reaction.ts"
export type { Ticks } from "./system/process/ticks.ts"
export { type Unforced } from "./system/process/unforced.ts"
export * from "./system/system-variables.ts"
export * from "./system/system.ts"

/**
 * Deterministic simulation: runs unmodified async/await and Effect code under every schedule, with virtual time and
 * faults.
 *
 * @module touchstone/simulation
 */
export { assertSimulation, holdsInSimulation, type SimulationAssertionOptions } from "./assertion.ts"
export type { SimulationAssumption } from "./assumptions.ts"
export type { Disk, NodeContext, Peer, SimulatedNode } from "./cluster/node.ts"
export type { FetchOptions } from "./control/fetch.ts"
export { simulationLayer } from "./control/fibers.ts"
export type { SimulatedViolation } from "./ending.ts"
export { type FaultProfile, faultProfiles } from "./fault-profile.ts"
export type { FaultBudgets, SimulationOptions } from "./options.ts"
export type { PostgresPool } from "./postgres/driver.ts"
export type { PostgresOptions } from "./postgres/pool.ts"
export type { RecordedCall } from "./recording.ts"
export type { RedisOptions } from "./redis/client.ts"
export type { RemoteOptions } from "./remote/connection.ts"
export type { FetchHandler } from "./remote/http-handler.ts"
export { waitsForLock } from "./remote/postgres.ts"
export type { ProcessOptions, Scenario, World } from "./scenario.ts"
export type { ServerOptions } from "./seam/server.ts"
export { simulate, type SimulationResult } from "./simulate.ts"
export type { SimulatedFault } from "./simulated-fault.ts"
export { SimulationError } from "./simulation-error.ts"
export type { SimulationWarning } from "./simulation-warning.ts"
export type { EditedDefinition } from "./timeline.ts"

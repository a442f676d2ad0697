/**
 * The protocols of the endurance test.
 *
 * @module
 */
import type { Protocol } from "../trial.ts"
import { agreement } from "./agreement.ts"
import { locks } from "./locks.ts"
import { replication } from "./replication.ts"
import { services } from "./services.ts"

/** The rows of all families. */
export const protocols: ReadonlyArray<Protocol> = [...agreement, ...locks, ...replication, ...services]

/** The suites without a row, each with its reason. */
export const NOT_DEPLOYABLE = {
  "commit/three-phase-commit": "It is safe only with a fail-stop detector, which the runtime rejects.",
  "lock/database-lock": "It needs a network of connections, which the runtime rejects.",
}

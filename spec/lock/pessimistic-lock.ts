/**
 * # Pessimistic lock among processes
 *
 * The properties of `src/lock/pessimistic-lock.ts` in addition to {@link mutualExclusion}: the effect of an extension.
 *
 * @module
 */
import { Schema } from "effect"
import { type Always, type GhostStep, type Language, type Processes, type RecordOf } from "../../src/index.ts"
import { withGhost } from "../with-ghost.ts"
import { lockServersOf } from "./mutual-exclusion.ts"

/** The state of a server, with the owner of the lock. */
interface Owned {
  readonly owner: string | null
}

/**
 * Adds the ghost variable that {@link extensionsKeepTheOwner} needs: whether an extension has ever changed the owner.
 *
 * @category Leases
 */
export const withExtensions = withGhost("revived", lockServersOf, {
  schema: Schema.Boolean,
  initial: false,
  next: (ever, { before, event, reaction }: GhostStep<Owned>) =>
    ever ||
    (event._tag === "Message" && event.message._tag === "Extend" && reaction.state.owner !== before.owner),
})

/**
 * The ghost variable of {@link withExtensions}.
 *
 * @category Leases
 */
export type ExtensionVariables = { readonly revived: RecordOf<string, typeof Schema.Boolean> }

/**
 * An extension never changes the owner. One that arrives after the lease has expired neither revives the lock nor takes
 * it from another client.
 *
 * @category Leases
 */
export const extensionsKeepTheOwner = (
  system: Pick<Language<ExtensionVariables>, "always"> & { readonly definition: { readonly processes: Processes } },
): Always => system.always({ server: lockServersOf(system) }, (s, { server }) => !s.revived[server])

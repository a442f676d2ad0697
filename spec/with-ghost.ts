/**
 * Adds the ghost variables that a specification needs to a system.
 *
 * @module
 */
import type { Schema } from "effect"
import {
  type AnyNetwork,
  type Clock,
  type Ghost,
  ghost,
  type Ghosts,
  type Processes,
  type System,
  system,
} from "../src/index.ts"

/** Returns a function that adds a ghost variable to a system, with one copy for each selected process. */
export const withGhost = <const K extends string, S, V extends Schema.Top>(
  name: K,
  processesOf: (system: { readonly definition: { readonly processes: Processes } }) => ReadonlyArray<string>,
  remembered: Omit<Ghost<S, V>, "of">,
) =>
  Object.assign(<L extends Processes, N extends AnyNetwork, C extends Clock | undefined, G extends Ghosts>(
    { definition }: Pick<System<L, N, C, undefined, G>, "definition">,
  ): System<L, N, C, undefined, G & { readonly [name in K]: Ghost<S, V> }> => {
    const own = { [name]: ghost({ ...remembered, of: processesOf({ definition }) }) } as {
      readonly [name in K]: Ghost<S, V>
    }
    return system({ ...definition, ghosts: { ...definition.ghosts as G, ...own } })
  }, {
    /** The ghost without its processes, for a proof. */
    ghost: remembered,
  })

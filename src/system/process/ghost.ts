/**
 * Ghost variables: state that a specification records about processes, and that the processes cannot see.
 *
 * Abadi and Lamport (*The existence of refinement mappings*, 1991) call them *history variables*; this library reserves
 * "history" for operation histories. A ghost is updated in each step of its process, and only properties read it. It is
 * not part of any process's state, so it cannot affect behaviour and does not exist at run time. A protocol therefore
 * stores no more than its paper says.
 *
 * A ghost survives crashes, and changes only in steps of its process. It sees the reaction, not its outcome: if the
 * process crashes in the middle of a step, the ghost sees all commands although none is executed. For the actual
 * messages and replies, use the system's variables or its history.
 *
 * @module
 */
import type { Schema } from "effect"
import { InvalidDefinition, InvalidGhost } from "../../model/errors.ts"
import { userLocationOf } from "../../model/user-code.ts"
import { withKnownKeys } from "../../model/validation/definition.ts"
import { rejectForeignSchema } from "../../model/values/foreign-schema.ts"
import { type AnyProcess, type Event, fieldsOf, type Next } from "./process.ts"
import { lenientValidatorOf } from "./reaction-validation.ts"

/**
 * A step of a process with the state `S`, as a ghost variable observes it.
 *
 * @category Systems
 */
export interface GhostStep<S> {
  /** The state before the step. */
  readonly before: S
  /** The event that was handled. */
  readonly event: Event
  /** The next state, and the commands. */
  readonly reaction: Next<S>
}

/**
 * A ghost variable with the Schema `V`, for the processes named `N` with the state `S`. See {@link ghost}.
 *
 * @category Systems
 */
export interface Ghost<S, V extends Schema.Top, N extends string = string> {
  /** The processes that have the variable. Each has its own copy. */
  readonly of: ReadonlyArray<N>
  readonly schema: V
  readonly initial: V["Type"]
  /** A pure function that computes the value after a step of the process. */
  readonly next: (ghost: V["Type"], step: GhostStep<S>) => V["Type"]
}

/**
 * The ghost variables of a system, by name.
 *
 * @category Systems
 */
export type Ghosts<S = any> = { readonly [name: string]: Ghost<S, any, string> }

/**
 * Defines a ghost (history) variable: per-process state that properties can read and the process cannot. It starts as
 * `initial`, is updated by `next` on each step of a process in `of`, and survives crashes.
 *
 * @throws {@link InvalidDefinition} for an unknown key, or a Schema from another copy of `effect`.
 *
 * @example
 * ```ts
 * import { ghost, type GhostStep, machine, named, system, unordered } from "touchstone"
 * import { Schema } from "effect"
 *
 * const { input, next, process } = machine({ volatile: { lit: Schema.Boolean }, messages: Schema.Never })
 * const lamp = process({ initial: { lit: false }, inputs: { press: input(({ lit }) => next({ lit: !lit })) } })
 *
 * // Only the specification records whether the lamp was ever lit.
 * const everLit = ghost({
 *   of: ["lamp"],
 *   schema: Schema.Boolean,
 *   initial: false,
 *   next: (ever, { reaction }: GhostStep<{ readonly lit: boolean }>) => ever || reaction.state.lit,
 * })
 * const { always, model } = system({
 *   name: "lamp",
 *   processes: [named("lamp", lamp)],
 *   network: unordered(),
 *   ghosts: { everLit },
 * })
 * Object.keys(model({ remembered: always((s) => !s.state.lamp.lit || s.everLit.lamp) }).variables).includes("everLit") // => true
 * ```
 *
 * @category Systems
 */
export const ghost = <S, V extends Schema.Top, const N extends string>(
  definition: Ghost<S, V, N>,
): Ghost<S, V, N> => {
  const { schema } = withKnownKeys("a ghost", definition, ["of", "schema", "initial", "next"])
  rejectForeignSchema(schema, "the Schema of a ghost")
  return definition
}

/** A named ghost of one process. */
export interface ProcessGhost {
  readonly name: string
  /** Computes its value after a step. */
  readonly next: (ghost: unknown, step: GhostStep<unknown>) => unknown
}

/**
 * The ghosts of each process.
 *
 * @throws {@link InvalidDefinition} if a ghost has the name of a process's field, or belongs to no process or to an
 *   unknown one.
 */
export const ghostsOf = (
  ghosts: Ghosts,
  processes: ReadonlyMap<string, AnyProcess>,
): ReadonlyMap<string, ReadonlyArray<ProcessGhost>> => {
  for (const [name, { of }] of Object.entries(ghosts)) {
    const invalid = (reason: string) => new InvalidDefinition({ reason: `the ghost ${name} ${reason}` })
    for (const [of, process] of processes) {
      if (Object.hasOwn(fieldsOf(process), name)) {
        throw invalid(`has the same name as a field of the process ${of}; rename it`)
      }
    }
    if (of.length === 0) throw invalid("belongs to no process; list its processes in `of`")
    const unknownName = of.find((process) => !processes.has(process))
    if (unknownName !== undefined) {
      throw invalid(
        `belongs to ${unknownName}, which does not exist; expected one of: ${[...processes.keys()].join(", ")}`,
      )
    }
  }
  const own = Object.entries(ghosts).map(([name, ghost]) => ({
    ...ghost,
    name,
    validate: lenientValidatorOf(ghost.schema),
  }))
  const next =
    (process: string, { name, next, validate }: (typeof own)[number]): ProcessGhost["next"] => (ghost, step) => {
      const invalid = (reason: string, thrown: { readonly cause?: unknown; readonly at?: string } = {}) =>
        new InvalidGhost({ ghost: name, process, event: step.event, reason, ...thrown })
      let after: unknown
      try {
        after = next(ghost, step)
      } catch (cause) {
        const at = userLocationOf(cause)
        throw invalid(`throws ${String(cause)}`, { cause, ...(at !== undefined && { at }) })
      }
      const reason = after === ghost ? undefined : validate(after)
      if (reason !== undefined) throw invalid(`returns a value outside its Schema: ${reason}`)
      return after
    }
  return new Map(
    Array.from(processes.keys(), (process) => [
      process,
      own.filter(({ of }) => of.includes(process)).map((ghost) => ({ name: ghost.name, next: next(process, ghost) })),
    ]),
  )
}

/**
 * The parameter types of a system's actions. Which actions exist depends on its faults, so the type of its model does
 * not list them; but their parameters follow from its variables.
 *
 * @module
 */
import type { BagOf, RecordOf, SetOf } from "../../src/model/variables/variable.ts"
import type { Channel } from "../../src/system/environment/network.ts"

/** A reaction, and its variants that end in a crash. */
type WithCrashes<Name extends string> = `${Name}${"" | "AndCrash" | "AndStop"}`

type ProcessOf<V> = V extends { readonly status: RecordOf<infer P extends string, any> } ? P : never

type ElementOf<V, Name extends string> = V extends Record<Name, SetOf<infer E>> ? E : never

type MessageParameters<V> =
  & (V extends { readonly network: BagOf<infer E> } ? { readonly envelope: E } : unknown)
  & (V extends { readonly channels: unknown } ? { readonly channel: Channel<ProcessOf<V>> } : unknown)

type ParametersByAction<V, P extends string = ProcessOf<V>> =
  & Record<WithCrashes<"deliver" | "redeliver"> | "lose" | "loseUnsent", MessageParameters<V>>
  & Record<WithCrashes<"timeout">, { readonly timer: ElementOf<V, "timers"> }>
  & Record<WithCrashes<"closed">, { readonly end: Channel<P> }>
  & Record<"crash" | "restart" | "stop" | "wipe" | "replace" | "pause" | "resume", { readonly process: P }>
  & Record<"cutLink" | "healLink", { readonly link: Channel<P> }>
  & Record<"drift" | "jump", { readonly process: P; readonly by: number }>
  & Record<"cut", { readonly side: ReadonlyArray<P> }>
  & Record<"disconnect", { readonly ends: readonly [P, P] }>
  & Record<"loseUnforced", { readonly write: ElementOf<V, "unforced"> }>

/**
 * Optional implementations of the built-in actions on a system under test `S`, if `V` are a system's variables. The
 * condition neither distributes nor infers, so that a function that is generic in `V` can pass its actions on.
 */
export type SystemActions<V, S> = [V] extends [{ readonly leftOf: unknown; readonly cutLinks: unknown }]
  ? 0 extends 1 & V ? unknown
  : {
    readonly [name in keyof ParametersByAction<{}>]?: (system: S, parameters: ParametersByAction<V>[name]) => unknown
  }
  : unknown

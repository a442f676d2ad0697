/**
 * Stands in for `src/system/process/machine.ts` in rewritten modules, and is rewritten itself. It builds the same processes
 * without validating them against their Schemas, which cannot inspect symbolic values. The finite instances that every
 * proof also runs use the real `machine`.
 *
 * @module
 */
import { Schema } from "effect"
import { type Behaviour, untyped } from "../../../src/system/process/machine.ts"
import type { AnyProcess } from "../../../src/system/process/process.ts"
import { lazily } from "./library.ts"
import { here } from "./refusal.ts"

export { untyped }

type Declaration = Partial<Pick<AnyProcess, "durable" | "unforced" | "volatile" | "messages" | "peers" | "replies">>

const declared = (
  { durable = {}, messages = Schema.Never, peers, replies, unforced = {}, volatile = {} }: Declaration,
  declaredAt: ReturnType<typeof here>,
) => ({
  ...untyped,
  process: (behaviour: Behaviour<any, any, string, any>) => {
    const { closed, exhausted, initial, inputs = {}, observed = [], receive = {}, restart, start, timers = {} } =
      behaviour
    const reset = (state: object, field: string): object => {
      const { [field]: _, ...others } = state as { readonly [field: string]: unknown }
      return Object.hasOwn(initial, field) ? { ...others, [field]: initial[field] } : others
    }
    const startAgain = start && ((state: object) => start(Object.keys(volatile).reduce(reset, state)))
    const started = lazily(() => start?.(initial) ?? untyped.next(initial))
    return {
      declaredAt,
      durable,
      unforced,
      volatile,
      messages,
      peers,
      replies,
      // Lazy, so that its decisions fork only the paths that need it.
      get start() {
        return started()
      },
      receive,
      timers,
      inputs,
      closed,
      restart: restart ?? startAgain ?? ((state: object) => untyped.next(state)),
      startAgain,
      observed,
      exhausted,
    }
  },
})

export const machine = (declaration: Declaration) => declared(declaration, here())

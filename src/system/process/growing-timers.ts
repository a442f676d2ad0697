/**
 * Timers that abandon an attempt and start another. With a fixed duration, no attempt could finish under a longer delay,
 * and the retries would add to the load that delays them. So the runtime lets them grow.
 *
 * @module
 */
import type { AnyProcess, MessageOf, TimerOf } from "./process.ts"

/**
 * Declares the timers that grow until they are cancelled, each with the tags of the responses that its attempts await.
 * The process must ignore a response to an attempt that it has abandoned.
 */
export const withGrowingTimers = <P extends AnyProcess>(
  process: P,
  growingTimers: { readonly [timer in TimerOf<P>]?: ReadonlyArray<MessageOf<P>["_tag"]> },
): P => ({ ...process, growingTimers })

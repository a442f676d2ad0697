/**
 * Crash vectors: Michael, Ports, Sharma and Szekeres, *Recovering Shared Objects Without Stable Storage* (2017).
 *
 * @module
 */
import type { Settings } from "./settings.ts"
import type { State } from "./state.ts"

/** A message that carries its sender's crash vector. */
interface WithCrashVector {
  readonly crashes: { readonly [replica: string]: number }
}

/** The messages whose senders are not known to have crashed since. Only these form a *crash-consistent* quorum. */
export const consistent = <S extends WithCrashVector>(
  messages: { readonly [replica: string]: S },
): ReadonlyArray<[string, S]> =>
  Object.entries(messages).filter(([name, { crashes }]) =>
    Object.values(messages).every((other) => (other.crashes[name] ?? 0) <= (crashes[name] ?? 0))
  )

/** The pointwise maximum of two crash vectors. */
export const merged = (
  one: WithCrashVector["crashes"],
  other: WithCrashVector["crashes"],
): WithCrashVector["crashes"] =>
  Object.fromEntries(
    Object.keys({ ...one, ...other }).toSorted().map((name) => [name, Math.max(one[name] ?? 0, other[name] ?? 0)]),
  )

/** A replica's crash vector, including its own recoveries. */
export const crashVectorOf = ({ recovery, self }: Settings, state: State): State["crashes"] =>
  recovery === "crashVectors" ? merged(state.crashes, { [self]: state.recoveries }) : {}

/**
 * # Isolation of sagas
 *
 * Serializability, which sagas do not guarantee and their countermeasures restore.
 *
 * @module
 */
import { type Always, defer, encode, type Language, type State } from "../../src/index.ts"
import type { SagaStep } from "../../src/service/index.ts"
import { isTold, type Kept, keptBy, type Sagas, type SagaVariables } from "./saga.ts"

/** The services' data after running a saga in isolation, or `undefined` if it would not complete. */
const after = (kept: Kept, saga: string, [step, ...others]: ReadonlyArray<SagaStep>): Kept | undefined => {
  if (step === undefined) return kept
  const value = step.does(kept[step.service], saga)
  return value === undefined || value === defer ? undefined : after({ ...kept, [step.service]: value }, saga, others)
}

/**
 * When all sagas have ended, the services' data equals the result of running the completed sagas in some serial order,
 * and the compensated ones not at all. Sagas alone do not guarantee this.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `isolated` | the completed sagas are serializable | `allEnded ⇒ ∃ order of the completed sagas : data = Run(initial, order)` |
 *
 * @param sagas - their steps, without a journal.
 * @param services - the initial data of each service.
 *
 * @category Sagas
 */
export const isolated = (
  { always }: Pick<Language<SagaVariables>, "always">,
  sagas: Sagas,
  services: Kept,
): Always => {
  const isSerial = (s: State<SagaVariables>, kept: Kept, done: ReadonlyArray<string>): boolean =>
    done.length === 0
      ? Object.keys(services).every((service) => encode(keptBy(s, service).value) === encode(kept[service]))
      : done.some((saga) => {
        const next = after(kept, saga, sagas[saga] ?? [])
        return next !== undefined && isSerial(s, next, done.filter((other) => other !== saga))
      })
  const all = Object.keys(sagas)
  return always((s) => {
    const done = all.filter((saga) => isTold(s, saga, "done"))
    return !all.every((saga) => done.includes(saga) || isTold(s, saga, "undone")) || isSerial(s, services, done)
  })
}

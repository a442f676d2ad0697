/**
 * # Isolation of sagas
 *
 * Serializability, which sagas do not guarantee and their countermeasures restore.
 *
 * @module
 */
import { copyJson } from "../../src/history/json-copy.ts"
import { type Always, defer, encode, type Language, type State } from "../../src/index.ts"
import type { SagaStep } from "../../src/service/index.ts"
import { dataOf, hasReported, type Sagas, type SagaVariables, type ServiceData } from "./saga.ts"

/** The services' data after running a saga in isolation, or `undefined` if it would not complete. */
const runAlone = (
  data: ServiceData,
  saga: string,
  [step, ...others]: ReadonlyArray<SagaStep>,
): ServiceData | undefined => {
  if (step === undefined) return data
  const value = step.does(copyJson(data[step.service]), saga)
  return value === undefined || value === defer ? undefined : runAlone({ ...data, [step.service]: value }, saga, others)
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
  services: ServiceData,
): Always => {
  const isSerial = (s: State<SagaVariables>, data: ServiceData, done: ReadonlyArray<string>): boolean =>
    done.length === 0
      ? Object.keys(services).every((service) => encode(dataOf(s, service).value) === encode(data[service]))
      : done.some((saga) => {
        const next = runAlone(data, saga, sagas[saga] ?? [])
        return next !== undefined && isSerial(s, next, done.filter((other) => other !== saga))
      })
  const all = Object.keys(sagas)
  return always((s) => {
    const done = all.filter((saga) => hasReported(s, saga, "done"))
    return !all.every((saga) => done.includes(saga) || hasReported(s, saga, "undone")) || isSerial(s, services, done)
  })
}

/**
 * # ABD register
 *
 * The properties of `src/replication/abd-register.ts`: the register is linearizable, versions never decrease, and every
 * operation completes.
 *
 * @module
 */
import type { Schema } from "effect"
import {
  type CommonVariables,
  encode,
  type History,
  isLinearizable,
  type Language,
  type Liveness,
  names,
  type Processes,
  type Properties,
  type RecordOf,
  register,
  type RegisterResult,
  type StateOf,
} from "../../src/index.ts"
import { type abdClient, type abdRegister, type AbdVersion, isLaterVersion } from "../../src/replication/index.ts"

/**
 * The variables that these properties read: each replica's version, each client's phase, and the history.
 *
 * @category ABD register
 */
export type AbdVariables = Pick<CommonVariables<Processes>, "status"> & {
  readonly version: RecordOf<string, Schema.Schema<AbdVersion>>
  readonly phase: RecordOf<string, Schema.Schema<StateOf<ReturnType<typeof abdClient>>["phase"]>>
  readonly history: Schema.Schema<History>
}

/**
 * The safety properties of an ABD register.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `linearizable` | the history is linearizable with respect to a register | `∃ order of the operations : legal(register, order) ∧ respects(order, real time)` |
 * | `forward` | a replica's version never decreases | `∀ r : version′[r] = version[r] ∨ version′[r] > version[r]` |
 * | `oneValue` | versions with the same number and writer have the same value | `∀ r, s : number[r] = number[s] ∧ writer[r] = writer[s] ⇒ value[r] = value[s]` |
 * | `askSoOften` | no client exceeds its budget of operations | `∀ c : completed[c] + pending[c] ≤ requests[c]` |
 * | `mayRead v` | a read can return `v`, for the initial value and every written one | `∃ read : result(read) = v` |
 *
 * @param language - the property constructors of the system, which must record `clientHistoryRecording`.
 * @param definition - the definition of the system.
 *
 * @category ABD register
 */
export const abdProperties = (
  { always, reachable, step }: Pick<Language<AbdVariables>, "always" | "reachable" | "step">,
  { clients, initial, quorums: { members } }: Pick<
    Parameters<typeof abdRegister>[0],
    "clients" | "initial" | "quorums"
  >,
): Properties => {
  const operations = clients.flatMap(({ operations }) => operations)
  const values = operations.flatMap((operation) => operation._tag === "Write" ? [operation.value] : [])
  const isRead = operations.some(({ _tag }) => _tag === "Read")
  return {
    linearizable: always(({ history }) => isLinearizable(register(initial), history)),
    forward: step({ r: members }, (before, after, { r }) => {
      const [one, other] = [before.version[r], after.version[r]]
      return one === undefined || other === undefined || encode(one) === encode(other) || isLaterVersion(other, one)
    }),
    oneValue: always(
      { pair: members.flatMap((one) => members.filter((other) => other !== one).map((other) => ({ one, other }))) },
      ({ version }, { pair: { one, other } }) => {
        const [mine, its] = [version[one], version[other]]
        return mine?.number !== its?.number || mine?.writer !== its?.writer ||
          encode(mine?.value) === encode(its?.value)
      },
    ),
    askSoOften: always({ client: [...clients.keys()] }, ({ history }, { client }) => {
      const { completed, pending } = history[`c${client + 1}`] ?? { completed: [], pending: null }
      const { requests = 0 } = clients[client] ?? {}
      return requests === "unbounded" || completed.length + (pending === null ? 0 : 1) <= requests
    }),
    ...isRead && Object.fromEntries([initial, ...values].map((value) => [
      `mayRead ${String(value)}`,
      reachable(({ history }) =>
        Object.values(history).some(({ completed }) =>
          completed.some(({ result }) => encode(result) === encode({ _tag: "ReadOk", value } satisfies RegisterResult))
        )
      ),
    ])),
  }
}

/**
 * Every operation eventually completes, unless its client stops permanently.
 *
 * @category ABD register
 */
export const abdAnswers = (
  { leadsTo }: Pick<Language<AbdVariables>, "leadsTo">,
  { clients }: Pick<Parameters<typeof abdRegister>[0], "clients">,
): Liveness =>
  leadsTo(
    { c: names("c", clients.length) },
    ({ phase }, { c }) => phase[c]?._tag !== "Idle",
    ({ phase, status }, { c }) => phase[c]?._tag === "Idle" || status[c] === "stopped",
  )

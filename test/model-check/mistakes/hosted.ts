/**
 * A system and a model in which a row's object may run any of its operations at any time.
 *
 * @module
 */
import { Schema } from "effect"
import { type AnyModel, machine, named, system, unordered, variables } from "../../../src/index.ts"
import { type Mistake, MISTAKES } from "./mistakes.ts"

const messages = Schema.TaggedUnion({ Call: { operation: Schema.String } })
const CLIENTS = ["c1", "c2"]

/** The operations are messages that can be delivered repeatedly, so those that seem to change nothing look dead. */
export const inSystem = ({ create, run, schema = Schema.Unknown }: Mistake): AnyModel => {
  const { apply, initial } = create()
  const Server = machine({ volatile: { object: schema, result: Schema.String }, messages })
  const server = Server.process({
    initial: { object: initial, result: "ok" },
    receive: {
      Call: (state, { operation }) => {
        const [object, result] = apply(state.object, operation)
        return Server.next({ object, result })
      },
    },
  })
  const { input, next, process, send } = machine({ messages })
  const calls = () => [...new Set(run)].map((operation) => send("server", { _tag: "Call", operation }))
  const client = process({ initial: {}, inputs: { call: input((state) => next(state, ...calls())) } })
  const { always, model } = system({
    name: "hosted",
    processes: [named("server", server), ...CLIENTS.map((name) => named(name, client))],
    network: unordered({ duplication: "unbounded" }),
    symmetric: [CLIENTS],
  })
  return model({ quiet: always((s: any) => s.state.server.result !== "alarm") })
}

/** Each operation is an input, which the definition of a system already runs once. */
export const asInputs = ({ create, run, schema = Schema.Unknown }: Mistake): AnyModel => {
  const { apply, initial } = create()
  const { input, next, process } = machine({ volatile: { object: schema, result: Schema.String }, messages })
  const call = input({ operation: [...new Set(run)] }, (state, { operation }) => {
    const [object, result] = apply(state.object, operation)
    return next({ object, result })
  })
  const server = process({ initial: { object: initial, result: "ok" }, inputs: { call } })
  const { always, model } = system({ name: "hosted", processes: [named("server", server)], network: unordered() })
  return model({ quiet: always((s) => s.state.server.result !== "alarm") })
}

/** Each operation is an action. */
export const inModel = ({ create, run, schema = Schema.Unknown }: Mistake): AnyModel => {
  const { apply, initial } = create()
  const { action, always, model } = variables({ object: schema, result: Schema.String })
  const actionOf = (operation: string) =>
    action((s) => {
      const [object, result] = apply(s.object, operation)
      return { object, result }
    })
  return model({
    name: "hosted",
    initial: { object: initial, result: "ok" },
    actions: Object.fromEntries(run.map((operation) => [operation, actionOf(operation)])),
    properties: { quiet: always((s) => s.result !== "alarm") },
  })
}

/** Builds the system in a worker thread. */
export const load = (name: string): AnyModel => inSystem(MISTAKES[name])

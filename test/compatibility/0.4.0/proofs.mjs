import { Schema } from "effect"
import { machine, named } from "touchstone"
import { proof } from "touchstone/proof"

const { input, next, process } = machine({ durable: { n: Schema.Int }, messages: Schema.Never })
const counter = process({ initial: { n: 0 }, inputs: { up: input(({ n }) => next({ n: n + 1 })) } })

const about = (name, holds) =>
  proof({ name, module: import.meta.url }, (any) => {
    const all = any.names("c", "counters")
    const { always } = any.system({ processes: all.map((c) => named(c, counter)) })
    return { [name]: always(`Each counter is ${name}.`, (s) => all.every((c) => holds(s.state(c).n))) }
  })

export const proofs = [about("natural", (n) => n >= 0), about("zero", (n) => n === 0), about("anything", () => true)]

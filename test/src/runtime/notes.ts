import { Schema } from "effect"
import { fifo, machine, named, type Network, range, system } from "../../../src/index.ts"

const Note = Schema.TaggedStruct("Note", { n: Schema.Int })
const stateless = machine({ messages: Note })
const stateful = machine({ durable: { notes: Schema.Array(Schema.Int) }, messages: Note })
const numbers = { n: range(1, 9) }

/** `a` and `c` send numbers to `b`. `a` has no state; `b` and `c` have all their numbers in a durable field. */
export const notes = (network: Network<"fifo" | "unordered"> = fifo(), replacement = 0) =>
  system({
    name: "notes",
    processes: [
      named(
        "a",
        stateless.process({
          initial: {},
          inputs: {
            say: stateless.input(numbers, (s, { n }) => stateless.next(s, stateless.send("b", Note.make({ n })))),
          },
        }),
      ),
      named(
        "b",
        stateful.process({
          initial: { notes: [] },
          receive: { Note: ({ notes }, { n }) => stateful.next({ notes: [...notes, n] }) },
        }),
      ),
      named(
        "c",
        stateful.process({
          initial: { notes: [] },
          inputs: {
            say: stateful.input(
              numbers,
              ({ notes }, { n }) => stateful.next({ notes: [...notes, n] }, stateful.send("b", Note.make({ n }))),
            ),
          },
        }),
      ),
    ],
    network,
    faults: { crashRecovery: "unbounded", replacement },
  })

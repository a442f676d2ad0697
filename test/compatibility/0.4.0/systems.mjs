import { Schema } from "effect"
import { ignore, machine, named, system, unordered } from "touchstone"

const messages = Schema.TaggedUnion({ Join: {}, Welcome: {} })
const R = machine({ durable: { members: Schema.ReadonlySet(Schema.String) }, messages })
const registry = R.process({
  initial: { members: new Set() },
  receive: {
    Join: ({ members }, _, { from }) => R.next({ members: new Set([...members, from]) }, R.send(from, { _tag: "Welcome" })),
  },
})
const N = machine({ volatile: { joined: Schema.Boolean }, messages })
const node = N.process({
  initial: { joined: false },
  start: (state) => N.next(state, N.send("registry", { _tag: "Join" })),
  receive: { Welcome: ({ joined }) => joined ? ignore : N.next({ joined: true }) },
})

const nodes = ["a", "b", "c"]
const { always, eventually, model } = system({
  name: "registry",
  processes: [named("registry", registry), ...nodes.map((name) => named(name, node))],
  network: unordered({ loss: 1 }),
  faults: { crashRecovery: 1 },
})
const known = always((s) => nodes.every((n) => !s.state[n].joined || s.state.registry.members.has(n)))

export const safe = model({ known })
export const live = model({ known, someJoin: eventually((s) => nodes.some((n) => s.state[n].joined)) })

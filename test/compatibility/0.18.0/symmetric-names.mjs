import { names, record, symmetric, variables } from "touchstone"

const nodes = symmetric(names("n", 6))
const { action, always, model } = variables({ peer: record(nodes, [...nodes, "none"]), load: record(nodes, [0, 1, 2]) })
const initial = { peer: () => "none", load: () => 0 }
const properties = { isOther: always({ n: nodes }, (s, { n }) => s.peer[n] !== n) }

export const paired = model({
  name: "paired",
  initial,
  actions: { pick: action({ n: nodes, m: nodes }, (s, { m, n }) => m !== n && s.peer[n] === "none" && { peer: { [n]: m } }) },
  properties,
})

export const single = model({
  name: "single",
  initial,
  actions: { work: action({ n: nodes }, (s, { n }) => s.load[n] < 2 && { load: { [n]: s.load[n] + 1 } }) },
  properties,
})

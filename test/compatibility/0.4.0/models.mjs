import { add, fair, names, range, record, set, symmetric, variables } from "touchstone"

const W = symmetric(names("w", 3))
const { action, always, eventually, eventuallyAlways, leadsTo, model } = variables({
  done: record(W, range(0, 4)),
  finished: set(W),
  blinks: [0, 1],
})
const definition = {
  initial: { done: () => 0, finished: [], blinks: 0 },
  actions: {
    work: fair(action({ w: W }, (s, { w }) => s.done[w] < 4 && { done: { [w]: s.done[w] + 1 } }), "weak"),
    finish: fair(action({ w: W }, (s, { w }) => s.done[w] === 4 && { finished: add(w) }), "weak"),
    blink: action((s) => ({ blinks: 1 - s.blinks })),
  },
}
const worked = always({ w: W }, (s, { w }) => !s.finished.has(w) || s.done[w] === 4)

export const safe = model({ ...definition, name: "safe", properties: { worked } })

export const live = model({
  ...definition,
  name: "live",
  properties: {
    worked,
    finishes: leadsTo({ w: W }, (s, { w }) => s.done[w] === 1, (s, { w }) => s.finished.has(w)),
    // Only stored states satisfy this: it holds only if their labels are read.
    starts: eventually((s) => W.reduce((sum, w) => sum + s.done[w], 0) === 1),
    rests: eventuallyAlways((s) => s.blinks === 0),
  },
})

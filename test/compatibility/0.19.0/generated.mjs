// Checks whose inputs fast-check generates. `generated.jsonl` has what 0.19.0 found with fast-check 4.11.
import * as fc from "fast-check"

const seatsOf = ({ range, variables }) => {
  const { action, always, model } = variables({ free: range(0, 9) })
  return model({
    name: "seats",
    initial: { free: 5 },
    actions: {
      book: action((s) => s.free > 0 && { free: s.free - 1 }),
      cancel: action((s) => s.free < 9 && { free: s.free + 1 }),
    },
    properties: { open: always((s) => s.free > 0) },
  })
}

/** The last seat is never booked. */
const hall = {
  book: (real) => ({ free: real.free = Math.max(1, real.free - 1) }),
  cancel: (real) => ({ free: ++real.free }),
}

const votesOnce = (scheduler) => ({ stepsOf, twoPhaseCommit, unordered }) => {
  const commit = twoPhaseCommit({ participants: 2, network: unordered({ duplication: "unbounded" }) })
  const isVote = ({ event }) => event.from === "p1" && event.message._tag === "Yes"
  return fc.asyncProperty(stepsOf(commit, "coordinator", { scheduler }), async (steps) => steps.filter(isVote).length < 2)
}

/** Users store the seed and the path of a failure. */
export const properties = {
  behaviours: (t) => fc.asyncProperty(t.behaviours(seatsOf(t), { depth: 12 }), async ({ violation }) => !violation),
  commands: (t) =>
    fc.asyncProperty(
      t.commands(seatsOf(t), hall),
      (sequence) => fc.asyncModelRun(() => ({ model: {}, real: { free: 5 } }), sequence),
    ),
  steps: votesOnce("swarm"),
  focusedSteps: votesOnce("focused"),
}

const counter = (value = 0) => ({ get: async () => value, set: async (next) => void (value = next) })

const lostUpdate = (world) => {
  const db = world.remote("db", counter())
  for (const name of ["a", "b"]) world.process(name, async () => db.set(await db.get() + 1))
  return async () => await db.get() === 2
}

const choosing = (arbitrary, isBad) => (world) => {
  const value = world.choose("input", arbitrary)
  world.process("a", async () => isBad(value) && world.fail("input", "it is bad"))
}

const orders = fc.array(fc.record({ amount: fc.nat(99), note: fc.option(fc.string()) }))
const isNested = (value) => /\[\[\[/.test(JSON.stringify(value))

/** Users store the seed of a search, or the token of its violation. */
export const searches = {
  random: (t, options) => t.simulate(lostUpdate, { search: "random", ...options }),
  swarm: (t, options) =>
    t.simulate(choosing(orders, (all) => all.filter(({ amount }) => amount > 80).length > 1), { search: "swarm", ...options }),
  recursive: (t, options) => t.simulate(choosing(fc.jsonValue(), isNested), { search: "swarm", ...options }),
  consensus: (t, options) => t.checkConsensus({ node: () => ({ propose: (value) => value }) }, options),
}

import { Schema } from "effect"
import { expect, it } from "vitest"
import { composedProcess, fifo, machine, named, system } from "../../../src/index.ts"
import { withProbes } from "../../../src/system/process/probes.ts"
import { Deployment } from "../../endurance/deployment.ts"

const messages = Schema.TaggedStruct("Hello", {})
const { next, process, setTimer } = machine({ volatile: { suspects: Schema.Boolean }, messages, timers: ["peer"] })
const watching = {
  initial: { suspects: false },
  start: (state: { readonly suspects: boolean }) => next(state, setTimer("peer")),
  timers: { peer: () => next({ suspects: true }) },
}
const watcher = composedProcess({
  probing: withProbes(process(watching)),
  plain: process({ ...watching, receive: { Hello: (state) => next(state) } }),
})
const greeter = machine({ messages })
const peer = greeter.process({
  initial: {},
  inputs: { greet: greeter.input((state) => greeter.next(state, greeter.send("watcher", { _tag: "Hello" }))) },
})

const started = (): Deployment => {
  const processes = [named("watcher", watcher), named("peer", peer)]
  const watched = system({ name: "watched", processes, network: fifo(), detector: "unreliable" })
  const deployment = new Deployment({ system: watched, milliseconds: () => 1_000 })
  deployment.start("watcher", "peer")
  return deployment
}

it("a running peer postpones only the timers that ask for probes, even if every other probe is lost", () => {
  const deployment = started()
  let probes = 0
  deployment.drops = (from) => from === "watcher" && probes++ % 2 === 0
  for (const duration of [1_001, 5_000]) {
    deployment.run(duration)
    expect(deployment.state("watcher")).toEqual({ "probing.suspects": false, "plain.suspects": true })
  }
})

it.each(["watcher", "peer"])("a peer is suspected one timeout after the link to the %s is cut", (deaf) => {
  const deployment = started()
  deployment.run(1_900)
  deployment.drops = (_, to) => to === deaf
  // It retransmits this forever.
  deployment.input("peer", "greet")
  deployment.run(800)
  expect(deployment.state("watcher")["probing.suspects"]).toBe(false)
  deployment.run(400)
  expect(deployment.state("watcher")["probing.suspects"]).toBe(true)
})

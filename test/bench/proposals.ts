/**
 * A burst of concurrent proposals, each for a name of its own, with the guide's timer: three acceptors and the proposers
 * in one program, with TCP on loopback and logs on the disk. It fails unless all are decided within two minutes.
 *
 * `npm run bench -- proposals [count]`. With two proposers, each proposes for every name.
 *
 * @module
 */
import { Effect, Schema } from "effect"
import { majority, paxosWithValues } from "../../src/consensus/index.ts"
import { names, unordered } from "../../src/index.ts"
import { propose, serve } from "../../src/runtime/index.ts"
import { onTcp } from "../src/runtime/effect-programs.ts"

const instances = names("name ", Number(process.argv[2] ?? 1_000))
const quorums = majority(names("a", 3))

console.log("| proposers | names | decided | ballots per name | seconds | CPU seconds |\n|--:|--:|--:|--:|--:|--:|")
for (const proposers of [1, 2]) {
  const paxos = paxosWithValues({ value: Schema.String, proposers, quorums, network: unordered({ loss: "unbounded" }) })
  await onTcp(
    paxos,
    Effect.fn(function*(storeOf) {
      for (const name of quorums.members) yield* serve(paxos, { name, store: storeOf(name) })
      const nodes = yield* Effect.forEach(
        names("p", proposers),
        (name) => serve(paxos, { name, milliseconds: [200, 600], store: storeOf(name) }),
      )
      const [startedAt, usage] = [performance.now(), process.cpuUsage()]
      const calls = instances.flatMap((instance) => nodes.map((node) => propose(node, instance, node.name)))
      yield* Effect.timeoutOption(Effect.all(calls, { concurrency: "unbounded" }), "2 minutes")
      const [seconds, { system, user }] = [(performance.now() - startedAt) / 1e3, process.cpuUsage(usage)]

      const states = yield* Effect.forEach(
        instances,
        (instance) => Effect.forEach(nodes, ({ state }) => state(instance)),
      )
      const decided = states.filter((all) => all.every((one) => one?.decided && one.decided === all[0]?.decided)).length
      const ballots = states.flat().reduce((sum, one) => sum + (one?.begun ?? 0), 0) / instances.length
      const figures = [ballots, seconds, (system + user) / 1e6].map((figure) => figure.toFixed(1))
      console.log(`| ${[proposers, instances.length, decided, ...figures].join(" | ")} |`)
      if (decided < instances.length) process.exitCode = 1
    }),
  )
}

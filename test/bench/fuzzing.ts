/**
 * `npm run bench -- fuzzing [SECONDS]`: the steps per CPU second of two schedulers, on Raft with five servers.
 *
 * @module
 */
import { WalkSearch } from "../../model-check/engine/walk/walk-search.ts"
import { suites } from "../../model-check/suites/index.ts"

const seconds = Number(process.argv[2] ?? 20)
const { constants, model } = suites.find(({ name }) => name === "replication/raft-cluster")!
  .configurations.find(({ name }) => name === "everything-5")!
const whole = model(constants)
// Swarm walks would stabilize early, and then repeat the same few states.
const { stabilize: _, ...actions } = whole.actions
const properties = Object.fromEntries(Object.entries(whole.properties).filter(([, { sought }]) => sought !== "example"))
const cpuSeconds = (): number => (process.cpuUsage().user + process.cpuUsage().system) / 1e6

for (const scheduler of ["profiles", "swarm"] as const) {
  const start = cpuSeconds()
  const search = new WalkSearch({ ...whole, actions, properties }, { scheduler, depth: 400, walks: 1e9 })
  while (cpuSeconds() - start < seconds && !search.run(100));
  console.log(`${scheduler}: ${Math.round(search.progress().generated / (cpuSeconds() - start))} steps per CPU second`)
}

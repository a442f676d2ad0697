/**
 * `npm run bench -- program [EFFORT]`: the CPU time of the consensus kit on two forms of Paxos over messages,
 * in JavaScript and as a Python program. It fails if the program costs more than five times as much. It needs Linux.
 *
 * @module
 */
import { readFileSync } from "node:fs"
import { assertConsensus, withProgram } from "../../model-check/conformance/index.ts"
import { oneWayPaxos } from "../model-check/conformance/subjects/one-way-paxos.ts"
import { PAXOS, python } from "../model-check/conformance/subjects/programs.ts"

const options = { duplicates: true, effort: Number(process.argv[2] ?? 0.2) }

/** User and system time, of this process and of its children that have ended. */
const cpuSeconds = (): number =>
  readFileSync("/proc/self/stat", "utf8").split(" ").slice(13, 17).reduce((sum, ticks) => sum + Number(ticks) / 100, 0)

const measure = async (run: () => Promise<unknown>): Promise<number> => {
  const before = cpuSeconds()
  await run()
  return cpuSeconds() - before
}

// The first run would also pay for loading and compiling the kit.
await assertConsensus(oneWayPaxos, { ...options, effort: 0.02 })
const native = await measure(() => assertConsensus(oneWayPaxos, options))
const program = await measure(() => withProgram(python(PAXOS), (node) => assertConsensus({ node }, options)))
console.log(
  `JavaScript ${native.toFixed(1)} CPU s, Python ${program.toFixed(1)}: ${(program / native).toFixed(1)} times`,
)
if (program > 5 * native) process.exitCode = 1

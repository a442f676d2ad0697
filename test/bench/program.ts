/**
 * `npm run bench -- program [EFFORT]`: the CPU time of the consensus kit on two forms of Paxos over messages,
 * in JavaScript and as a Python program. It needs Linux.
 *
 * @module
 */
import { readFileSync } from "node:fs"
import { assertConsensus, withProgram } from "../../model-check/conformance/index.ts"
import { oneWayPaxos } from "../model-check/conformance/subjects/one-way-paxos.ts"
import { PAXOS, python } from "../model-check/conformance/subjects/programs.ts"

const options = { duplicates: true, effort: Number(process.argv[2] ?? 0.2) }

/** User and system time, of this process and of its children that have ended. */
const cpuSeconds = () => {
  const [user, system, ...children] = readFileSync("/proc/self/stat", "utf8").split(" ").slice(13, 17).map(Number)
  return { own: (user + system) / 100, children: (children[0] + children[1]) / 100 }
}

const measure = async (run: () => Promise<unknown>) => {
  const before = cpuSeconds()
  await run()
  const after = cpuSeconds()
  const children = after.children - before.children
  return { children, total: after.own - before.own + children }
}

// The first run would also pay for loading and compiling the kit.
await assertConsensus(oneWayPaxos, { ...options, effort: 0.02 })
const native = await measure(() => assertConsensus(oneWayPaxos, options))
const program = await measure(() => withProgram(python(PAXOS), (node) => assertConsensus({ node }, options)))
const ratio = program.total / native.total
console.log(
  `JavaScript ${native.total.toFixed(1)} CPU s, Python ${program.total.toFixed(1)}: ${ratio.toFixed(1)} times`,
)
console.log(`The Python process itself takes ${program.children.toFixed(1)} of those.`)

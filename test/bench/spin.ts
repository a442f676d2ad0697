/**
 * Runs SPIN on a Promela model. The time of its compiler is not counted.
 *
 * @module
 */
import { execFileSync, spawnSync } from "node:child_process"
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { type Run, timed } from "./timed.ts"

/**
 * `TwoPhase` in Promela: one process, each of whose steps is an action. Sets are bits, and `consistent` is asserted
 * when a manager decides.
 */
export const twoPhaseInPromela = (rms: number): string => {
  const steps = Array.from({ length: rms }, (_, rm) => {
    const [state, bit] = [`rmState[${rm}]`, 2 ** rm]
    const others = (decision: string) =>
      Array.from({ length: rms }, (_, other) => `rmState[${other}] != ${decision}`).join(" && ")
    return [
      `tmState == init_ && (sent & ${bit}) -> heard = heard | ${bit}`,
      `${state} == working -> ${state} = prepared; sent = sent | ${bit}`,
      `${state} == working -> ${state} = aborted; assert(${others("committed")})`,
      `tmState == committed -> ${state} = committed; assert(${others("aborted")})`,
      `tmState == aborted -> ${state} = aborted; assert(${others("committed")})`,
    ]
  })
  const decisions = [
    `tmState == init_ && heard == ${2 ** rms - 1} -> tmState = committed`,
    "tmState == init_ -> tmState = aborted",
  ]
  return `mtype = { working, prepared, committed, aborted, init_ }
mtype rmState[${rms}] = working, tmState = init_
short sent, heard
active proctype TwoPhase() {
  do
${[...decisions, ...steps.flat()].map((step) => `  :: d_step { ${step} }`).join("\n")}
  od
}
`
}

/**
 * Compiles a verifier in `folder`, and returns a function that runs it, or nothing if `spin` or `cc` is not installed.
 *
 * @param states - the expected number of states; the hash table gets at least a slot for each.
 * @param flags - further flags for the compiler.
 */
export const spin = (folder: string, promela: string, states: number, flags = ""): (() => Run) | undefined => {
  if (["spin", "cc"].some((program) => spawnSync(program, ["--version"]).error !== undefined)) return undefined
  writeFileSync(join(folder, "model.pml"), promela)
  execFileSync("sh", ["-c", `spin -a model.pml && cc -O2 -DSAFETY -DNOFAIR -DNOBOUNDCHECK ${flags} -o pan pan.c`], {
    cwd: folder,
  })
  return () => {
    const { output, seconds } = timed(folder, "./pan", `-w${Math.ceil(Math.log2(states))}`)
    return { distinct: Number(/([\d.e+]+) states, stored/.exec(output)?.[1]), seconds }
  }
}

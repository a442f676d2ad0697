/**
 * Runs SPIN on a Promela model. The time of its compiler is not counted.
 *
 * @module
 */
import { execFileSync, spawnSync } from "node:child_process"
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { LIVENESS_MINUTES, type Run, timed } from "./timed.ts"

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

/** Compiles a verifier in `folder`. Returns false if `spin` or `cc` is not installed. */
const compiles = (folder: string, promela: string, spinFlags: string, flags: string): boolean => {
  if (["spin", "cc"].some((program) => spawnSync(program, ["--version"]).error !== undefined)) return false
  writeFileSync(join(folder, "model.pml"), promela)
  const command = `spin ${spinFlags} -a model.pml && cc -O2 -DNOBOUNDCHECK ${flags} -o pan pan.c`
  execFileSync("sh", ["-c", command], { cwd: folder })
  return true
}

const storedIn = (output: string): number => Number(/([\d.e+]+) states, stored/.exec(output)?.[1])

/**
 * Compiles a verifier in `folder`, and returns a function that runs it, or nothing if `spin` or `cc` is not installed.
 *
 * @param states - the expected number of states; the hash table gets at least a slot for each.
 * @param flags - further flags for the compiler.
 */
export const spin = (folder: string, promela: string, states: number, flags = ""): (() => Run) | undefined => {
  if (!compiles(folder, promela, "", `-DSAFETY -DNOFAIR ${flags}`)) return undefined
  return () => {
    const { output, seconds } = timed(folder, "./pan", `-w${Math.ceil(Math.log2(states))}`)
    return { distinct: storedIn(output), seconds }
  }
}

/**
 * Like {@link spin}, for the model's LTL formula. Its states are those of the product with that formula.
 *
 * @param isFair - whether each process is weakly fair, which multiplies the work.
 * @throws if the formula is violated.
 */
export const spinLiveness = (folder: string, promela: string, isFair: boolean): (() => Run) | undefined => {
  // `-o2` keeps variables that are only written. All steps share variables, so partial-order reduction gains nothing.
  if (!compiles(folder, promela, "-o2", `-DNOREDUCE ${isFair ? "-DNFAIR=4" : "-DNOFAIR"}`)) return undefined
  const flags = ["-a", ...isFair ? ["-f"] : [], "-m1000000", "-w24", `-Q${LIVENESS_MINUTES}`]
  return () => {
    const { output, seconds } = timed(folder, "./pan", ...flags)
    if (output.includes("acceptance cycle (at depth")) throw new Error(`SPIN has found a violation:\n${output}`)
    return {
      distinct: storedIn(output),
      seconds,
      isUnfinished: /time limit|not completed|depth too small/.test(output),
    }
  }
}

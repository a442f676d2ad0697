/**
 * Two-phase commit by SPIN and by Touchstone, in turns: the processor time of whole processes that find the same states. SPIN's compiler is not counted.
 *
 * @module
 */
import { execFileSync, spawnSync } from "node:child_process"
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { columns } from "../../model-check/report/text.ts"

/** Times that each is measured; the least counts. */
const ROUNDS = 3

/** `TwoPhase` in Promela: one process, each of whose steps is an action. Sets are bits, and `consistent` is asserted when a manager decides. */
const promela = (rms: number): string => {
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

/** What a program prints, and its seconds of processor time. */
const timed = (cwd: string, ...command: ReadonlyArray<string>): { readonly said: string; readonly seconds: number } => {
  const said = execFileSync("sh", ["-c", `"$@" && times`, "sh", ...command], { cwd, encoding: "utf8" })
  const ofChildren = said.trim().split("\n").at(-1)?.matchAll(/(\d+)m([\d.]+)s/g) ?? []
  return {
    said,
    seconds: [...ofChildren].reduce((sum, [, minutes, rest]) => sum + 60 * Number(minutes) + Number(rest), 0),
  }
}

const row = (folder: string, rms: number): ReadonlyArray<string> => {
  writeFileSync(join(folder, "two-phase.pml"), promela(rms))
  execFileSync("sh", ["-c", "spin -a two-phase.pml && cc -O2 -DSAFETY -DNOFAIR -DNOBOUNDCHECK -o pan pan.c"], {
    cwd: folder,
  })
  const measure = fileURLToPath(new URL("measure.ts", import.meta.url))
  const rounds = Array.from({ length: ROUNDS }, () => ({
    // Its table has a place for each state, or more.
    spin: timed(folder, "./pan", `-w${Math.ceil(2.6 * rms)}`),
    own: timed(folder, process.execPath, measure, "engine", "invariants", `TwoPhase, ${rms} RMs`),
  }))
  const counts = new Set(rounds.flatMap(({ own, spin }) => [
    Number(/([\d.e+]+) states, stored/.exec(spin.said)?.[1]),
    Number(/"distinct":(\d+)/.exec(own.said)?.[1]),
  ]))
  if (counts.size > 1) throw new Error(`TwoPhase with ${rms} RMs has ${[...counts].join(" or ")} states`)
  const least = (by: "own" | "spin") => Math.min(...rounds.map((round) => round[by].seconds))
  const figures = [least("own"), least("spin"), least("spin") / least("own")]
  return [`TwoPhase, ${rms} RMs`, [...counts].join(), ...figures.map((figure) => figure.toFixed(2))]
}

/** The table, or why there is none. */
export const besideSpin = (): string => {
  if (["spin", "cc"].some((program) => spawnSync(program, ["--version"]).error !== undefined)) {
    return "no comparison with SPIN: it takes spin and cc, such as Debian's packages spin and gcc"
  }
  const folder = mkdtempSync(join(tmpdir(), "touchstone-spin-"))
  try {
    return columns(["model", "distinct", "cpu s", "of SPIN", "ratio"], [row(folder, 9)])
  } finally {
    rmSync(folder, { recursive: true })
  }
}

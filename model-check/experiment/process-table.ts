/**
 * The parents and children of OS processes, from `/proc` on Linux, and from `ps` elsewhere.
 *
 * @module
 */
import { spawnSync } from "node:child_process"
import { existsSync, readdirSync, readFileSync } from "node:fs"

/** The relations between the processes of this machine. */
export interface ProcessTable {
  /** It is `undefined` if there is no such process. */
  readonly parentOf: (pid: number) => number | undefined
  readonly childrenOf: (pid: number) => ReadonlyArray<number>
}

/** Reads from `/proc`, where a process may exit at any time. */
export const orElse = <A>(read: () => A, otherwise: A): A => {
  try {
    return read()
  } catch {
    return otherwise
  }
}

const numbersIn = (text: string): Array<number> => text.match(/\d+/g)?.map(Number) ?? []

/** Reads only the files of the processes in question. */
const ON_DEMAND: ProcessTable = {
  parentOf: (pid) =>
    orElse(() => {
      const stat = readFileSync(`/proc/${pid}/stat`, "utf8")
      // The program name is in parentheses, and may itself contain some.
      return Number(stat.slice(stat.lastIndexOf(")")).split(" ")[2])
    }, undefined),
  childrenOf: (pid) =>
    orElse(() => readdirSync(`/proc/${pid}/task`), []).flatMap((thread) =>
      numbersIn(orElse(() => readFileSync(`/proc/${pid}/task/${thread}/children`, "utf8"), ""))
    ),
}

/** Lists all processes of the machine. */
export const scanProcesses = (): ProcessTable => {
  const parents = new Map(
    process.platform === "linux"
      ? readdirSync("/proc").filter((name) => /^\d+$/.test(name)).map((name) => [+name, ON_DEMAND.parentOf(+name)])
      : spawnSync("ps", ["-A", "-o", "pid=,ppid="], { encoding: "utf8" }).stdout.trim().split("\n")
        .map((line) => numbersIn(line) as [number, number | undefined]),
  )
  const children = Map.groupBy(parents.keys(), (pid) => parents.get(pid))
  return { parentOf: (pid) => parents.get(pid), childrenOf: (pid) => children.get(pid) ?? [] }
}

/** The fastest table that the kernel offers. It can omit a child of a process that is not stopped. */
export const fastestTable = (): ProcessTable =>
  process.platform === "linux" && existsSync("/proc/thread-self/children") ? ON_DEMAND : scanProcesses()

/**
 * Pauses and kills the descendants of this process. No other process is ever signalled.
 *
 * @module
 */
import { spawn, spawnSync } from "node:child_process"
import { readdirSync, readFileSync } from "node:fs"

/** For each process, the one that has started it. */
const parents = (): ReadonlyMap<number, number> => {
  if (process.platform !== "linux") {
    const { stdout } = spawnSync("ps", ["-A", "-o", "pid=,ppid="], { encoding: "utf8" })
    return new Map(stdout.trim().split("\n").map((line) => line.trim().split(/\s+/).map(Number) as [number, number]))
  }
  return new Map(
    readdirSync("/proc").filter((name) => /^\d+$/.test(name)).map((pid) => {
      try {
        const stat = readFileSync(`/proc/${pid}/stat`, "utf8")
        // The name of the program stands in brackets, and may have some of its own.
        return [Number(pid), Number(stat.slice(stat.lastIndexOf(")")).split(" ")[2])]
      } catch {
        // It has ended meanwhile.
        return [Number(pid), 0]
      }
    }),
  )
}

/** Whether a process is a running descendant of this one. */
export const isStartedHere = (pid: number, all = parents()): boolean => {
  const parent = all.get(pid)
  return parent !== undefined && pid !== process.pid && (parent === process.pid || isStartedHere(parent, all))
}

/** Sends a signal. Whoever has ended does not mind. */
const signal = (pid: number, name: NodeJS.Signals): void => {
  try {
    process.kill(pid, name)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error
  }
}

/** Stops a process before it can start another one, and then those that it has started. One that has ended may have left its number to somebody else's. */
const stopped = (pid: number): ReadonlyArray<number> => {
  if (!isStartedHere(pid)) return []
  signal(pid, "SIGSTOP")
  const children = [...parents()].filter(([, parent]) => parent === pid)
  return [pid, ...children.flatMap(([child]) => stopped(child))]
}

/** Kills a process and its descendants, since a server may outlive its launcher. */
export const killTree = (pid: number): void => {
  for (const each of stopped(pid)) signal(each, "SIGKILL")
}

/**
 * Arranges for processes to be signalled when this one exits, however it does, so that none is left running or paused.
 *
 * @returns a function that cancels this.
 */
export const whenThisEnds = (name: "KILL" | "CONT", pids: ReadonlyArray<number>): () => void => {
  // It reads nothing if this process ends. In a group of its own, it outlives an interrupted test.
  const heir = spawn("sh", ["-c", "read line || kill -s \"$0\" \"$@\"", name, ...pids.map(String)], {
    stdio: ["pipe", "ignore", "ignore"],
    detached: true,
  })
  // Where there is no such shell, processes notice themselves that nobody talks to them.
  heir.on("error", () => {}).stdin.on("error", () => {})
  return () => void heir.stdin.end("all is well\n")
}

/**
 * Pauses a process and its descendants.
 *
 * @returns a function that resumes them. They are also resumed when this process exits.
 */
export const pauseTree = (pid: number): () => void => {
  const all = stopped(pid)
  const release = whenThisEnds("CONT", all)
  return () => {
    for (const each of all) signal(each, "SIGCONT")
    release()
  }
}

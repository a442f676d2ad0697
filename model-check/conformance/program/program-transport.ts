/**
 * Exchanges lines with a child process synchronously, since a node handles an event within one step of a simulation.
 *
 * @module
 */
import { type ChildProcess, execFileSync, spawn, spawnSync } from "node:child_process"
import { once } from "node:events"
import { closeSync, openSync, readSync, unlinkSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { MessageChannel, receiveMessageOnPort, Worker } from "node:worker_threads"

/** How to start a program. */
interface Launch {
  readonly command: ReadonlyArray<string>
  /** A temporary folder, and the file descriptor for the program's stderr. */
  readonly folder: string
  readonly stderr: number
  /** The real time that a response may take. */
  readonly milliseconds: number
}

/** A longer response is rejected as soon as it reaches this size. */
export const MAX_LINE_BYTES = 16 * 2 ** 20

type Response = { readonly text: string } | "silent" | "exited" | "oversized"

/** A running program. */
export interface Connection {
  /** Writes a line, and waits for one in response. After `exited`, the next exchange starts the program again. */
  readonly exchange: (line: string) => Response
  /** Ends the program, and the processes that it has started. */
  readonly close: () => Promise<void>
}

/** Starts a program. Rejects with the error of `spawn`. */
export type Transport = (launch: Launch) => Promise<Connection>

const IS_WINDOWS = process.platform === "win32"

const killTree = (pid: number): void => {
  try {
    if (IS_WINDOWS) spawnSync("taskkill", ["/pid", String(pid), "/t", "/f"])
    else process.kill(-pid, "SIGKILL")
  } catch {
    // It has ended already.
  }
}

/** The main thread blocks while it reads, so this one ends a silent program. The counter is odd during an exchange. */
const WATCHDOG = `
  const { counter, milliseconds, pid } = process.getBuiltinModule("worker_threads").workerData
  let [last, periods] = [0, 0]
  const interval = setInterval(() => {
    const current = Atomics.load(counter, 0)
    periods = current === last && current % 2 === 1 ? periods + 1 : 0
    last = current
    if (periods * 100 < milliseconds || Atomics.compareExchange(counter, 0, current, -1) !== current) return
    clearInterval(interval)
    try { process.kill(-Atomics.load(pid, 0), "SIGKILL") } catch {}
  }, 100)`

const sharedInteger = (): Int32Array => new Int32Array(new SharedArrayBuffer(4))

/** One run of a program, on pipes of its own. */
interface Piped {
  readonly child: ChildProcess
  readonly input: number
  readonly output: number
  /** Kills it immediately, and resolves when it has ended. */
  readonly stop: () => Promise<unknown>
}

const ended = (child: ChildProcess): Promise<unknown> => once(child, "exit").catch(() => {})

const startPiped = ({ command: [file, ...args], folder, stderr }: Launch): Piped => {
  const [stdin, stdout] = [join(folder, "stdin"), join(folder, "stdout")]
  execFileSync("mkfifo", [stdin, stdout])
  // Opening one end of a pipe blocks unless the other is open.
  const both = [openSync(stdin, "r+"), openSync(stdout, "r+")]
  const theirs = [openSync(stdin, "r"), openSync(stdout, "w")]
  const [input, output] = [openSync(stdin, "w"), openSync(stdout, "r")]
  for (const path of [stdin, stdout]) unlinkSync(path)
  // In a process group of its own, so that the children of a launcher end with it.
  const child = spawn(file, args, { stdio: [...theirs, stderr], detached: true })
  for (const descriptor of [...both, ...theirs]) closeSync(descriptor)
  const { pid } = child
  // If this process is killed, the shell's input ends, and it kills the group.
  const reaper = pid === undefined
    ? undefined
    : spawn("sh", ["-c", `read line; kill -s KILL -- -${pid}`], { stdio: ["pipe", "ignore", "ignore"], detached: true })
  const exits = Promise.all([ended(child), reaper && ended(reaper)])
  const stop = (): Promise<unknown> => {
    if (pid !== undefined) killTree(pid)
    reaper?.kill("SIGKILL")
    for (const descriptor of [input, output]) closeSync(descriptor)
    return exits
  }
  return { child, input, output, stop }
}

const NEWLINE = 10

const responseOf = ({ input, output }: Piped, line: string, buffer: Buffer): Response => {
  try {
    writeFileSync(input, `${line}\n`)
  } catch {
    return "exited"
  }
  const chunks: Array<Buffer> = []
  for (let size = 0;;) {
    const length = readSync(output, buffer, 0, buffer.length, null)
    if (length === 0) return "exited"
    // Nearly every response arrives in one piece.
    if (size === 0 && buffer[length - 1] === NEWLINE) return { text: buffer.toString("utf8", 0, length).trim() }
    if ((size += length) > MAX_LINE_BYTES) return "oversized"
    chunks.push(Buffer.from(buffer.subarray(0, length)))
    if (chunks.at(-1)!.includes(NEWLINE)) return { text: Buffer.concat(chunks).toString().trim() }
  }
}

/** Uses POSIX named pipes, which, unlike the pipes of `spawn`, can be read synchronously. */
export const overNamedPipes: Transport = async (launch) => {
  const first = startPiped(launch)
  await once(first.child, "spawn").catch(async (error) => {
    await first.stop()
    throw error
  })
  let running: Piped | undefined = first
  const stopped: Array<Promise<unknown>> = []
  const [counter, pid] = [sharedInteger(), sharedInteger().fill(first.child.pid!)]
  const workerData = { counter, milliseconds: launch.milliseconds, pid }
  const watchdog = new Worker(WATCHDOG, { eval: true, execArgv: [], workerData })
  const buffer = Buffer.alloc(65_536)
  let isSilent = false
  return {
    exchange: (line) => {
      // The watchdog has ended.
      if (isSilent) return "silent"
      if (running === undefined) {
        running = startPiped(launch)
        if (running.child.pid !== undefined) Atomics.store(pid, 0, running.child.pid)
      }
      Atomics.add(counter, 0, 1)
      const response = responseOf(running, line, buffer)
      isSilent = Atomics.add(counter, 0, 1) < 0
      if (typeof response === "string") {
        stopped.push(running.stop())
        running = undefined
      }
      return isSilent ? "silent" : response
    },
    close: async () => void await Promise.all([...stopped, running?.stop(), watchdog.terminate()]),
  }
}

/**
 * Posts each line of the program, and counts them. It receives lines; `true` to start the program again; and `false` to
 * end with the program. An error of the first start is the error of the thread.
 */
const RELAY = `
  const { parentPort, workerData } = process.getBuiltinModule("worker_threads")
  const { command: [file, ...args], counter, detached, pid, port, stderr } = workerData
  const post = (response) => {
    port.postMessage(response)
    Atomics.add(counter, 0, 1)
    Atomics.notify(counter, 0)
  }
  const start = () => {
    const child = process.getBuiltinModule("child_process").spawn(file, args, { stdio: ["pipe", "pipe", stderr], detached })
    Atomics.store(pid, 0, child.pid ?? 0)
    let [chunks, size] = [[], 0]
    child.stdin.on("error", () => {})
    child.stdout.on("data", (chunk) => {
      if (size > ${MAX_LINE_BYTES}) return
      if ((size += chunk.length) > ${MAX_LINE_BYTES}) return post("oversized")
      if (chunks.push(chunk) && !chunk.includes(${NEWLINE})) return
      post({ text: Buffer.concat(chunks.splice(0)).toString().trim() })
      size = 0
    })
    return child.on("close", () => post("exited"))
  }
  let child = start().on("spawn", () => parentPort.postMessage("started"))
  port.on("message", (message) => {
    if (message === true) child = start().on("error", () => {})
    else if (message === false) port.close()
    else child.stdin.write(message + "\\n")
  })`

/** Relays the lines through a thread. That is slower, but works on Windows, where a child ends with its parent. */
export const overThread: Transport = async ({ command, milliseconds, stderr }) => {
  const { port1, port2: port } = new MessageChannel()
  const [counter, pid] = [sharedInteger(), sharedInteger()]
  const workerData = { command, counter, detached: !IS_WINDOWS, pid, port, stderr }
  const relay = new Worker(RELAY, { eval: true, execArgv: [], workerData, transferList: [port] })
  const exit = new Promise((resolve) => relay.on("exit", resolve))
  await once(relay, "message")
  let received = 0
  let end: Extract<Response, string> | undefined
  const kill = (): void => {
    const running = Atomics.exchange(pid, 0, 0)
    // Windows reuses the id of a process as soon as it has ended.
    if (running !== 0 && !(IS_WINDOWS && end === "exited")) killTree(running)
  }
  return {
    exchange: (line) => {
      if (end === "exited") port1.postMessage(true, [])
      else if (end !== undefined) return end
      end = undefined
      port1.postMessage(line, [])
      // The notification for an earlier line can arrive late.
      while (Atomics.load(counter, 0) === received) {
        if (Atomics.wait(counter, 0, received, milliseconds) === "timed-out") return end = "silent"
      }
      received++
      const response: Response = receiveMessageOnPort(port1)!.message
      if (typeof response === "string") {
        end = response
        kill()
      }
      return response
    },
    close: async () => {
      kill()
      port1.postMessage(false, [])
      await exit
    },
  }
}

/** The fastest transport of this platform. */
export const transport: Transport = IS_WINDOWS ? overThread : overNamedPipes

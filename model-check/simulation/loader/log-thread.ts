/**
 * Stands in for the stream through which pino's transports log from a worker thread. The real one would start a thread
 * in each execution, and take steps at that thread's pace.
 *
 * @module
 */
import { EventEmitter } from "node:events"

/** Whether a file is that of the real stream. */
export const isLogThread = (path: string): boolean => /[\\/]node_modules[\\/]thread-stream[\\/]index\.js$/.test(path)

/** Writes to standard output, whatever the transport. */
export class LogThread extends EventEmitter {
  readonly ready = true
  readonly writable = true

  constructor() {
    super()
    process.nextTick(() => this.emit("ready"))
  }

  write(line: string): boolean {
    process.stdout.write(line)
    return true
  }

  flush(callback?: () => void): void {
    if (callback !== undefined) process.nextTick(callback)
  }

  end(): void {
    process.nextTick(() => this.emit("close"))
  }

  flushSync(): void {}
  ref(): void {}
  unref(): void {}
}

/**
 * The files of a checkpoint. Each process writes to a folder of its own, `run-N`.
 *
 * Thread T appends the states that it finds to its *journal*, `T.states`.
 *
 * The thread's other data is its *part*, which it writes at the end of a level and when the search is suspended. It
 * writes alternately to `T.0` and `T.1`, so a crash leaves the previous part intact.
 *
 * Each part carries the number of its checkpoint. A checkpoint consists of one such part from every thread.
 *
 * @module
 */
import type { Found } from "../check/checks.ts"
import type { SafetyResults } from "../explore/search.ts"
import type { Counts } from "../transfer/partial-report.ts"
import { inThisRealm } from "../transfer/portable.ts"
import type { StateTransfer } from "../transfer/state-transfer.ts"
import { CheckpointFailed, DifferentSearch } from "./checkpoint-failed.ts"

/** The number of words per stored state: the two halves of its fingerprint, its parent, and the action instance. */
export const RECORD = 4
/** The offsets of the words in a record. They are part of the file format. */
export const Stored = { lo: 0, hi: 1, parent: 2, instance: 3 } as const

/** The error for an attempt to resume from another model's checkpoint. */
export const differentSearch = (folder: string, reason: string): CheckpointFailed =>
  new DifferentSearch(folder, `belongs to a different search: ${reason}; delete it to start over`)

/** The error for a model that matches the checkpoint's stored identity, but behaves differently on its states. */
export const behavesDifferently = (folder: string, how: string): CheckpointFailed =>
  differentSearch(folder, `the model behaves differently now (${how})`)

/** The error for corrupt checkpoint files. */
export const damaged = (folder: string): CheckpointFailed =>
  new CheckpointFailed(folder, "is damaged; delete it to start over")

/**
 * The data that a search with liveness properties stores besides its labels. The field names are part of the file
 * format.
 */
export interface StoredLiveness {
  /**
   * Identifies the liveness predicates whose results are stored for each state, so that a change to them is detected.
   */
  readonly meaning: string
  /** The ID of the first state of each level. */
  readonly levels: ReadonlyArray<number>
  readonly nextCheck: number
  /**
   * How many arrays the file holds between the header and the frontier. These *attachments* contain the labels and the
   * abstract state IDs; see `stored-labels.ts`.
   */
  readonly attached: number
  readonly safety?: SafetyResults
}

/**
 * A thread's part of a checkpoint, apart from its states and its frontier. The field names are part of the file format.
 */
export interface PartHeader {
  /** The number of the checkpoint. */
  readonly number: number
  /** A bit mask of the worker threads that have joined. Only the header of thread 0 is authoritative. */
  readonly helpers: number
  /** In a cluster: the name of the session, shared by the checkpoints of runners that started together. */
  readonly session?: string
  /**
   * The frontier is stored as a sequence of `StateTransfer`s. The first `unfinished` of them hold the rest of a
   * half-expanded level, and the others hold the next level. Added in format 3.
   */
  readonly unfinished?: number
  /** The number of states that the thread has found. */
  readonly states: number
  readonly counts: Counts
  readonly found: ReadonlyMap<string, Found>
  /**
   * Two entries for each state that was received from another thread: the sending thread, and the state's ID in that
   * thread.
   */
  readonly far: ReadonlyArray<number>
  /** The elements of sets and bags, with their slots. */
  readonly elements: ReadonlyArray<readonly [slot: number, element: unknown]>
  /** For each action instance, in the order of this thread's numbering: the name of the instance, and of its action. */
  readonly instances: ReadonlyArray<readonly [name: string, action: string]>
  /** Under symmetry reduction: which lists of symmetric names represent sets, and so are sorted after a permutation. */
  readonly areSets: ReadonlyMap<string, boolean>
  /** Present if the search has liveness properties. Added in format 4. */
  readonly liveness?: StoredLiveness
}

/** The checkpoint folder, and the `run-N` subfolder to which one process writes. */
export interface RunFolder {
  readonly folder: string
  readonly run: string
}

/** Loads Node's modules lazily, because browsers load this module too. */
export const node = () => {
  const { process } = globalThis
  return {
    fs: process.getBuiltinModule("node:fs"),
    dirname: process.getBuiltinModule("node:path").dirname,
    join: process.getBuiltinModule("node:path").join,
    hostname: process.getBuiltinModule("node:os").hostname,
    reasonOf: process.getBuiltinModule("node:util").getSystemErrorMessage,
    v8: process.getBuiltinModule("node:v8"),
    crc32: process.getBuiltinModule("node:zlib").crc32,
  }
}

/** Runs file operations, and turns system errors, such as "no space left on device", into {@link CheckpointFailed}. */
export const withFileErrors = <A>({ folder }: Pick<RunFolder, "folder">, work: () => A): A => {
  try {
    return work()
  } catch (error) {
    const { code, errno, message } = error as NodeJS.ErrnoException
    if (code === undefined || errno === undefined) throw error
    throw new CheckpointFailed(folder, `cannot be accessed: ${node().reasonOf(errno) || message}`)
  }
}

/** The number of bytes that are read from a file at a time. */
const CHUNK = 2 ** 22
/** The size of the checksum at the end of a part. */
const CHECKSUM_BYTES = 4
/** The size of the length prefix of a serialised value. */
const LENGTH_BYTES = 8

/** The CRC-32 residue: the checksum of any data followed by its own checksum. */
const CRC_RESIDUE = 0x2144_df1c

/**
 * On Node 22, Touchstone up to 0.6.0 stored this value in place of every journal's checksum. Such a journal is accepted
 * without verification.
 */
const MISSING_CHECKSUM = 0

/** States may contain sensitive data, so only the owner can read the files and folders. */
export const [PRIVATE_FILE, PRIVATE_FOLDER] = [0o600, 0o700]

/** Fsyncs a folder. Without that, a power failure can undo a rename in it. */
export const syncFolder = (folder: string): void => {
  // On Windows a folder cannot be opened as a file, so it cannot be fsynced.
  if (globalThis.process.platform === "win32") return
  const { fs } = node()
  try {
    const descriptor = fs.openSync(folder, "r")
    try {
      fs.fsyncSync(descriptor)
    } finally {
      fs.closeSync(descriptor)
    }
  } catch (error) {
    // Ignore two harmless failures: the file system cannot fsync folders, or the folder is not readable. The latter can
    // happen for the parent of the checkpoint folder.
    if (!["EINVAL", "ENOTSUP", "EACCES"].includes(String((error as NodeJS.ErrnoException).code))) throw error
  }
}

/** Replaces a file atomically and durably, by writing the file `unfinished` in the same folder and renaming it. */
export const replaceFile = (path: string, unfinished: string, write: (file: FileWriter) => void): void => {
  const { dirname, fs } = node()
  const file = new FileWriter(unfinished)
  try {
    write(file)
    file.sync()
  } finally {
    file.close()
  }
  fs.renameSync(unfinished, path)
  syncFolder(dirname(path))
}

/** Reads a range of a file. The result is shorter if the file ends first. */
const bytesAt = (descriptor: number, from: number, length: number): Uint8Array<ArrayBuffer> => {
  const bytes = new Uint8Array(length)
  for (let at = 0; at < length;) {
    const read = node().fs.readSync(descriptor, bytes, at, length - at, from + at)
    if (read === 0) return bytes.slice(0, at)
    at += read
  }
  return bytes
}

/** Writes a new file sequentially, and keeps a running checksum. */
class FileWriter {
  readonly #descriptor: number
  sum = 0

  constructor(path: string) {
    this.#descriptor = node().fs.openSync(path, "w+", PRIVATE_FILE)
  }

  write(bytes: Uint8Array): void {
    const { crc32, fs } = node()
    for (let at = 0; at < bytes.length;) at += fs.writeSync(this.#descriptor, bytes, at)
    this.sum = crc32(bytes, this.sum)
  }

  /** Writes a length-prefixed value. */
  value(value: unknown): void {
    const bytes = node().v8.serialize(value)
    this.write(new Uint8Array(Float64Array.of(bytes.length).buffer))
    this.write(bytes)
  }

  /** Reads back bytes that were written. */
  at(from: number, length: number): Uint8Array<ArrayBuffer> {
    return bytesAt(this.#descriptor, from, length)
  }

  sync(): void {
    node().fs.fsyncSync(this.#descriptor)
  }

  close(): void {
    node().fs.closeSync(this.#descriptor)
  }
}

/** Writes the checkpoint files of one thread. */
export class Journal {
  readonly #runFolder: RunFolder
  readonly #thread: number
  #states: FileWriter | undefined

  constructor(runFolder: RunFolder, thread: number) {
    this.#runFolder = runFolder
    this.#thread = thread
  }

  /** Appends states to the journal. Each state takes {@link RECORD} words. */
  add(states: Int32Array): void {
    withFileErrors(this.#runFolder, () => {
      this.#states ??= new FileWriter(pathOf(this.#runFolder, this.#thread, "states"))
      this.#states.write(new Uint8Array(states.buffer, states.byteOffset, states.byteLength))
    })
  }

  /** Reads a journalled state. This also works after the journal is closed. */
  record(state: number): Int32Array {
    return withFileErrors(this.#runFolder, () => {
      const file = this.#states ?? new InputFile(pathOf(this.#runFolder, this.#thread, "states"))
      try {
        return new Int32Array(file.at(4 * RECORD * state, 4 * RECORD).buffer)
      } finally {
        if (file !== this.#states) file.close()
      }
    })
  }

  /** Fsyncs the journal, then atomically writes the header, the attachments and the frontier. */
  checkpoint(header: PartHeader, waiting: Iterable<StateTransfer>, attachments: Iterable<Int32Array> = []): void {
    this.add(new Int32Array(0))
    withFileErrors(this.#runFolder, () => {
      this.#states?.sync()
      const path = (suffix: number | string) => pathOf(this.#runFolder, this.#thread, suffix)
      replaceFile(path(header.number % 2), path("unfinished"), (file) => {
        file.value(header)
        file.value(this.#states?.sum)
        for (const attachment of attachments) file.value(attachment)
        for (const transfer of waiting) file.value(transfer)
        file.write(new Uint8Array(Uint32Array.of(file.sum).buffer))
      })
    })
    // The second checkpoint starts only after all threads have written the first. So this run has a complete
    // checkpoint, and earlier runs are obsolete.
    if (this.#thread === 0 && header.number === 2) removeOtherRuns(this.#runFolder.folder, this.#runFolder.run)
  }

  close(): void {
    this.#states?.close()
    this.#states = undefined
  }
}

const pathOf = ({ folder, run }: RunFolder, thread: number, suffix: number | string): string =>
  node().join(folder, run, `${thread}.${suffix}`)

/** Reads a file through one descriptor, so that a concurrent rename over its path has no effect. */
class InputFile {
  readonly #descriptor: number
  readonly size: number

  constructor(path: string) {
    const { fs } = node()
    this.#descriptor = fs.openSync(path, "r")
    this.size = fs.fstatSync(this.#descriptor).size
  }

  /** Reads a range. The result is shorter if the file ends first. */
  at(from: number, length: number): Uint8Array<ArrayBuffer> {
    return bytesAt(this.#descriptor, from, length)
  }

  /** The first `length` bytes, in chunks. */
  *bytes(length: number): Generator<Uint8Array<ArrayBuffer>> {
    for (let at = 0; at < length; at += CHUNK) yield this.at(at, Math.min(CHUNK, length - at))
  }

  /** The length-prefixed values, in order. */
  *values(): Generator<unknown> {
    for (let at = 0; at < this.size - CHECKSUM_BYTES;) {
      const [length = 0] = new Float64Array(this.at(at, LENGTH_BYTES).buffer)
      yield inThisRealm(node().v8.deserialize(this.at(at + LENGTH_BYTES, length)))
      at += LENGTH_BYTES + length
    }
  }

  close(): void {
    node().fs.closeSync(this.#descriptor)
  }
}

/** One thread's part of a checkpoint, open for reading. */
export class Part {
  readonly thread: number
  readonly header: PartHeader
  readonly runFolder: RunFolder
  readonly #rest: InputFile
  readonly #states: InputFile

  private constructor(runFolder: RunFolder, thread: number, rest: InputFile) {
    this.runFolder = runFolder
    this.thread = thread
    this.#rest = rest
    this.#states = new InputFile(pathOf(runFolder, thread, "states"))
    const [header] = rest.values()
    this.header = header as PartHeader
  }

  /** Opens a part; `undefined` if it is missing or its checksum is wrong. */
  static read(runFolder: RunFolder, thread: number, parity: number): Part | undefined {
    const { crc32, fs } = node()
    const path = pathOf(runFolder, thread, parity)
    // Treat the part as missing unless both its files exist. A crash while they were being deleted may leave only one.
    if (![path, pathOf(runFolder, thread, "states")].every((path) => fs.existsSync(path))) return undefined
    const file = new InputFile(path)
    let sum = 0
    for (const bytes of file.bytes(file.size)) sum = crc32(bytes, sum)
    if (sum === CRC_RESIDUE) return new Part(runFolder, thread, file)
    file.close()
    return undefined
  }

  /**
   * Reads the journalled states in chunks. Each state occupies {@link RECORD} words.
   *
   * @throws CheckpointFailed if the journal is too short or, after the last chunk, if the checksum is wrong.
   */
  *states(): Generator<Int32Array> {
    const [, sum] = this.#rest.values()
    const length = 4 * RECORD * this.header.states
    if (this.#states.size < length) throw damaged(this.runFolder.folder)
    let read = 0
    for (const bytes of this.#states.bytes(length)) {
      read = node().crc32(bytes, read)
      yield new Int32Array(bytes.buffer, 0, bytes.length >> 2)
    }
    if (read !== sum && sum !== MISSING_CHECKSUM) throw damaged(this.runFolder.folder)
  }

  /** The arrays that a search with liveness properties has attached. */
  attachments(): Iterator<Int32Array> {
    return (this.#rest.values() as Generator<Int32Array>).drop(2).take(this.header.liveness?.attached ?? 0)
  }

  /** The unexpanded states that the checkpoint stores, in batches. */
  *waiting(): Generator<StateTransfer> {
    yield* (this.#rest.values() as Generator<StateTransfer>).drop(2 + (this.header.liveness?.attached ?? 0))
  }

  close(): void {
    this.#rest.close()
    this.#states.close()
  }
}

/** Opens the parts that thread 0 has written in a run, newest first. */
export const mainParts = (runFolder: RunFolder): ReadonlyArray<Part> =>
  [0, 1].flatMap((parity) => Part.read(runFolder, 0, parity) ?? [])
    .toSorted((one, other) => other.header.number - one.header.number)

/** The latest checkpoint of a run for which every thread has written its part, if any. */
export const latestCheckpoint = (runFolder: RunFolder): ReadonlyArray<Part> | undefined => {
  const candidates = mainParts(runFolder).map((first) => {
    const { helpers, number } = first.header
    const others = Array.from({ length: 32 }, (_, thread) => thread).filter((thread) => (helpers & (1 << thread)) !== 0)
    const parts = [first, ...others.flatMap((thread) => Part.read(runFolder, thread, number % 2) ?? [])]
    return { parts, isWhole: parts.length > others.length && parts.every(({ header }) => header.number === number) }
  })
  const last = candidates.find(({ isWhole }) => isWhole)
  for (const one of candidates) if (one !== last) { for (const part of one.parts) part.close() }
  return last?.parts
}

/**
 * Whether a run has ever completed a checkpoint, judging by the files of thread 0. Its first checkpoint does not count,
 * because other threads may not have finished writing theirs.
 *
 * An unreadable file does count. Files are renamed into place, so the damage cannot come from a crash during a write.
 */
export const hadCheckpoint = (runFolder: RunFolder): boolean => {
  const [hasEven, hasOdd] = [0, 1].map((parity) => node().fs.existsSync(pathOf(runFolder, 0, parity)))
  if (hasEven || !hasOdd) return hasEven === true
  const only = Part.read(runFolder, 0, 1)
  only?.close()
  return only?.header.number !== 1
}

const RUN = /^run-\d+$/

/** The `run-N` folders, newest first. */
export const runsIn = (folder: string): ReadonlyArray<string> =>
  node().fs.readdirSync(folder).filter((name) => RUN.test(name))
    .toSorted((one, other) => Number(other.slice(4)) - Number(one.slice(4)))

/** Deletes all `run-N` folders except `current`. */
export const removeOtherRuns = (folder: string, current: string | undefined): void => {
  const { fs, join } = node()
  for (const run of runsIn(folder)) if (run !== current) fs.rmSync(join(folder, run), { recursive: true, force: true })
}

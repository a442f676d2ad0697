/**
 * Histories as Jepsen writes them: operations as maps of EDN, as objects of JSON, or as lines of its log. Knossos, Elle and Porcupine have theirs
 * in these formats too.
 *
 * @module
 */
import { encode } from "../../../src/model/encoding.ts"
import { show } from "../../../src/model/show.ts"
import { type RecordableName, type RecordableObject, recordableObjects } from "../histories/recordable-object.ts"
import type { HistoryEvent, RecordedOperation } from "../histories/recorded-operation.ts"
import { EdnWord, ednWord, parseEdn } from "./edn.ts"
import { byTag, JsonText } from "./json-text.ts"
import { placesIn, type WrittenValue } from "./text-values.ts"
import { UnreadableHistory } from "./unreadable-history.ts"

/** What such a history does not say by itself. */
export interface JepsenSettings {
  /**
   * What it means that a read was answered `nil`: that nothing was there (`absent`), or that it is not known what was there (`unknown`).
   * `absent` unless given.
   */
  readonly readNil?: "absent" | "unknown"
  /**
   * What a compare-and-set that failed says. That it did not take effect, for whatever reason (`nothing`); or that there was another value
   * than the expected one (`different`), which is much more. `nothing` unless given.
   */
  readonly failedCas?: "nothing" | "different"
  /**
   * Whether each value is a pair of a key and a value, as `jepsen.independent` writes them: `[3 nil]`. Then the operations are those of
   * {@link independentObjects}. `false` unless given.
   */
  readonly independent?: boolean
}

/** A keyword, or whatever stands for one in JSON, without its colon. */
const nameOf = (value: unknown): string => {
  const word = String(value)
  return word.startsWith(":") ? word.slice(1) : word
}

/** The fields of these names of a map, whose keys are keywords, or texts as in JSON. */
const fieldsOf = <Name extends string>(
  value: unknown,
  ...names: ReadonlyArray<Name>
): { readonly [name in Name]?: unknown } | undefined => {
  const isMap = value instanceof Map
  if (!isMap && (typeof value !== "object" || value === null || Array.isArray(value))) return undefined
  const fields: { [name in Name]?: unknown } = {}
  for (const name of names) {
    fields[name] = isMap ? value.get(ednWord(`:${name}`)) ?? value.get(name) : (value as typeof fields)[name]
  }
  return fields
}

/** Gives names to values that objects know by names, such as keys and accounts: the keyword `:x` is `x`, unless there is a text `"x"` too. */
export const naming = () => {
  const names = new Map<string, string>()
  const taken = new Set<string>()
  return (value: unknown): string => {
    const encoded = encode(value)
    let name = names.get(encoded)
    if (name === undefined) {
      name = value instanceof EdnWord ? nameOf(value) : typeof value === "object" ? show(value) : String(value)
      while (taken.has(name)) name += "'"
      taken.add(name)
      names.set(encoded, name)
    }
    return name
  }
}

/** A function `:f` in the words of an object. `asks` gives nothing where the value is none that it could have. */
interface Translation {
  readonly asks: (value: any, name: (value: unknown) => string, key: unknown) => object | undefined
  readonly answers: (value: any, name: (value: unknown) => string) => object
}

const isPair = (value: unknown): value is readonly [unknown, unknown] => Array.isArray(value) && value.length === 2

const register: { readonly [f: string]: Translation } = {
  read: { asks: () => ({ _tag: "Read" }), answers: (value) => ({ _tag: "ReadOk", value }) },
  write: { asks: (value) => ({ _tag: "Write", value }), answers: () => ({ _tag: "WriteOk" }) },
}

const get: Translation = {
  asks: (_, name, key) => ({ _tag: "Get", key: name(key) }),
  answers: (value) => ({ _tag: "GetOk", value }),
}
const put: Translation = {
  asks: (value, name, key) => ({ _tag: "Put", key: name(key), value }),
  answers: () => ({ _tag: "PutOk" }),
}

/** Jepsen's mutex knows no owners: whoever releases it, it is free. So to ours all are the same one. */
const owner = "anybody"

/** What Jepsen calls the operations of each object. */
const translations: { readonly [name in RecordableName]?: { readonly [f: string]: Translation } } = {
  register,
  "compare-and-set-register": {
    ...register,
    cas: {
      asks: (value) => isPair(value) ? { _tag: "CompareAndSet", expected: value[0], value: value[1] } : undefined,
      answers: () => ({ _tag: "CompareAndSetOk", written: true }),
    },
  },
  "key-value-store": {
    get,
    read: get,
    put,
    write: put,
    append: {
      asks: (value, name, key) => ({ _tag: "Append", key: name(key), value }),
      answers: () => ({ _tag: "AppendOk" }),
    },
    delete: { asks: (_, name, key) => ({ _tag: "Delete", key: name(key) }), answers: () => ({ _tag: "DeleteOk" }) },
  },
  counter: {
    read: { asks: () => ({ _tag: "Read" }), answers: (value) => ({ _tag: "ReadOk", value }) },
    add: { asks: (amount) => ({ _tag: "Add", amount }), answers: () => ({ _tag: "AddOk" }) },
  },
  queue: {
    enqueue: { asks: (value) => ({ _tag: "Enqueue", value }), answers: () => ({ _tag: "EnqueueOk" }) },
    dequeue: { asks: () => ({ _tag: "Dequeue" }), answers: (value) => ({ _tag: "DequeueOk", value }) },
  },
  "grow-only-set": {
    add: { asks: (value) => ({ _tag: "Add", value }), answers: () => ({ _tag: "AddOk" }) },
    read: {
      asks: () => ({ _tag: "Read" }),
      answers: (values) => ({ _tag: "ReadOk", values: values instanceof Set ? [...values] : values ?? [] }),
    },
  },
  bank: {
    read: {
      asks: () => ({ _tag: "Balances" }),
      answers: (value, name) => ({
        _tag: "BalancesOk",
        balances: value instanceof Map
          ? Object.fromEntries(Array.from(value, ([account, balance]) => [name(account), balance]))
          : value,
      }),
    },
    transfer: {
      asks: (value, name) => {
        const { amount, from, to } = fieldsOf(value, "amount", "from", "to") ?? {}
        return from === undefined || to === undefined
          ? undefined
          : { _tag: "Transfer", from: name(from), to: name(to), amount }
      },
      answers: () => ({ _tag: "TransferOk", moved: true }),
    },
  },
  mutex: {
    acquire: { asks: () => ({ _tag: "Lock", owner }), answers: () => ({ _tag: "LockOk" }) },
    release: { asks: () => ({ _tag: "Unlock", owner }), answers: () => ({ _tag: "UnlockOk", unlocked: true }) },
  },
}

const TYPES = ["invoke", "ok", "fail", "info"]
/** What only asks, under any of its names: whether it took effect is all the same. */
const READS = new Set(["read", "get"])

/** Why an operation without a process cannot be read. */
export const NO_PROCESS = "an operation has a :process, which is a number"

/** An operation of Jepsen's, and where its fields are. */
export interface JepsenOperation {
  readonly process: string
  readonly type: string
  readonly f: string
  readonly value: unknown
  readonly key?: unknown
  /** @throws {@link UnreadableHistory} that names the place of a field. */
  readonly refuse: (field: string, reason: string) => never
}

/**
 * An operation of its fields.
 *
 * @returns nothing for those of the nemesis, which breaks things: it has a name and no number.
 * @throws {@link UnreadableHistory}
 */
const jepsenOperation = (
  { f, key, process, type, value = null }: { readonly [name in "f" | "key" | "process" | "type" | "value"]?: unknown },
  refuse: JepsenOperation["refuse"],
  mayBeAnonymous = false,
): JepsenOperation | undefined => {
  const isAnonymous = process === undefined || process === null
  if (isAnonymous && !mayBeAnonymous) return refuse("process", NO_PROCESS)
  if (!isAnonymous && !/^\d+$/.test(String(process))) return undefined
  if (!TYPES.includes(nameOf(type))) refuse("type", `a :type is one of ${TYPES.map((type) => `:${type}`).join(", ")}`)
  return { process: String(process ?? ""), type: nameOf(type), f: nameOf(f ?? ""), key, value, refuse }
}

/**
 * Reads an operation that is written as a map of EDN, or as an object of JSON.
 *
 * @param mayBeAnonymous - whether it may lack a process; its process is then `""`.
 * @throws {@link UnreadableHistory}
 */
export const jepsenMap = (written: WrittenValue, mayBeAnonymous = false): JepsenOperation | undefined => {
  const isJson = /^\{\s*"(?:[^"\\]|\\.)*"\s*:/.test(written.text)
  const values = isJson ? [new JsonText(written).value] : parseEdn(written)
  // A value that is left out by #_ is none.
  if (values.length === 0) return undefined
  const place = placesIn(written)
  const fields = fieldsOf(values[0], "process", "type", "f", "key", "value")
  if (fields === undefined) {
    throw new UnreadableHistory({ ...place(0), reason: "an operation is a map, like {:process 0, :type :invoke, …}" })
  }
  return jepsenOperation(fields, (field, reason) => {
    const found = written.text.search(new RegExp(`[:"]${field}(?![\\w-])`))
    throw new UnreadableHistory({ ...place(Math.max(0, found)), reason })
  }, mayBeAnonymous)
}

/**
 * `0	:invoke	:write	3`, as in a `history.txt`, with spaces or tabs between the fields; in a log there is something before it, such as
 * `INFO [2017-03-30 15:28:17,423] jepsen worker 0 - jepsen.util`, or `INFO  jepsen.util -`, or `INFO [jepsen worker 0] jepsen.util:`.
 */
const LOGGED = /(?:^\uFEFF?|\bjepsen\.util\b)[\s:-]*(?=\d+\s+:)(\d+)\s+(:\S+)(?:\s+(:\S+))?\s*/

/**
 * Reads an operation of a line of Jepsen's log. What comes behind the value, such as an error, may be any text.
 *
 * @returns nothing for another line.
 * @throws {@link UnreadableHistory}
 */
export const jepsenLogLine = ({ column, line, text }: WrittenValue): JepsenOperation | undefined => {
  const found = LOGGED.exec(text)
  if (found === null) return undefined
  const [whole, process = "", type = "", f] = found
  const refuse = (_: string, reason: string): never => {
    throw new UnreadableHistory({ line, column: column + found.index + whole.indexOf(process), reason })
  }
  const behind = found.index + whole.length
  // Of what failed, or may have, nobody needs the value; and it may be any text, too.
  const isKnown = type === ":invoke" || type === ":ok"
  const [value] = isKnown ? parseEdn({ line, column: column + behind, text: text.slice(behind) }, 1) : [null]
  if (value === undefined || f === undefined) refuse("", "four fields are needed: process, type, function, value")
  return jepsenOperation({ process, type, f, value }, refuse)
}

/** Who drains a queue takes out one value after the other until it is empty, and is told all of them in the end. */
const drainEvent = ({ process, refuse, type, value }: JepsenOperation): HistoryEvent => {
  if (type === "invoke") return { process, _tag: "Invoked", operation: { _tag: "Drain" } }
  if (type === "fail") return { process, _tag: "Failed" }
  if (type === "info") return { process, _tag: "Unknown" }
  return Array.isArray(value ?? [])
    ? { process, _tag: "Ok", result: value ?? [] }
    : refuse("value", `what :drain has taken out is a list, not ${show(value)}`)
}

/**
 * What a process has taken out in one go, as operations of a queue.
 *
 * @returns nothing if that is not known.
 */
export const dequeues = (
  { invoked, outcome, process }: RecordedOperation<unknown, any>,
): ReadonlyArray<RecordedOperation> | undefined =>
  outcome._tag === "Unknown"
    ? undefined
    : outcome._tag === "Failed"
    ? []
    : outcome.result.map((value: unknown, index: number) => ({
      process,
      ...(index > 0 && { isContinued: true }),
      operation: { _tag: "Dequeue" },
      invoked,
      outcome: { _tag: "Ok", result: { _tag: "DequeueOk", value }, at: outcome.at },
    }))

/**
 * Says what an operation of Jepsen's is in the words of an object.
 *
 * @throws {@link UnreadableHistory} where the object has no such operation, or could not give such an answer.
 */
export const jepsenEvents = (name: RecordableName, settings: JepsenSettings) => {
  const { failedCas = "nothing", independent = false, readNil = "absent" } = settings
  const own = translations[name]
  const { operations, results }: RecordableObject = recordableObjects[name]
  const [isOperation, isResult] = [byTag("an operation", operations), byTag("an answer", results)]
  const keyName = naming()
  const objectName = naming()
  return ({ f, key, process, refuse, type, value: given }: JepsenOperation): HistoryEvent => {
    if (own === undefined) {
      return refuse(
        "f",
        `Jepsen's histories of a ${name} are not known; give one as JSON Lines, or judge it as another object`,
      )
    }
    const translation = Object.hasOwn(own, f) ? own[f] : undefined
    if (name === "queue" && f === "drain") return drainEvent({ f, process, refuse, type, value: given })
    if (translation === undefined) {
      return refuse("f", `a ${name} has no :${f}; it has ${Object.keys(own).map((f) => `:${f}`).join(", ")}`)
    }
    if (type === "info") return { process, _tag: "Unknown" }
    if (type === "fail") {
      return f === "cas" && failedCas === "different"
        ? { process, _tag: "Ok", result: { _tag: "CompareAndSetOk", written: false } }
        : { process, _tag: "Failed" }
    }
    if (independent && !isPair(given)) {
      return refuse("value", "each :value should be a pair of a key and a value, like [3 nil]")
    }
    const [object, value] = independent ? given as readonly [unknown, unknown] : [undefined, given]
    const pair = name === "key-value-store" && key === undefined
    if (pair && !isPair(value)) return refuse("value", "there is neither a :key nor a :value of a key and a value")
    const [ofKey, ofValue] = pair ? value as readonly [unknown, unknown] : [key, value]
    if (type === "invoke") {
      const operation = translation.asks(ofValue, keyName, ofKey)
      const issue = operation === undefined ? { message: "" } : isOperation(operation)
      if (issue !== undefined) refuse("value", `this is no value of :${f}. ${issue.message}`.trimEnd())
      return {
        process,
        _tag: "Invoked",
        operation: independent ? { ...operation, object: objectName(object) } : operation,
      }
    }
    if (READS.has(f) && ofValue === null && readNil === "unknown") return { process, _tag: "Unknown" }
    const result = translation.answers(ofValue, keyName)
    const issue = isResult(result)
    if (issue !== undefined) refuse("value", `a ${name} cannot answer :${f} with ${show(ofValue)}. ${issue.message}`)
    return { process, _tag: "Ok", result }
  }
}

import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import {
  appendLog,
  compareAndSetRegister,
  countingSemaphore,
  keyValueStore,
  queue,
} from "../../../model-check/oracle/index.ts"
import type { Entry } from "../../../src/history/entry-table.ts"
import type { NondeterministicObject, SequentialObject } from "../../../src/history/sequential-object.ts"
import { Transitions } from "../../../src/history/transitions.ts"
import { WitnessSearch } from "../../../src/history/witness.ts"
import { encode, register } from "../../../src/index.ts"
import { reaching } from "../../support/reaching.ts"

type Threads = ReadonlyArray<ReadonlyArray<Entry>>
interface Recorded {
  readonly operation: { readonly _tag: string; readonly [field: string]: unknown }
  readonly result: unknown
}

const written = [1, 2].map((value): Recorded => ({ operation: { _tag: "Write", value }, result: { _tag: "WriteOk" } }))
const reads = [0, 1, 2].map((value): Recorded => ({ operation: { _tag: "Read" }, result: { _tag: "ReadOk", value } }))
const compared = [[0, 1, true], [1, 2, true], [2, 1, true], [1, 0, false]] as const

/** A bag whose `Take` removes any element without returning it. */
const bag: NondeterministicObject<ReadonlyArray<number>, any, any> = {
  initial: [],
  isQuery: ({ _tag }) => _tag === "Read",
  step: (state, { _tag, value }, answer) =>
    _tag === "Put"
      ? [[...state, value].toSorted()]
      : _tag === "Take"
      ? state.map((_, index) => state.toSpliced(index, 1))
      : answer === undefined || encode(answer.result) === encode(state)
      ? [state]
      : [],
}

/** The operations and results to generate for each object. They are few, so that many entries are equal. */
const objects: ReadonlyArray<{
  readonly name: string
  readonly object: SequentialObject<any, any, any> | NondeterministicObject<any, any, any>
  readonly recorded: ReadonlyArray<Recorded>
}> = [
  { name: "register", object: register(0), recorded: [...written, ...reads] },
  {
    name: "compareAndSetRegister",
    object: compareAndSetRegister(0),
    recorded: [
      ...compared.map(([expected, value, written]) => ({
        operation: { _tag: "CompareAndSet", expected, value },
        result: { _tag: "CompareAndSetOk", written },
      })),
      ...written.slice(1),
      ...reads,
    ],
  },
  {
    name: "keyValueStore",
    object: keyValueStore(),
    recorded: [
      ...["a", "b"].flatMap((value) => [
        { operation: { _tag: "Append", key: "x", value }, result: { _tag: "AppendOk" } },
        { operation: { _tag: "Append", key: "x", value }, result: { _tag: "AppendOk" } },
        { operation: { _tag: "Put", key: "x", value }, result: { _tag: "PutOk" } },
      ]),
      { operation: { _tag: "Delete", key: "x" }, result: { _tag: "DeleteOk" } },
      ...[null, "a", "ab", "ba", "abb"].map((value) => ({
        operation: { _tag: "Get", key: "x" },
        result: { _tag: "GetOk", value },
      })),
    ],
  },
  {
    name: "appendLog",
    object: appendLog(),
    recorded: [
      ...[0, 1, 2].map((offset) => ({ operation: { _tag: "Append", value: 1 }, result: { _tag: "AppendOk", offset } })),
      ...[0, 1].map((offset) => ({ operation: { _tag: "Append", value: 2 }, result: { _tag: "AppendOk", offset } })),
      ...[[], [1], [1, 2], [2, 1]].map((values) => ({
        operation: { _tag: "Read", from: 0 },
        result: { _tag: "ReadOk", values },
      })),
    ],
  },
  {
    name: "queue",
    object: queue(),
    recorded: [
      ...[1, 2].map((value) => ({ operation: { _tag: "Enqueue", value }, result: { _tag: "EnqueueOk" } })),
      ...[1, 2].map((value) => ({ operation: { _tag: "Dequeue" }, result: { _tag: "DequeueOk", value } })),
      { operation: { _tag: "Dequeue" }, result: { _tag: "Empty" } },
    ],
  },
  {
    name: "bag",
    object: bag,
    recorded: [
      ...[1, 2].map((value) => ({ operation: { _tag: "Put", value }, result: "ok" })),
      { operation: { _tag: "Take" }, result: "ok" },
      ...[[1], [2]].map((result) => ({ operation: { _tag: "Read" }, result })),
    ],
  },
  {
    name: "countingSemaphore",
    object: countingSemaphore(2),
    recorded: [
      { operation: { _tag: "Acquire", permits: 1 }, result: { _tag: "AcquireOk" } },
      { operation: { _tag: "Acquire", permits: 2 }, result: { _tag: "AcquireOk" } },
      { operation: { _tag: "Release", permits: 1 }, result: { _tag: "ReleaseOk" } },
      { operation: { _tag: "TryAcquire", permits: 1 }, result: { _tag: "TryAcquireOk", acquired: false } },
    ],
  },
]

/** Random threads of sequential operations. Unless `isTimed`, all times are equal. */
const threadsOf = (recorded: ReadonlyArray<Recorded>, isTimed: boolean): fc.Arbitrary<Threads> =>
  fc.array(
    fc.array(
      fc.record({
        pause: fc.nat(3),
        // Some operations return long after others that were invoked later.
        lasts: fc.constantFrom(0, 1, 2, 4, 12),
        recorded: fc.constantFrom(...recorded),
        isAnswered: fc.nat(3).map((chance) => chance > 0),
      }),
      { maxLength: 3 },
    ),
    { maxLength: 4 },
  ).map((threads) =>
    threads.map((thread) => {
      let now = 0
      return thread.map(({ isAnswered, lasts, pause, recorded: { operation, result } }): Entry => {
        const invoked = now += isTimed ? pause : 0
        now += isTimed && isAnswered ? lasts : 0
        return { operation, answer: isAnswered ? { result } : undefined, invoked, returned: now }
      })
    })
  )

/** A linearizable history of three processes, in which at most one result is then corrupted. */
const longHistory = (
  object: SequentialObject<any, any, any>,
  recorded: ReadonlyArray<Recorded>,
): fc.Arbitrary<Threads> =>
  fc.record({
    steps: fc.array(fc.record({ process: fc.nat(2), recorded: fc.constantFrom(...recorded) }), {
      minLength: 120,
      maxLength: 300,
    }),
    lie: fc.option(fc.record({ at: fc.nat(99), recorded: fc.constantFrom(...recorded) }), { nil: undefined }),
  }).map(({ lie, steps }) => {
    const threads: ReadonlyArray<Array<Entry>> = [[], [], []]
    const open = new Map<
      number,
      { readonly operation: unknown; readonly invoked: number; answer?: { result: unknown } }
    >()
    let [state, answered] = [object.initial, 0]
    for (const [at, { process, recorded: { operation } }] of steps.entries()) {
      const own = open.get(process)
      if (own === undefined) open.set(process, { operation, invoked: at })
      else if (own.answer === undefined) {
        const [next, result] = object.apply(state, own.operation)
        state = next
        own.answer = { result: answered++ === lie?.at ? lie.recorded.result : result }
      } else {
        open.delete(process)
        threads[process]?.push({ operation: own.operation, answer: own.answer, invoked: own.invoked, returned: at })
      }
    }
    return threads
  })

/** The reference implementation: tries every permitted order. */
const hasWitness = (object: typeof objects[number]["object"], threads: Threads): boolean => {
  const after = (state: unknown, { answer, operation }: Entry): ReadonlyArray<unknown> => {
    if ("step" in object) return object.step(state, operation, answer)
    const [next, result] = object.apply(state, operation)
    return answer === undefined || encode(result) === encode(answer.result) ? [next] : []
  }
  const tried = new Set<string>()
  const search = (left: Threads, state: unknown): boolean => {
    const due = left.flat().filter(({ answer }) => answer !== undefined)
    const key = `${left.map(({ length }) => length).join()} ${encode(state)}`
    if (due.length === 0) return true
    if (tried.has(key)) return false
    tried.add(key)
    return left.some((thread, index) =>
      thread.some((next, at) =>
        thread.slice(0, at).every(({ answer }) => answer === undefined) &&
        due.every(({ returned }) => returned >= next.invoked) &&
        after(state, next).some((state) => search(left.with(index, thread.slice(at + 1)), state))
      )
    )
  }
  return search(threads, object.initial)
}

it.each(objects.slice(0, 3))(
  "agrees with brute force on long histories of $name",
  async ({ object, recorded }) => {
    if ("step" in object) throw new Error("this one answers as it likes")
    const seen = { found: 0, none: 0, memory: 0 }
    await fc.assert(
      fc.property(longHistory(object, recorded), (threads) => {
        const search = new WitnessSearch(new Transitions(object), threads)
        search.run()
        seen[search.ending ?? "memory"]++
        expect(search.ending).toBe(hasWitness(object, threads) ? "found" : "none")
      }),
      reaching(200, { found: 5, none: 5 }, () => seen),
    )
  },
)

describe.each(objects)("a witness of $name", ({ object, recorded }) => {
  it.each([["and the times of", true], ["of", false]])(
    "is found if and only if the program order %s the operations can be satisfied",
    async (_, isTimed) => {
      let [yes, no] = [0, 0]
      await fc.assert(
        fc.property(threadsOf(recorded, isTimed), (threads) => {
          const expected = hasWitness(object, threads)
          if (expected) yes++
          else no++
          const search = new WitnessSearch(new Transitions(object), threads)
          search.run()
          expect(search.ending).toBe(expected ? "found" : "none")
          // The order must be a valid sequential history, and a witness must include every completed operation.
          const order = search.order.map((entry) => search.entries[entry])
          expect(hasWitness(object, [order])).toBe(true)
          const left = search.entries.filter((entry) => !order.includes(entry))
          expect(expected && left.some(({ answer }) => answer !== undefined)).toBe(false)
        }),
        reaching(600, { yes: 5, no: 5 }, () => ({ yes, no })),
      )
    },
  )
})

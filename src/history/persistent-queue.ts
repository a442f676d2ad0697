/**
 * An immutable FIFO queue whose operations take constant time, however often they are repeated on one version. It is the
 * real-time queue of Okasaki, *Simple and efficient purely functional queues and deques* (1995).
 *
 * @module
 */

/** A list whose tail may not have been computed yet. */
type Stream<A> = { readonly head: A; tail: Stream<A> | (() => Stream<A>) } | undefined

/** A queue of `front`, followed by `rear` in reverse. */
export interface PersistentQueue<A> {
  readonly front: Stream<A>
  readonly rear: Stream<A>
  /** The suffix of `front` that is still to be computed, one cell for each operation. It is as much shorter as `rear` is long. */
  readonly schedule: Stream<A>
}

/** The queue without elements. */
export const EMPTY_QUEUE: PersistentQueue<never> = { front: undefined, rear: undefined, schedule: undefined }

const tailOf = <A>(cell: NonNullable<Stream<A>>): Stream<A> =>
  typeof cell.tail === "function" ? cell.tail = cell.tail() : cell.tail

/** `front`, then `rear` in reverse, and then `rest`. `rear` is one element longer than `front`. */
const rotated = <A>(front: Stream<A>, rear: NonNullable<Stream<A>>, rest: Stream<A>): Stream<A> => {
  const longer = { head: rear.head, tail: rest }
  return front === undefined ? longer : { head: front.head, tail: () => rotated(tailOf(front), tailOf(rear)!, longer) }
}

const balanced = <A>(front: Stream<A>, rear: Stream<A>, schedule: Stream<A>): PersistentQueue<A> => {
  if (schedule !== undefined) return { front, rear, schedule: tailOf(schedule) }
  const all = rotated(front, rear!, undefined)
  return { front: all, rear: undefined, schedule: all }
}

/** The queue with a further element at its end. */
export const enqueued = <A>({ front, rear, schedule }: PersistentQueue<A>, element: A): PersistentQueue<A> =>
  balanced(front, { head: element, tail: rear }, schedule)

/** The first element of a queue that is not empty, and the rest. */
export const dequeued = <A>({ front, rear, schedule }: PersistentQueue<A>): readonly [A, PersistentQueue<A>] => [
  front!.head,
  balanced(tailOf(front!), rear, schedule),
]

/**
 * Plain breadth-first searches, specialised for the models of `hard-models.ts`: `node test/bench/specialised.ts NAME`
 * prints the number of states. States are ordinary objects, with a string key in a `Set`, and no traces are stored.
 *
 * @module
 */

/** The number of reachable states. */
const search = <S>(
  initial: ReadonlyArray<S>,
  next: (state: S) => ReadonlyArray<S>,
  key: (state: S) => string,
  holds: (before: S, after: S) => boolean,
): number => {
  const seen = new Set(initial.map(key))
  for (let level = initial; level.length > 0;) {
    const found: Array<S> = []
    for (const state of level) {
      for (const successor of next(state)) {
        if (!holds(state, successor)) throw new Error(`a property is violated in ${key(successor)}`)
        const { size } = seen
        if (seen.add(key(successor)).size > size) found.push(successor)
      }
    }
    level = found
  }
  return seen.size
}

const upTo = (length: number): ReadonlyArray<number> => Array.from({ length }, (_, index) => index)

/** Sets of actors are bits. A request is twice the actor, plus 1 for a writer. */
const readersWriters = (actors: number): number =>
  search<{ readers: number; writers: number; waiting: ReadonlyArray<number> }>(
    [{ readers: 0, writers: 0, waiting: [] }],
    (s) => {
      const next = []
      for (let request = 0; request < 2 * actors; request++) {
        if (!s.waiting.includes(request)) next.push({ ...s, waiting: [...s.waiting, request] })
      }
      const [head] = s.waiting
      if (head !== undefined && s.writers === 0) {
        const bit = 1 << (head >> 1)
        if (head % 2 === 0) next.push({ ...s, readers: s.readers | bit, waiting: s.waiting.slice(1) })
        else if (s.readers === 0) next.push({ ...s, writers: bit, waiting: s.waiting.slice(1) })
      }
      for (let bit = 1; bit < 1 << actors; bit *= 2) {
        if ((s.readers | s.writers) & bit) next.push({ ...s, readers: s.readers & ~bit, writers: s.writers & ~bit })
      }
      return next
    },
    (s) => String.fromCharCode(s.readers, s.writers, ...s.waiting),
    (_, { readers, writers }) => !(readers && writers) && (writers & writers - 1) === 0,
  )

const coffeeCan = (maxBeans: number): number =>
  search(
    upTo(maxBeans + 1).flatMap((black) =>
      upTo(maxBeans + 1 - black).filter((white) => black + white > 0).map((white) => ({ black, white }))
    ),
    ({ black, white }) => {
      const next = []
      if (black + white === 1) next.push({ black, white })
      if (white >= 2) next.push({ black: black + 1, white: white - 2 })
      if (black >= 2) next.push({ black: black - 1, white })
      if (black >= 1 && white >= 1) next.push({ black: black - 1, white })
      return next
    },
    ({ black, white }) => `${black},${white}`,
    (s, t) => s.white % 2 === t.white % 2 && (s.black + s.white === 1 || t.black + t.white < s.black + s.white),
  )

const gameOfLife = (size: number): number => {
  const cells = upTo(size * size)
  const distance = (p: number, q: number): number =>
    Math.max(Math.abs(p % size - q % size), Math.abs(Math.floor(p / size) - Math.floor(q / size)))
  const neighbours = cells.map((p) => cells.filter((q) => distance(p, q) === 1))
  return search(
    upTo(2 ** cells.length).map((bits) => cells.map((cell) => (bits >> cell & 1) === 1)),
    (grid) => [grid.map((isAlive, cell) => {
      const alive = neighbours[cell].filter((other) => grid[other]).length
      return alive === 3 || (isAlive && alive === 2)
    })],
    (grid) => grid.join(),
    () => true,
  )
}

const searches = {
  readersWriters: () => readersWriters(4),
  coffeeCan: () => coffeeCan(1_000),
  gameOfLife: () => gameOfLife(4),
}

/** The name of a specialised search. */
export type Specialised = keyof typeof searches

console.log(searches[process.argv[2] as Specialised]())

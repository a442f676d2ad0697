/**
 * Predicts whether more threads would shorten a search.
 *
 * A new thread must load the model and fill its own call cache, which is called *learning* here. It is slow during that
 * time, and the other threads wait for it at the end of each level. So it helps only if the remaining work takes much
 * longer than learning.
 *
 * By default the command uses one thread per core, up to 8, if each has a free GiB. Each new thread must memoise the
 * model's calls anew. So the command adds threads only if the rest of the search, which it extrapolates from the widths
 * of the levels, would take at least three times as long as that learning, or if it has resumed a checkpoint. It stays
 * on one thread with `--memory` or `--max-states`, and if the suite expects a violation or fewer than two million
 * states.
 *
 * @module
 */

/** The progress of a single-threaded search, taken soon after a level has started. */
export interface LevelSample {
  readonly level: number
  /** The number of states found before this level started. */
  readonly found: number
  /** The number of states expanded so far. */
  readonly expanded: number
  /** The time that the search has taken so far. */
  readonly seconds: number
}

/** The time for a thread to load the engine and the model, and for V8 to optimise them. */
const STARTUP_SECONDS = 1.5

/**
 * A second thread pays off if the remaining time is at least this multiple of the thread's start-up time. The reason is
 * that the thread saves about a third of the remaining time. Start-up includes filling the call cache.
 */
const BREAK_EVEN = 3

/** Early forecasts can be far too high, so they are capped at this multiple of the states found so far. */
const MAX_GROWTH = 4

/**
 * A thread is added despite the forecast once the elapsed time reaches this multiple of the thread's start-up time.
 * Even a useless thread then costs at most a tenth of the time. Start-up includes filling the call cache.
 */
const PATIENCE = 10

/** The number of samples over which rates are averaged. */
const WINDOW = 2

/**
 * Forecasts the total number of states. The level sizes of a breadth-first search usually form a bell curve, so this
 * fits a parabola to their logarithms. It extrapolates only to twice the current depth. With too few samples, it
 * returns the number of states found so far.
 */
export const projectedStates = (samples: ReadonlyArray<LevelSample>): number => {
  const { found, level } = samples.at(-1)!
  if (samples.length < 2 * WINDOW + 2) return found
  const [a, b, c] = [2 * WINDOW, WINDOW, 0].map((back) => {
    const [from, to] = [samples.at(-back - 2)!, samples.at(-back - 1)!]
    return { at: (from.level + to.level) / 2, log: Math.log((to.found - from.found) / (to.level - from.level)) }
  })
  const [earlier, recent] = [(b.log - a.log) / (b.at - a.at), (c.log - b.log) / (c.at - b.at)]
  // If growth is accelerating, assume that it continues only at its current rate.
  const curvature = Math.min(0, (recent - earlier) / (c.at - a.at))
  let total = found
  for (let at = level + 0.5; at < 2 * level; at++) {
    total += Math.exp(c.log + (at - c.at) * (recent + curvature * (at - b.at)))
  }
  return total
}

/**
 * Whether another thread is likely to save more time than it needs to load the model and fill its call cache.
 *
 * @param samples - at most one sample per level, in the order of the levels.
 * @param expected - the total number of states, if it is known.
 */
export const repaysLearning = (samples: ReadonlyArray<LevelSample>, expected?: number): boolean => {
  if (samples.length <= WINDOW) return false
  const [first, last] = [samples[0], samples.at(-1)!]
  const rates = samples.slice(WINDOW).map((to, at) =>
    (to.seconds - samples[at].seconds) / (to.expanded - samples[at].expanded)
  )
  // Use the fastest recent rate, because garbage collection and table resizing distort the slower ones.
  const perState = Math.min(...rates.slice(-1 - WINDOW))
  // Assume that a new thread needs as long to fill its call cache as this thread did. That time is the elapsed time,
  // minus the time that the expanded states would have needed at the current speed.
  const learning = STARTUP_SECONDS + Math.max(0, last.seconds - perState * (last.expanded - first.expanded))
  if (last.seconds >= PATIENCE * learning) return true
  const total = expected ?? Math.min(projectedStates(samples), MAX_GROWTH * last.found)
  return perState * (total - last.expanded) >= BREAK_EVEN * learning
}

/**
 * Runs mutants against the suites that use them.
 *
 * @module
 */
import { codeOf, hashOf, readCache, textOf, writeCache } from "./cache.ts"
import type { Change, CheckerResponse, Effort } from "./checker-protocol.ts"
import type { Checker } from "./checker.ts"
import { type Baseline, coverageKillOf, isVerdict, type Kill, killOf, type Observed, stronger } from "./kill.ts"
import type { Mutant } from "./mutant.ts"
import { CHECKING, type Project } from "./project.ts"
import { viableMutants } from "./viable.ts"

/** A suite or test fails without any mutation. */
export class FailsUnchanged extends Error {
  override readonly name = "FailsUnchanged"
}

/** The configurations of a file of suites. */
export interface SuiteFile {
  readonly file: string
  /** The configurations to check, in order. */
  readonly configurations: ReadonlyArray<Baseline>
  /** The names of the configurations that are too large, and are only fuzzed. */
  readonly leftOut: ReadonlyArray<string>
}

type Listed = Extract<CheckerResponse, { readonly _tag: "Listed" }>

/** A mutant's search may exceed the baseline's state count by this factor, to find deeper violations. */
const STATE_FACTOR = 10
/** The time limit per search. A mutant whose states grow without bound would otherwise become ever slower. */
const MAX_SECONDS = 20
/** Searches of up to this many states take negligible time. */
const SMALL_SEARCH = 10_000

/** The fuzzing budget for large configurations. It finds most bugs within seconds, but cannot prove their absence. */
const WALKS: Effort = { search: "walk", walks: 500, depth: 60 }

/** The files that determine kills: protocols, specifications, suites and tests. */
const DECIDING = /^(src\/(?!model\/|history\/|system\/|oracle\/)[^/]+\/|spec\/|model-check\/suites\/|test\/)/

/**
 * Orders small configurations first, and among them those that hold, since a violated property is the strongest kill.
 */
const rankOf = ({ distinct, expected }: Baseline): number =>
  distinct > SMALL_SEARCH
    ? 2 * SMALL_SEARCH + distinct
    : expected.verdict === "holds"
    ? distinct
    : SMALL_SEARCH + distinct

/** Tests mutants, caching baselines and results between runs. */
export class Trials {
  readonly #project: Project
  readonly #maxStates: number
  readonly #suites = new Map<string, Promise<SuiteFile>>()
  readonly #lists = new Map<string, Listed["configurations"]>()
  /** Per file: a test that uses it and fails without any mutation, if there is one. */
  readonly #tests = new Map<string, Promise<string | undefined>>()
  /** A hash of a check's inputs other than the suite: the checker, its runtime and dependencies, and this harness. */
  readonly #checkerHash: string
  /** A hash of a unit test's inputs other than its imports. */
  readonly #testRunnerHash = hashOf([
    process.version,
    ...["package-lock.json", "test/mutation/unit-tests.ts"].map(textOf),
  ])

  constructor(project: Project, maxStates: number) {
    this.#project = project
    this.#maxStates = maxStates
    const judging = ["trial", "kill", "checker"].map((name) => `test/mutation/${name}.ts`)
    const files = ["package-lock.json", ...project.closure(CHECKING), ...judging]
    this.#checkerHash = hashOf([process.version, String(maxStates), ...files.map(textOf)])
  }

  /** The baseline of a suite file. @throws FailsUnchanged */
  suite(file: string, checker: Checker): Promise<SuiteFile> {
    const known = this.#suites.get(file) ?? this.#measured(file, checker)
    this.#suites.set(file, known)
    return known
  }

  /**
   * A hash of the inputs that determine a file's mutants and their kills. It excludes the languages and the checker,
   * which have their own tests, and whose changes would invalidate every result.
   */
  inputs(file: string): string {
    const using = [...this.#project.suitesUsing(file), ...this.#project.testsUsing(file)]
    const all = new Set(using.flatMap((one) => [...this.#project.closure(one)]))
    const deciding = [...all].filter((one) => DECIDING.test(one)).toSorted()
    const mutants = this.#project.mutants(file).map(({ name }) => name)
    return hashOf([String(this.#maxStates), ...mutants, ...deciding.flatMap((one) => [one, codeOf(one)])])
  }

  /** The configurations that were left out of the suites that use a file. */
  async leftOut(file: string): Promise<ReadonlyArray<string>> {
    const suites = this.#project.suitesUsing(file).map((suite) => this.#suites.get(suite))
    return (await Promise.all(suites)).flatMap((suite) => suite?.leftOut ?? [])
  }

  /**
   * Finds the strongest kill of a mutant, stopping at the first verdict.
   *
   * @param before - the previous kill. If it still applies, nothing else is tried.
   */
  async kill(mutant: Mutant, checker: Checker, before?: Kill): Promise<Kill | undefined> {
    let kill = before && await this.#killedAgain(mutant, checker, before)
    if (kill !== undefined) return kill
    for (const file of this.#project.suitesUsing(mutant.file)) {
      const suite = await this.suite(file, checker)
      kill = stronger(kill, await this.#killedBy(mutant, suite, checker))
      if (kill !== undefined && isVerdict(kill.how)) return kill
    }
    for (const file of kill?.how === "error" ? [] : this.#project.suitesUsing(mutant.file)) {
      const found = await this.#killedByWalks(mutant, await this.suite(file, checker), checker)
      if (found !== undefined) return found
    }
    // Skip the tests after an error: an exception explains itself, and a hanging mutant would hang them too.
    return kill?.how === "error"
      ? kill
      : stronger(kill, await this.#killedByTest(mutant, checker))
  }

  /**
   * Retries the previous kill. Only a verdict or an error is reused; otherwise all suites run, since one may now give a
   * verdict.
   */
  async #killedAgain(change: Mutant, checker: Checker, { by }: Kill): Promise<Kill | undefined> {
    for (const file of this.#project.suitesUsing(change.file)) {
      const listed = (await this.#listed(file, checker)).find(({ name }) => name === by)
      if (listed === undefined) continue
      const { expected } = listed
      const distinct = expected.verdict === "holds" ? expected.distinct ?? Infinity : 0
      const baseline = { ...listed, distinct, reached: [], differing: [] }
      const effort = distinct > this.#maxStates ? WALKS : this.#limitOf(baseline)
      const { observed } = await this.#observe(file, by, effort, checker, [change])
      const kill = killOf(baseline, observed)
      return kill !== undefined && (kill.how === "error" || isVerdict(kill.how)) ? kill : undefined
    }
    return undefined
  }

  async #killedByTest(change: Mutant, checker: Checker): Promise<Kill | undefined> {
    const tests = this.#project.testsUsing(change.file)
    const passing = this.#tests.get(change.file) ?? this.#failing(tests, checker)
    this.#tests.set(change.file, passing)
    const wrong = await passing
    if (wrong !== undefined) throw new FailsUnchanged(`a test fails, though nothing is changed: ${wrong}`)
    const by = await this.#failing(tests, checker, change)
    return by === undefined ? undefined : { how: "test", by, detail: "it fails" }
  }

  async #failing(tests: ReadonlyArray<string>, checker: Checker, change?: Mutant): Promise<string | undefined> {
    const key = hashOf([this.#testRunnerHash, ...tests.map((test) => this.#key(test, change))])
    const known = readCache<string | null>(key)
    if (known !== undefined) return known.value ?? undefined
    const response = await checker.request({
      _tag: "Test",
      tests,
      change: change && { file: change.file, text: change.text },
    })
    const failing = response._tag === "Tested" ? response.failing : "the tests do not end"
    // Do not cache a baseline failure: its fix may be in a file that the key does not cover.
    if (failing === undefined || change !== undefined) writeCache(key, failing ?? null)
    return failing
  }

  async #killedBy(change: Mutant, { configurations, file }: SuiteFile, checker: Checker): Promise<Kill | undefined> {
    const key = hashOf([this.#checkerHash, this.#key(file, change)])
    const known = readCache<Kill | null>(key)
    if (known !== undefined) return known.value ?? undefined
    let kill: Kill | undefined
    const seen = new Map<string, Observed>()
    for (
      const baseline of configurations.filter(({ differing }) => differing.includes(`${change.file} ${change.name}`))
    ) {
      const { observed } = await this.#observe(file, baseline.name, this.#limitOf(baseline), checker, [change])
      seen.set(baseline.name, observed)
      kill = stronger(kill, killOf(baseline, observed))
      // A mutant that hangs here will hang elsewhere, at ten seconds each time.
      if (observed._tag === "Silent" || (kill !== undefined && isVerdict(kill.how))) break
    }
    if (kill === undefined || !isVerdict(kill.how)) kill = stronger(kill, coverageKillOf(configurations, seen))
    writeCache(key, kill ?? null)
    return kill
  }

  async #killedByWalks(change: Mutant, { file, leftOut }: SuiteFile, checker: Checker): Promise<Kill | undefined> {
    const listed = await this.#listed(file, checker)
    for (const baseline of listed.filter(({ name }) => leftOut.includes(name))) {
      const { observed } = await this.#observe(file, baseline.name, WALKS, checker, [change])
      const kill = killOf({ ...baseline, distinct: 0, reached: [], differing: [] }, observed)
      if (kill !== undefined && isVerdict(kill.how)) return kill
    }
    return undefined
  }

  #limitOf({ distinct }: Baseline): Effort {
    return {
      maxStates: Math.min(Math.max(SMALL_SEARCH, STATE_FACTOR * distinct), this.#maxStates),
      maxSeconds: MAX_SECONDS,
    }
  }

  /** The configurations of a file of suites. */
  async #listed(file: string, checker: Checker): Promise<Listed["configurations"]> {
    const known = this.#lists.get(file)
    if (known !== undefined) return known
    const listed = await checker.request({ _tag: "List", suite: file })
    if (listed._tag !== "Listed") throw new FailsUnchanged(`${file} cannot be loaded`)
    this.#lists.set(file, listed.configurations)
    return listed.configurations
  }

  async #measured(file: string, checker: Checker): Promise<SuiteFile> {
    const key = hashOf([this.#checkerHash, this.#key(file)])
    const known = readCache<SuiteFile>(key)
    if (known !== undefined) return known.value
    const listed = await this.#listed(file, checker)
    const mutants = [...this.#project.closure(file)].filter((one) => this.#project.protocols.includes(one))
      .map((one) => ({ file: one, viable: viableMutants(this.#project, one) }))
    const instrumented = mutants.map((one) => ({ ...one, ...this.#project.instrumented(one.file, one.viable) }))
    const unknown = instrumented.flatMap((one) => Array.from(one.unknown, (name) => `${one.file} ${name}`))
    const configurations: Array<Baseline> = []
    const leftOut: Array<string> = []
    for (const { expected, name, unreachable } of listed) {
      const isLarge = expected.verdict === "holds" && (expected.distinct ?? Infinity) > this.#maxStates
      // Reload the modules for each configuration, so that their caches cannot hide a difference.
      const changes = instrumented.map((one) => ({ file: one.file, text: `${one.text}\n// ${name}` }))
      const observe = (changes: ReadonlyArray<Change>) =>
        this.#observe(file, name, { maxStates: this.#maxStates }, checker, changes)
      let { differing, observed } = isLarge ? { differing: [], observed: undefined } : await observe(changes)
      if (observed?._tag === "Silent") {
        // One mutant hangs and blocks the others, or there are too many. Instrument each file separately.
        observed = (await observe([])).observed
        const found: Array<string> = []
        for (const [at, { file, viable }] of mutants.entries()) {
          const alone = await observe([changes[at]])
          found.push(
            ...alone.observed._tag === "Silent" ? viable.map(({ name }) => `${file} ${name}`) : alone.differing,
          )
        }
        differing = found
      }
      if (observed === undefined || (observed._tag === "Reported" && observed.verdict === "incomplete")) {
        leftOut.push(name)
        continue
      }
      const kill = killOf({ name, expected, distinct: 0, reached: [], unreachable, differing }, observed)
      if (observed._tag !== "Reported" || kill !== undefined) {
        throw new FailsUnchanged(`${name} is not as expected, though nothing is changed: ${kill?.detail}`)
      }
      const { distinct, reached, tested } = observed
      const found = { distinct, reached, tested, differing: [...unknown, ...differing] }
      configurations.push({ name, expected, unreachable, ...found })
    }
    return writeCache(key, {
      file,
      configurations: configurations.toSorted((one, other) => rankOf(one) - rankOf(other)),
      leftOut,
    })
  }

  async #observe(
    suite: string,
    configuration: string,
    effort: Effort,
    checker: Checker,
    changes: ReadonlyArray<Change>,
  ): Promise<{ readonly observed: Observed; readonly differing: ReadonlyArray<string> }> {
    const response = await checker.request({
      _tag: "Check",
      changes: changes.map(({ file, text }) => ({ file, text })),
      suite,
      configuration,
      effort,
    })
    if (response._tag === "Checked") return response
    return {
      observed: response._tag === "Silent" ? response : { _tag: "Failed", reason: response.reason },
      differing: [],
    }
  }

  /** A cache key for a file and its transitive dependencies. */
  #key(suite: string, change?: Change): string {
    const files = [...this.#project.closure(suite)].toSorted()
    const texts = files.flatMap((file) => [file, file === change?.file ? change.text : textOf(file)])
    return hashOf([suite, ...texts])
  }
}

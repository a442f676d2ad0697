/**
 * Trials: a mutant, and the suites that use it.
 *
 * @module
 */
import { codeOf, hashOf, keep, recall, textOf } from "./cache.ts"
import type { Checker } from "./checker.ts"
import { type Baseline, isVerdict, type Kill, killOf, type Observed, omissionOf, stronger } from "./kill.ts"
import type { Mutant } from "./mutant.ts"
import { CHECKING, type Project } from "./project.ts"
import type { Answer, Change, Effort } from "./question.ts"
import { viableMutants } from "./viable.ts"

/** A suite is not as expected, or a test fails, while nothing is changed. */
export class FailsUnchanged extends Error {
  override readonly name = "FailsUnchanged"
}

/** The configurations of a file of suites. */
export interface SuiteFile {
  readonly file: string
  /** Those that are checked, in this order. */
  readonly configurations: ReadonlyArray<Baseline>
  /** The names of those that have too many states, and are only put to walks. */
  readonly leftOut: ReadonlyArray<string>
}

type Listed = Extract<Answer, { readonly _tag: "Listed" }>

/** A search may go on beyond what the file as it is needs, for a violation that lies deeper. */
const DEEPER = 10
/** States that grow without end take more and more time. What comes of a mutant by then is enough. */
const SECONDS = 20
/** So many states take no time. */
const FEW = 10_000

/** A configuration with too many states is put to walks. They find most mistakes within seconds, and never that all is well. */
const WALKS: Effort = { search: "walk", walks: 500, depth: 60 }

/** Protocols, what must hold of them, suites and tests. */
const DECIDING = /^(src\/(?!model\/|history\/|system\/|oracle\/)[^/]+\/|spec\/|model-check\/suites\/|test\/)/

/** In which order: what is small comes first, and among that what holds, for a property that is violated says most. */
const rankOf = ({ distinct, expected }: Baseline): number =>
  distinct > FEW ? 2 * FEW + distinct : expected.verdict === "holds" ? distinct : FEW + distinct

/** Puts mutants to the test. What it needs to know is kept from one time to the next. */
export class Trials {
  readonly #project: Project
  readonly #maxStates: number
  readonly #suites = new Map<string, Promise<SuiteFile>>()
  readonly #lists = new Map<string, Listed["configurations"]>()
  /** Of a file: the test that uses it and fails while nothing is changed, if there is one. */
  readonly #tests = new Map<string, Promise<string | undefined>>()
  /** All that a check depends on besides the suite: the checker, what it runs on, and what is written here. */
  readonly #judging: string
  /** All that a unit test depends on besides what it uses. */
  readonly #testing = hashOf([process.version, ...["package-lock.json", "test/mutation/unit-tests.ts"].map(textOf)])

  constructor(project: Project, maxStates: number) {
    this.#project = project
    this.#maxStates = maxStates
    const judging = ["trial", "kill", "checker"].map((name) => `test/mutation/${name}.ts`)
    const files = ["package-lock.json", ...project.closure(CHECKING), ...judging]
    this.#judging = hashOf([process.version, String(maxStates), ...files.map(textOf)])
  }

  /** A file of suites, checked as it is. @throws FailsUnchanged */
  suite(file: string, checker: Checker): Promise<SuiteFile> {
    const known = this.#suites.get(file) ?? this.#measured(file, checker)
    this.#suites.set(file, known)
    return known
  }

  /**
   * A hash of all that decides which mutants a file has and how they are noticed. The languages and the checker are not part of it: they have tests of
   * their own, and would let nothing stay that was found out before.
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
   * How a mutant is noticed. Where several configurations notice it, it is the strongest of the first until a verdict.
   *
   * @param before - how it was noticed the last time. If it still is, nothing else is tried.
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
    // What throws says itself what is wrong, and what does not return would not return to a test either.
    return kill?.how === "error"
      ? kill
      : stronger(kill, await this.#killedByTest(mutant, checker))
  }

  /** What no verdict has killed is put to everything: there may be one by now. */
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
    const key = hashOf([this.#testing, ...tests.map((test) => this.#key(test, change))])
    const known = recall<string | null>(key)
    if (known !== undefined) return known.value ?? undefined
    const said = await checker.ask({ _tag: "Test", tests, change: change && { file: change.file, text: change.text } })
    const failing = said._tag === "Tested" ? said.failing : "the tests do not end"
    // What fails with nothing changed will be mended, and with it perhaps what is no part of the key.
    if (failing === undefined || change !== undefined) keep(key, failing ?? null)
    return failing
  }

  async #killedBy(change: Mutant, { configurations, file }: SuiteFile, checker: Checker): Promise<Kill | undefined> {
    const key = hashOf([this.#judging, this.#key(file, change)])
    const known = recall<Kill | null>(key)
    if (known !== undefined) return known.value ?? undefined
    let kill: Kill | undefined
    const seen = new Map<string, Observed>()
    for (
      const baseline of configurations.filter(({ differing }) => differing.includes(`${change.file} ${change.name}`))
    ) {
      const { observed } = await this.#observe(file, baseline.name, this.#limitOf(baseline), checker, [change])
      seen.set(baseline.name, observed)
      kill = stronger(kill, killOf(baseline, observed))
      // What does not return here does not return elsewhere, and each time costs ten seconds.
      if (observed._tag === "Silent" || (kill !== undefined && isVerdict(kill.how))) break
    }
    if (kill === undefined || !isVerdict(kill.how)) kill = stronger(kill, omissionOf(configurations, seen))
    keep(key, kill ?? null)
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
    return { maxStates: Math.min(Math.max(FEW, DEEPER * distinct), this.#maxStates), maxSeconds: SECONDS }
  }

  /** The configurations of a file of suites. */
  async #listed(file: string, checker: Checker): Promise<Listed["configurations"]> {
    const known = this.#lists.get(file)
    if (known !== undefined) return known
    const listed = await checker.ask({ _tag: "List", suite: file })
    if (listed._tag !== "Listed") throw new FailsUnchanged(`${file} cannot be loaded`)
    this.#lists.set(file, listed.configurations)
    return listed.configurations
  }

  async #measured(file: string, checker: Checker): Promise<SuiteFile> {
    const key = hashOf([this.#judging, this.#key(file)])
    const known = recall<SuiteFile>(key)
    if (known !== undefined) return known.value
    const listed = await this.#listed(file, checker)
    const mutants = [...this.#project.closure(file)].filter((one) => this.#project.protocols.includes(one))
      .map((one) => ({ file: one, viable: viableMutants(this.#project, one) }))
    const besides = mutants.map((one) => ({ ...one, ...this.#project.besides(one.file, one.viable) }))
    const unknown = besides.flatMap((one) => Array.from(one.unknown, (name) => `${one.file} ${name}`))
    const configurations: Array<Baseline> = []
    const leftOut: Array<string> = []
    for (const { expected, name, unreachable } of listed) {
      const isLarge = expected.verdict === "holds" && (expected.distinct ?? Infinity) > this.#maxStates
      // What is kept of one configuration in the modules must not hide from the next what differs.
      const changes = besides.map((one) => ({ file: one.file, text: `${one.text}\n// ${name}` }))
      const observe = (changes: ReadonlyArray<Change>) =>
        this.#observe(file, name, { maxStates: this.#maxStates }, checker, changes)
      let { differing, observed } = isLarge ? { differing: [], observed: undefined } : await observe(changes)
      if (observed?._tag === "Silent") {
        // A mutant does not return and holds up all others, or there are too many: those of each file are tried by themselves.
        observed = (await observe([])).observed
        const found: Array<string> = []
        for (const [at, { file, viable }] of mutants.entries()) {
          const alone = await observe([changes[at] as Change])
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
    return keep(key, {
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
    const said = await checker.ask({
      _tag: "Check",
      changes: changes.map(({ file, text }) => ({ file, text })),
      suite,
      configuration,
      effort,
    })
    if (said._tag === "Checked") return said
    return { observed: said._tag === "Silent" ? said : { _tag: "Failed", reason: said.reason }, differing: [] }
  }

  /** Of a file with all that it uses. */
  #key(suite: string, change?: Change): string {
    const files = [...this.#project.closure(suite)].toSorted()
    const texts = files.flatMap((file) => [file, file === change?.file ? change.text : textOf(file)])
    return hashOf([suite, ...texts])
  }
}

/**
 * The facts of a deployment, which have no default that is right for every program.
 *
 * If a test leaves one open, the kit searches under its lenient value, and then under its strict one. A program that
 * passes both needs no declaration. One that fails only the second gets no verdict until its test says which applies.
 *
 * @module
 */
import { counted } from "../../report/text/count.ts"
import { SimulationError } from "../../simulation/index.ts"
import { parseToken } from "./kit-token.ts"
import { warningLines } from "./kit.ts"
import type { KitSettings } from "./options.ts"
import { isSuccess, type KitResult, type OpenFact } from "./result.ts"
import { forPrinting } from "./wrapping.ts"

type Name = OpenFact["name"]
type Value = OpenFact["value"]

interface Fact {
  readonly question: string
  /** The values for the answers yes and no. */
  readonly strict: Value
  readonly lenient: Value
  /** Where a test declares it. By default that is the subject. */
  readonly place?: "remote" | "options"
  /** Whether its strict search gets the whole budget, instead of `STRICT_EFFORT`. */
  readonly hasFullBudget?: boolean
}

const FACTS: Record<Name, Fact> = {
  // Its search is short anyway, because only a few workloads share a client.
  sharedClient: {
    question: "Do concurrent callers share one client?",
    strict: true,
    lenient: false,
    hasFullBudget: true,
  },
  // Its search is short too, because it has no faults.
  inProcess: { question: "Does the lock live within one process?", strict: true, lenient: false, hasFullBudget: true },
  detectsLoss: { question: "Does a holder rely on isHeld?", strict: true, lenient: false },
  dynamicWeights: { question: "Do the weights change through setWeight?", strict: true, lenient: false },
  // To lose an event, two relays often need both a race and a fault, which a shorter search misses.
  relays: { question: "Can two relays overlap, as during a deployment?", strict: 2, lenient: 1, hasFullBudget: true },
  recovers: { question: "Must it recover from a crash?", strict: true, lenient: false },
  atomicWrites: {
    question: "Can a node crash between two consecutive disk writes?",
    strict: false,
    lenient: true,
    place: "options",
  },
  ordered: {
    question: "Can a call of the store overtake an earlier one of its process, as in a pool?",
    strict: false,
    lenient: true,
    place: "remote",
  },
}

/** The budget of a strict search, as a share of the first one's. */
const STRICT_EFFORT = 0.25

/** The arguments of a kit. */
interface Test<Subject, Settings> {
  readonly subject: Subject
  readonly settings: Settings
}

const isDeclared = ({ settings, subject }: Test<any, any>, name: Name): boolean =>
  ({ subject, remote: subject.remote, options: settings })[FACTS[name].place ?? "subject"]?.[name] !== undefined

/** The methods stay bound to the original, since they may use its private fields. */
const withField = <Subject extends object>(subject: Subject, field: string, value: unknown): Subject =>
  new Proxy({} as Subject, {
    get(_, key) {
      const member: unknown = key === field ? value : Reflect.get(subject, key)
      return typeof member === "function" ? member.bind(subject) : member
    },
  })

const declaring = <Given extends Test<any, any>>(test: Given, name: Name, value: Value): Given => {
  const { settings, subject } = test
  const { place } = FACTS[name]
  if (place === "options") return { ...test, settings: { ...settings, [name]: value } }
  if (place === "remote") return { ...test, subject: withField(subject, place, { ...subject.remote, [name]: value }) }
  return { ...test, subject: withField(subject, name, value) }
}

/**
 * Runs a kit. Its replay token may assume the strict values of facts that are still open. If that workload no longer
 * fails, the whole search follows without them.
 */
export const withFactsOfToken = async <Subject extends object, Settings extends KitSettings, Result extends KitResult>(
  check: (subject: Subject, settings: Settings) => Promise<Result>,
  subject: Subject,
  settings: Settings,
): Promise<Result> => {
  const given = { subject, settings }
  const strictFacts = parseToken(settings.replay ?? "").facts
    .filter((name): name is Name => Object.hasOwn(FACTS, name) && !isDeclared(given, name as Name))
  if (strictFacts.length === 0) return check(subject, settings)
  const strict = strictFacts.reduce((test, name) => declaring(test, name, FACTS[name].strict), given)
  const replayed = await check(strict.subject, { ...strict.settings, strictFacts })
  if (replayed.replay !== undefined) return replayed
  const { warnings = [] } = replayed
  const result = await check(subject, { ...settings, replay: undefined })
  const report = [result.report, ...warningLines(warnings).map((line) => forPrinting(line))].join("\n")
  return { ...result, report, warnings: [...result.warnings ?? [], ...warnings] }
}

/** The text that declares a fact. */
const lineOf = (name: Name, value: Value): string =>
  FACTS[name].place === "remote" ? `remote: { ${name}: ${value} }` : `${name}: ${value}`

const hasFailed = ({ result }: OpenFact): boolean => result.verdict === "violated" || result.isSuspect === true

const questionOf = ({ name, result }: OpenFact): string => {
  const { lenient, place, question, strict } = FACTS[name]
  return [
    `  ${question}`,
    `  If not, add ${lineOf(name, lenient)} to the ${place === "options" ? "options" : "subject"}.`,
    `  If so, add ${lineOf(name, strict)}, which gives:`,
    result.report,
  ].join("\n")
}

const coverageOf = ({ name, result, value }: OpenFact): string =>
  `  ${name} is open: no violation with ${lineOf(name, value)} in ${counted(result.executions, "execution")}` +
  (result.verdict === "holds" || FACTS[name].hasFullBudget ? "" : "; declare it for a longer search")

/** A member that the first search never called may mean something else, and so make the subject invalid. */
const asResult = (error: unknown): KitResult => {
  if (!(error instanceof SimulationError)) throw error
  return { verdict: "incomplete", isSuspect: true, executions: 0, report: error.message }
}

/**
 * A strict search tries other schedules than the first, so it may find a bug that the fact has no part in. Returns the
 * violation that its workload has under the lenient value too, if any.
 */
const crossChecked = async <Subject, Settings extends KitSettings>(
  { replay, verdict }: KitResult,
  { settings, subject }: Test<Subject, Settings>,
  check: (subject: Subject, settings: Settings) => Promise<KitResult>,
): Promise<KitResult | undefined> => {
  if (verdict !== "violated" || replay === undefined) return undefined
  const run = (token: string): Promise<KitResult> =>
    check(subject, { ...settings, replay: token, isCrossCheck: true }).catch(asResult)
  const found = await run(replay)
  if (found.verdict !== "violated") return undefined
  // The report warns of a stale token, which the user has not given. That of the new token does not.
  const repeated = await run(found.replay!)
  return repeated.verdict === "violated" ? repeated : found
}

/**
 * Adds to a pass a strict search for each open fact. Only a failure counts, so its limits never cost a verdict.
 *
 * @param relevant - whether each fact can make a difference to this subject.
 * @param check - runs the kit again. It may find that a further fact matters only under the strict value.
 */
export const withOpenFacts = async <Subject extends object, Settings extends KitSettings>(
  kit: string,
  lenient: KitResult,
  test: Test<Subject, Settings>,
  relevant: { readonly [Key in Name]?: boolean },
  check: (subject: Subject, settings: Settings) => Promise<KitResult>,
): Promise<KitResult> => {
  const open = (Object.keys(relevant) as Array<Name>).filter((name) => relevant[name] && !isDeclared(test, name))
  if (open.length === 0 || !isSuccess(lenient)) return lenient
  const { effort, strictFacts = [] } = test.settings
  const closed = open.reduce((given, name) => declaring(given, name, FACTS[name].lenient), test)
  const openFacts: Array<OpenFact> = []
  for (const name of open) {
    const value = FACTS[name].strict
    const { settings, subject } = declaring(closed, name, value)
    const share = strictFacts.length > 0 || FACTS[name].hasFullBudget ? 1 : STRICT_EFFORT
    const strictSettings = {
      ...settings,
      effort: effort * share,
      replay: undefined,
      strictFacts: [...strictFacts, name],
    }
    openFacts.push({ name, value, result: await check(subject, strictSettings).catch(asResult) })
  }
  const executions = openFacts.reduce((sum, { result }) => sum + result.executions, lenient.executions)
  const failed = openFacts.filter(hasFailed)
  for (const { result } of failed) {
    const violation = await crossChecked(result, closed, check)
    if (violation !== undefined) return { ...violation, executions }
  }
  if (failed.length === 0) {
    const report = [lenient.report, ...openFacts.map((fact) => forPrinting(coverageOf(fact)))].join("\n")
    return { ...lenient, executions, report, openFacts }
  }
  const headline = `${kit} is incomplete: the verdict depends on a fact that the test leaves open.`
  const report = forPrinting([headline, ...failed.map(questionOf)].join("\n"))
  return { ...lenient, verdict: "incomplete", isSuspect: true, executions, report, openFacts }
}

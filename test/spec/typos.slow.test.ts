import { globSync, readFileSync } from "node:fs"
import { fileURLToPath } from "node:url"
import ts from "typescript"
import { describe, expect, it } from "vitest"
import { problemsOf } from "../support/compiler.ts"
import { all, replay } from "../support/replay.ts"

/**
 * Misspells, in turn, each property access and string literal in the actions and properties of `spec` and the suites,
 * and expects a compiler error for each.
 */
const root = fileURLToPath(new URL("../..", import.meta.url))
const { compilerOptions } = JSON.parse(readFileSync(`${root}tsconfig.json`, "utf8")) as {
  readonly compilerOptions: object
}
const paths = ["spec/*/*.ts", "model-check/suites/*/*.ts"].flatMap((pattern) => globSync(pattern, { cwd: root }))
  .filter((path) => !path.endsWith(".page.ts"))
  .toSorted()

const CONSTRUCTORS = new Set(["action", "always", "deadlockFree", "reachable", "refines", "step"])

/** The last name of the callee: `always` in `always(…)` and in `system.always(…)`. */
const calleeOf = ({ expression }: ts.CallExpression): string => {
  if (ts.isPropertyAccessExpression(expression)) return expression.name.text
  return ts.isIdentifier(expression) ? expression.text : ""
}

const isFunction = (node: ts.Node): boolean => ts.isArrowFunction(node) || ts.isFunctionExpression(node)

/** The offsets at which to insert a typo: the ends of accessed property names and of string literals. */
const placesIn = (node: ts.Node): ReadonlyArray<number> => {
  const places: Array<number> = []
  const visit = (child: ts.Node): void => {
    if (ts.isPropertyAccessExpression(child)) places.push(child.name.getEnd())
    else if (ts.isStringLiteral(child) && !ts.isElementAccessExpression(child.parent)) places.push(child.getEnd() - 1)
    ts.forEachChild(child, visit)
  }
  visit(node)
  return places
}

/** A function passed to an action or a property, with its typo offsets. */
interface ModelFunction {
  readonly from: number
  readonly to: number
  readonly places: ReadonlyArray<number>
}

/** The outermost functions that are given to actions and properties. */
const functionsIn = (file: ts.SourceFile): ReadonlyArray<ModelFunction> => {
  const found: Array<ModelFunction> = []
  const collect = (node: ts.Node): void => {
    if (isFunction(node)) found.push({ from: node.getStart(), to: node.getEnd(), places: placesIn(node) })
    else ts.forEachChild(node, collect)
  }
  const visit = (node: ts.Node): void => {
    if (ts.isCallExpression(node) && CONSTRUCTORS.has(calleeOf(node))) node.arguments.forEach(collect)
    else ts.forEachChild(node, visit)
  }
  visit(file)
  return found
}

interface Source {
  readonly path: string
  readonly text: string
  readonly functions: ReadonlyArray<ModelFunction>
}

const sources = paths.map((path): Source => {
  const text = readFileSync(root + path, "utf8")
  return { path, text, functions: functionsIn(ts.createSourceFile(path, text, ts.ScriptTarget.Latest, true)) }
})

const TYPO = "Typo"

/** Misspells the `round`-th place of each function. One typo per function, so that none masks another. */
const misspelt = ({ functions, text }: Source, round: number) => {
  const changed = functions.filter(({ places }) => round < places.length)
  const places = changed.map(({ places }) => places[round])
  const parts = [0, ...places].map((from, index) => text.slice(from, places[index]))
  return {
    text: parts.join(TYPO),
    typos: changed.map(({ from, to }, index) => ({
      from: from + index * TYPO.length,
      to: to + (index + 1) * TYPO.length,
      line: text.slice(text.lastIndexOf("\n", places[index]), text.indexOf("\n", places[index])).trim(),
    })),
  }
}

/** Each round compiles everything, so unless all tests are requested, the seed selects one. */
const rounds = Array.from(
  { length: Math.max(...sources.flatMap(({ functions }) => functions.map(({ places }) => places.length))) },
  (_, round) => round,
).filter((round, _, { length }) => all || round === replay.seed % length)

/** The typos that the compiler does not see. */
const unseen = (): ReadonlyArray<string> =>
  rounds.flatMap((round) => {
    const changed = new Map(sources.map((source) => [source.path, misspelt(source, round)]))
    const texts = new Map(Array.from(changed, ([path, { text }]) => [path, text]))
    const affected = [...changed].filter(([, { typos }]) => typos.length > 0).map(([path]) => path)
    return Array.from(problemsOf(root.slice(0, -1), texts, compilerOptions, affected)).flatMap(([path, problems]) =>
      (changed.get(path)?.typos ?? [])
        .filter(({ from, to }) => !problems.some(({ start }) => from <= start && start < to))
        .map(({ line }) => `${path}: place ${round + 1} in ${line}`)
    )
  })

describe("a typo in an action or a property", () => {
  it("is tried in over 500 places", () => {
    expect(sources.flatMap(({ functions }) => functions.flatMap(({ places }) => places)).length).toBeGreaterThan(500)
  })

  it("does not compile", () => {
    expect(unseen()).toEqual([])
  })
})

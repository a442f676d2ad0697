import { globSync, readFileSync } from "node:fs"
import ts from "typescript"
import { describe, expect, it } from "vitest"
import { problemsOf } from "../compiler.ts"
import { all, replay } from "../replay.ts"

/**
 * Typos: in every action and every property of `spec` and of the suites, each name that is read and each literal is
 * misspelt, one after the other, and the compiler must say so.
 */
const root = new URL("../..", import.meta.url).pathname
const { compilerOptions } = JSON.parse(readFileSync(`${root}tsconfig.json`, "utf8")) as {
  readonly compilerOptions: object
}
const paths = ["spec/*/*.ts", "model-check/suites/*/*.ts"].flatMap((pattern) => globSync(pattern, { cwd: root }))
  .toSorted()

const ASKED = new Set(["action", "always", "deadlockFree", "reachable", "refines", "step"])

/** The last name in what is called: `always` in `always(…)` and in `system.always(…)`. */
const calleeOf = ({ expression }: ts.CallExpression): string => {
  if (ts.isPropertyAccessExpression(expression)) return expression.name.text
  return ts.isIdentifier(expression) ? expression.text : ""
}

const isFunction = (node: ts.Node): boolean => ts.isArrowFunction(node) || ts.isFunctionExpression(node)

/** Where something can be misspelt in a function: at the end of a name that is read, and of a literal. */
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

/** A function that is given to an action or a property, and where something in it can be misspelt. */
interface Asked {
  readonly from: number
  readonly to: number
  readonly places: ReadonlyArray<number>
}

/** The outermost functions that are given to actions and properties. */
const functionsIn = (file: ts.SourceFile): ReadonlyArray<Asked> => {
  const found: Array<Asked> = []
  const collect = (node: ts.Node): void => {
    if (isFunction(node)) found.push({ from: node.getStart(), to: node.getEnd(), places: placesIn(node) })
    else ts.forEachChild(node, collect)
  }
  const visit = (node: ts.Node): void => {
    if (ts.isCallExpression(node) && ASKED.has(calleeOf(node))) node.arguments.forEach(collect)
    else ts.forEachChild(node, visit)
  }
  visit(file)
  return found
}

interface Source {
  readonly path: string
  readonly text: string
  readonly functions: ReadonlyArray<Asked>
}

const sources = paths.map((path): Source => {
  const text = readFileSync(root + path, "utf8")
  return { path, text, functions: functionsIn(ts.createSourceFile(path, text, ts.ScriptTarget.Latest, true)) }
})

const TYPO = "Typo"

/** Misspells the `round`-th place of each function: what one typo hides of another, another round shows. */
const misspelt = ({ functions, text }: Source, round: number) => {
  const changed = functions.filter(({ places }) => round < places.length)
  const places = changed.map(({ places }) => places[round] as number)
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

/** Each compiles everything, so the seed chooses one of them, where not all are tried. */
const rounds = Array.from(
  { length: Math.max(...sources.flatMap(({ functions }) => functions.map(({ places }) => places.length))) },
  (_, round) => round,
).filter((round, _, { length }) => all || round === replay.seed % length)

/** The typos that the compiler does not see. */
const unseen = (): ReadonlyArray<string> =>
  rounds.flatMap((round) => {
    const changed = new Map(sources.map((source) => [source.path, misspelt(source, round)]))
    const texts = new Map(Array.from(changed, ([path, { text }]) => [path, text]))
    const asked = [...changed].filter(([, { typos }]) => typos.length > 0).map(([path]) => path)
    return Array.from(problemsOf(root.slice(0, -1), texts, compilerOptions, asked)).flatMap(([path, problems]) =>
      (changed.get(path)?.typos ?? [])
        .filter(({ from, to }) => !problems.some(({ start }) => from <= start && start < to))
        .map(({ line }) => `${path}: place ${round + 1} in ${line}`)
    )
  })

describe("a typo in an action or a property", () => {
  it("is looked for in many places", () => {
    expect(sources.flatMap(({ functions }) => functions.flatMap(({ places }) => places)).length).toBeGreaterThan(500)
  })

  it("does not compile", () => {
    expect(unseen()).toEqual([])
  })
})

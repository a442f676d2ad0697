/**
 * The sources as the compiler sees them: the protocols that are mutated, what each file uses, and which mutants compile.
 *
 * @module
 */
import { dirname, relative } from "node:path"
import ts from "typescript"
import type { Mutant } from "./mutant.ts"
import { mutantsOf } from "./mutants.ts"
import { ROOT } from "./root.ts"
import { instrument, type InstrumentedSource } from "./weak-mutation.ts"

/** Protocol files: every folder of `src` except the languages and the runtime. */
const PROTOCOL = /^src\/(?!model\/|history\/|system\/|runtime\/)[^/]+\//
/** Suite files are in subfolders; the top-level files only assemble them. */
const SUITE = /^model-check\/suites\/[^/]+\/[^/]+$/

/** The program that checks mutants. */
export const CHECKING = "test/mutation/checking-process.ts"
const TEST = /^test\/src\/.*\.test\.ts$/

/** The number of mutants compiled together. */
const BATCH = 250

/** The sources of the repository. */
export class Project {
  readonly #options: ts.CompilerOptions
  readonly #program: ts.Program
  readonly #types: ts.TypeChecker
  readonly #used = new Map<string, ReadonlySet<string>>()

  constructor() {
    const { config } = ts.readConfigFile(`${ROOT}tsconfig.json`, ts.sys.readFile) as { readonly config: object }
    const { fileNames, options } = ts.parseJsonConfigFileContent(
      { ...config, include: ["src", "spec", "model-check", CHECKING, "test/src"] },
      ts.sys,
      ROOT,
    )
    // A mutant may leave variables unused.
    this.#options = { ...options, noUnusedLocals: false, noUnusedParameters: false }
    this.#program = ts.createProgram(fileNames, this.#options)
    this.#types = this.#program.getTypeChecker()
  }

  /** The files of all protocols. */
  get protocols(): ReadonlyArray<string> {
    return this.#files(PROTOCOL)
  }

  /** The suite files that use a file, directly or transitively. */
  suitesUsing(file: string): ReadonlyArray<string> {
    return this.#files(SUITE).filter((suite) => this.closure(suite).has(file))
  }

  /** The files of unit tests that use a file. */
  testsUsing(file: string): ReadonlyArray<string> {
    return this.#files(TEST).filter((test) => this.closure(test).has(file))
  }

  /** A file and its transitive dependencies. */
  closure(file: string): ReadonlySet<string> {
    const reached = new Set([file])
    // Iterating over a Set also visits elements added during the loop.
    for (const one of reached) for (const used of this.#uses(one)) reached.add(used)
    return reached
  }

  /** The mutants of a file. */
  mutants(file: string): ReadonlyArray<Mutant> {
    const source = this.#program.getSourceFile(ROOT + file)
    return source === undefined ? [] : mutantsOf(source, this.#types, file)
  }

  /** Instruments a file for weak mutation. */
  instrumented(file: string, mutants: ReadonlyArray<Mutant>): InstrumentedSource {
    const source = this.#program.getSourceFile(ROOT + file)
    if (source === undefined) throw new Error(`there is no file ${file}`)
    return instrument(source, mutants)
  }

  /** The mutants that compile. Importing files are not type-checked; their errors appear at run time. */
  viable(mutants: ReadonlyArray<Mutant>): ReadonlyArray<Mutant> {
    const batches = Array.from(
      { length: Math.ceil(mutants.length / BATCH) },
      (_, index) => mutants.slice(index * BATCH, (index + 1) * BATCH),
    )
    return batches.flatMap((batch) => this.#viable(batch))
  }

  #files(which: RegExp): ReadonlyArray<string> {
    return this.#program.getSourceFiles()
      .map(({ fileName }) => relative(ROOT, fileName))
      .filter((file) => which.test(file))
      .toSorted()
  }

  /**
   * The files that declare a file's imports. Re-exports are resolved, since an index exports every protocol of its
   * folder.
   */
  #uses(file: string): ReadonlySet<string> {
    const known = this.#used.get(file)
    if (known !== undefined) return known
    const used = new Set<string>()
    const add = (name: ts.Node): void => {
      const symbol = this.#types.getSymbolAtLocation(name)
      if (symbol === undefined) return
      const declared = symbol.flags & ts.SymbolFlags.Alias ? this.#types.getAliasedSymbol(symbol) : symbol
      for (const declaration of declared.declarations ?? []) {
        const path = relative(ROOT, declaration.getSourceFile().fileName)
        if (!path.startsWith("..") && !path.startsWith("node_modules")) used.add(path)
      }
    }
    for (const statement of this.#program.getSourceFile(ROOT + file)?.statements ?? []) {
      // An index is reached only through `import * as all`, which depends on everything that it exports.
      if (ts.isExportDeclaration(statement) && !statement.isTypeOnly && statement.moduleSpecifier !== undefined) {
        add(statement.moduleSpecifier)
        continue
      }
      if (!ts.isImportDeclaration(statement) || statement.importClause?.phaseModifier === ts.SyntaxKind.TypeKeyword) {
        continue
      }
      const bindings = statement.importClause?.namedBindings
      const names = bindings === undefined || ts.isNamespaceImport(bindings)
        ? [statement.moduleSpecifier]
        : bindings.elements.filter(({ isTypeOnly }) => !isTypeOnly).map(({ name }) => name)
      names.forEach(add)
    }
    this.#used.set(file, used)
    return used
  }

  #viable(mutants: ReadonlyArray<Mutant>): ReadonlyArray<Mutant> {
    // Each mutant is a virtual sibling of its original, so that its imports resolve identically. Nothing imports it.
    const texts = new Map(mutants.map(({ file, text }, index) => [`${ROOT}${dirname(file)}/mutant-${index}.ts`, text]))
    const host = ts.createCompilerHost(this.#options)
    const { fileExists, getSourceFile, readFile } = host
    const program = ts.createProgram({
      rootNames: [...texts.keys()],
      options: this.#options,
      host: {
        ...host,
        fileExists: (path) => texts.has(path) || fileExists(path),
        readFile: (path) => texts.get(path) ?? readFile(path),
        getSourceFile: (path, target, ...rest) => {
          const text = texts.get(path)
          if (text !== undefined) return ts.createSourceFile(path, text, target)
          return this.#program.getSourceFile(path) ?? getSourceFile(path, target, ...rest)
        },
      },
    })
    const paths = [...texts.keys()]
    return mutants.filter((_, index) => {
      const source = program.getSourceFile(paths[index])
      return source !== undefined && program.getSyntacticDiagnostics(source).length === 0 &&
        program.getSemanticDiagnostics(source).length === 0
    })
  }
}

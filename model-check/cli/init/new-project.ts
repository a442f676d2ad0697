/**
 * `touchstone init`: creates a project with an example model that is checked from the command line and by a test.
 *
 * @module
 */
import { Console, Effect } from "effect"
import { exec, execFile } from "node:child_process"
import { existsSync, mkdirSync, readFileSync, rmSync } from "node:fs"
import { findPackageJSON } from "node:module"
import { dirname, join, resolve } from "node:path"
import { promisify } from "node:util"
import { write } from "../output-file.ts"
import { shellWord } from "../shell-word.ts"
import { UsageError } from "../usage-error.ts"

const manifest = findPackageJSON(import.meta.url) ?? "package.json"
const { devDependencies, engines, peerDependencies, version } = JSON.parse(readFileSync(manifest, "utf8")) as {
  readonly version: string
  readonly engines: { readonly node: string }
  readonly peerDependencies: { readonly [name: string]: string }
  readonly devDependencies: { readonly [name: string]: string }
}

/** The file name that `npm pack` gives this package. */
const TARBALL = `touchstone-${version}.tgz`

const asJson = (value: unknown): string => `${JSON.stringify(value, undefined, 2)}\n`

/** The files of a new project, by name. */
export const projectFiles: { readonly [name: string]: string } = {
  "package.json": asJson({
    private: true,
    type: "module",
    engines,
    scripts: { check: "touchstone check --strict --typecheck .", test: "vitest run" },
    dependencies: { effect: peerDependencies["effect"], touchstone: `file:${TARBALL}` },
    devDependencies: {
      typescript: devDependencies["@typescript/native"]?.replace("npm:typescript@", "^"),
      vitest: peerDependencies["vitest"],
    },
  }),
  "tsconfig.json": asJson({
    compilerOptions: {
      module: "nodenext",
      target: "esnext",
      types: [],
      noEmit: true,
      allowImportingTsExtensions: true,
      erasableSyntaxOnly: true,
      verbatimModuleSyntax: true,
      strict: true,
      noUncheckedIndexedAccess: true,
      exactOptionalPropertyTypes: true,
      skipLibCheck: true,
    },
  }),
  "lease.ts": `import { Schema } from "effect"
import { names, record, variables } from "touchstone"

const workers = names("w", 2)

const { action, always, model, reachable } = variables({
  /** The lease holder, according to the lock service. */
  lease: Schema.Literals([...workers, "nobody"]),
  /** Whether each worker is in its critical section. */
  working: record(workers, Schema.Boolean),
})

/** A worker acquires the lease before it starts, and releases it when it finishes. */
export const lease = model({
  name: "A lease",
  initial: { lease: "nobody", working: () => false },
  actions: {
    acquire: action({ w: workers }, (s, { w }) => s.lease === "nobody" && { lease: w, working: { [w]: true } }),
    finish: action({ w: workers }, (s, { w }) => s.working[w] && { lease: "nobody", working: { [w]: false } }),
    // Uncomment this action to let the lease expire while its holder is still working, and check again:
    // expire: action((s) => s.lease !== "nobody" && { lease: "nobody" }),
  },
  properties: {
    /** Mutual exclusion (an invariant): the two workers never work at the same time. */
    alone: always((s) => !workers.every((w) => s.working[w])),
    /** A sanity check: some reachable state has the second worker working. */
    turn: reachable((s) => s.working.w2),
  },
})
`,
  "lease.test.ts": `import { expect, test } from "vitest"
import "touchstone/vitest"
import { lease } from "./lease.ts"

test("the lease guarantees mutual exclusion", async () => {
  await expect(lease).toHold()
})
`,
}

/**
 * Packs the running package into a folder, which makes the project self-contained. In a source checkout, npm builds it
 * first.
 */
const packInto = (folder: string): Effect.Effect<void, UsageError> =>
  Effect.tryPromise({
    try: () => {
      const scripts = import.meta.url.endsWith(".ts") ? [] : ["--ignore-scripts"]
      const words = ["pack", "--silent", ...scripts, "--pack-destination", folder]
      const options = { cwd: dirname(manifest) }
      // On Windows npm is a batch file, which only a shell can start.
      return process.platform === "win32"
        ? promisify(exec)(`npm ${words.map((word) => shellWord(word)).join(" ")}`, options)
        : promisify(execFile)("npm", words, options)
    },
    catch: (error) =>
      new UsageError(
        `npm could not pack Touchstone for the new folder: ${
          error instanceof Error ? error.message.trim() : String(error)
        }`,
      ),
  })

/**
 * Writes a new project and prints the next steps.
 *
 * @param folder - the project folder, which is created if necessary.
 */
export const createProject = Effect.fnUntraced(function*(folder: string) {
  const names = [...Object.keys(projectFiles), TARBALL]
  const path = names.map((name) => join(folder, name)).find((path) => existsSync(path))
  if (path !== undefined) {
    return yield* new UsageError(
      `${path} already exists, so nothing was written; choose another folder, for example: touchstone init my-protocol`,
    )
  }
  // If the folder cannot be created, the first write reports the error.
  yield* Effect.ignore(Effect.try({ try: () => mkdirSync(folder, { recursive: true }), catch: (error) => error }))
  for (const [name, text] of Object.entries(projectFiles)) yield* write(join(folder, name), text)
  // Remove the files on failure, so that `init` can be retried.
  const clean = Effect.sync(() => {
    for (const name of Object.keys(projectFiles)) rmSync(join(folder, name), { force: true })
  })
  yield* Effect.tapError(packInto(resolve(folder)), () => clean)
  const steps = [
    ...(resolve(folder) === resolve() ? [] : [`cd ${shellWord(folder)}`]),
    "npm install",
    "npx touchstone check .",
    "npm test",
  ]
  yield* Console.log([
    `Created an example model, ${join(folder, "lease.ts")}, and its test. It requires Node ${engines.node}`,
    "(see node --version). To check the model:",
    ...steps.map((step) => `  ${step}`),
  ].join("\n"))
})

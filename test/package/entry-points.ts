/**
 * The entry points of the package: their import specifiers and source files.
 *
 * @module
 */
import { readFileSync } from "node:fs"

const { exports, name } = JSON.parse(readFileSync(new URL("../../package.json", import.meta.url), "utf8")) as {
  readonly name: string
  readonly exports: { readonly [path: string]: { readonly default: string } | string }
}

/** Maps each entry point to its source, such as `touchstone/commit` to `src/commit/index.ts`. */
export const entryPointSources: ReadonlyMap<string, string> = new Map(
  Object.entries(exports).flatMap(([path, target]) =>
    // The export of package.json is not an entry point.
    typeof target === "string"
      ? []
      : [[path.replace(".", name), target.default.replace("./dist/", "").replace(/\.js$/, ".ts")]]
  ),
)

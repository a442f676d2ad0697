#!/usr/bin/env node
/**
 * The executable. It uses nothing that an old Node does not have, to be able to say which one is needed.
 *
 * @module
 */
import { readFileSync } from "node:fs"
import * as module from "node:module"

/** This file runs from the sources and from `dist`: the package is the nearest one above. */
const packageJson = (folder: URL): string => {
  try {
    return readFileSync(new URL("package.json", folder), "utf8")
  } catch {
    return packageJson(new URL("../", folder))
  }
}

const { engines } = JSON.parse(packageJson(new URL("./", import.meta.url))) as {
  /** Ranges, one of which is to hold: `>=22.19.0 <23 || >=24.0.0`. */
  readonly engines: { readonly node: string }
}
const actual = process.versions.node
/** Less than 0 if this Node is older than a version. */
const compared = (version: string): number => {
  const [own, other] = [actual, version].map((text) => text.split(".").map(Number))
  const place = own?.findIndex((part, index) => part !== (other?.[index] ?? 0)) ?? -1
  return place < 0 ? 0 : (own?.[place] ?? 0) - (other?.[place] ?? 0)
}
const isInRange = engines.node.split("||").some((range) =>
  range.trim().split(" ").every((bound) =>
    bound.startsWith("<") ? compared(bound.slice(1)) < 0 : compared(bound.slice(2)) >= 0
  )
)

if (isInRange) {
  // What was compiled before is remembered.
  module.enableCompileCache()
  const { hooks } = await import("./cli/load/known-modules.ts")
  module.registerHooks(hooks)
  await import("./cli/launch.ts")
} else {
  process.exitCode = 2
  process.stderr.write(`touchstone needs Node ${engines.node}, and this is Node ${actual}\n`)
}

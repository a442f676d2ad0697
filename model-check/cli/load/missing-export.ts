/**
 * Hints for an import of a name that a module does not export.
 *
 * `always`, `action`, `send` and their like are typed by a model's variables or a process's messages, so they are
 * returned by `variables(…)` and `machine(…)` instead of being exported.
 *
 * @module
 */
import { Schema } from "effect"
import { variables } from "../../../src/model/language.ts"
import { machine } from "../../../src/system/process/machine.ts"

const FROM_NODE = /module '([^']*)' does not provide an export named '([^']*)'$/gm
const FROM_TYPESCRIPT = /'"touchstone"' has no exported member (?:named )?'([^']*)'.*$/gm

/** Says how to obtain a name that `variables` or `machine` returns. Calling them keeps the list of names current. */
const sourceOf = (name: string): string | undefined => {
  const members = { variables: variables({}), machine: machine({ messages: Schema.Never }) }
  const [source] = Object.entries(members).find(([, returned]) => Object.hasOwn(returned, name)) ?? []
  return source && `${name} is returned by ${source}(…): const { ${name} } = ${source}({ … })`
}

/** Appends a hint to each line in which Node or TypeScript reports a missing export. */
export const withExportHints = (message: string): string =>
  message
    // Types are stripped before imports are linked, so Node cannot know that a missing name was one.
    .replaceAll(FROM_NODE, (line, module: string, name: string) => {
      const source = module === "touchstone" ? sourceOf(name) : undefined
      return `${line}; ${source ?? "if it is a type, write `import type`"}`
    })
    .replaceAll(FROM_TYPESCRIPT, (line, name: string) => `${line} ${sourceOf(name) ?? ""}`.trimEnd())

/**
 * A mutant is a protocol's file with one small, plausible mistake.
 *
 * @module
 */
import type ts from "typescript"

/** The kinds of mutation. */
const KINDS = [
  "condition",
  "comparison",
  "number",
  "quorum",
  "command",
  "step",
  "update",
  "durability",
  "value",
] as const
/** One of {@link KINDS}. */
export type Kind = typeof KINDS[number]

/** A range of a text, and its replacement. */
export interface Edit {
  readonly kind: Kind
  readonly start: number
  readonly end: number
  readonly replacement: string
  /** A description of the change. Defaults to the old and the new text. */
  readonly change?: string
}

/** A mutation operator: lists the edits at one node, without visiting its children. */
export type Operator = (node: ts.Node, types: ts.TypeChecker) => ReadonlyArray<Edit>

/** One change of one file. */
export interface Mutant extends Edit {
  /** The path of the file from the root of the repository. */
  readonly file: string
  /** The line of the change, from 1. It is not part of the name, which must survive edits elsewhere. */
  readonly line: number
  /** A stable identifier within the file, made of the enclosing declarations and the change. */
  readonly name: string
  /** The text of the file with the change. */
  readonly text: string
}

/** An edit that replaces a node. */
export const replaced = (kind: Kind, node: ts.Node, replacement: string, change?: string): Edit => ({
  kind,
  start: node.getStart(),
  end: node.getEnd(),
  replacement,
  ...(change !== undefined && { change }),
})

/** Collapses a text to one line, eliding the middle if it is long. */
export const shortened = (text: string, maxLength = 70): string => {
  const line = text.replaceAll(/\/\*\*[^]*?\*\/|\/\/.*$/gm, "").replaceAll(/\s+/g, " ").trim()
  return line.length <= maxLength
    ? line
    : `${line.slice(0, maxLength >> 1).trimEnd()} … ${line.slice(-(maxLength >> 1)).trimStart()}`
}

/** An edit that removes a list member with its comma. */
export const withoutMember = (kind: Kind, members: ts.NodeArray<ts.Node>, member: ts.Node): Edit => {
  const index = members.indexOf(member)
  const [before, after] = [members[index - 1], members[index + 1]]
  return {
    kind,
    start: after === undefined && before !== undefined ? before.getEnd() : member.getStart(),
    end: after === undefined ? member.getEnd() : after.getStart(),
    replacement: "",
    change: `without ${shortened(member.getText())}`,
  }
}

/**
 * Formats tables of plain text.
 *
 * @module
 */
import widthOf from "fast-string-width"

/** Formats a table with two spaces between columns. Numeric columns are right-aligned. */
export const columns = (head: ReadonlyArray<string>, rows: ReadonlyArray<ReadonlyArray<string>>): string => {
  const isNumber = (column: number) =>
    rows.length > 0 && rows.every((row) => /^[\d.,]*(e\+\d+)?$/.test(row[column] ?? ""))
  const widths = head.map((_, column) => Math.max(...[head, ...rows].map((row) => widthOf(row[column] ?? ""))))
  const aligned = (cell: string, column: number): string => {
    const space = " ".repeat((widths[column] ?? 0) - widthOf(cell))
    return isNumber(column) ? space + cell : cell + space
  }
  return [head, ...rows].map((row) => row.map(aligned).join("  ").trimEnd()).join("\n")
}

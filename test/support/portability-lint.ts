/**
 * A lint rule for the quick tier, which must pass on macOS and Windows.
 *
 * @module
 */

/** The system's folders, and the loopback addresses that macOS lacks. */
const LINUX_ONLY = /^\/(bin|dev|etc|proc|sys|usr)\/|\b127\.0\.0\.(?![01]\b)\d/
const STARTS_PROGRAM = /^(exec|execFile|spawn)(Sync)?$/

const create = (context: { readonly report: (problem: { node: unknown; message: string }) => void }) => {
  const report = (node: unknown, name: string) =>
    context.report({ node, message: `${name} may not exist on macOS or Windows; move this to a *.slow.test.ts file.` })
  const text = (node: unknown, value: unknown) =>
    typeof value === "string" && LINUX_ONLY.test(value) && report(node, value)
  return {
    Literal: (node: any) => text(node, node.value),
    TemplateLiteral: (node: any) => text(node, node.quasis[0].value.raw),
    CallExpression: ({ arguments: [program], callee }: any) =>
      STARTS_PROGRAM.test(callee.name) && typeof program?.value === "string" && report(program, program.value),
  }
}

export default { meta: { name: "portability" }, rules: { "no-linux-only": { create } } }

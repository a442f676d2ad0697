import { program } from "../servers/debian.ts"

/** The command that runs a program of Debian's packages with its libraries. */
export const debianCommand = async (path: string): Promise<ReadonlyArray<string>> => {
  const { env, path: file } = await program(path)
  return ["env", ...Object.entries(env).map(([name, value]) => `${name}=${value}`), file]
}

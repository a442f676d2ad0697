/**
 * The functions of `node:fs` that change files, in all their forms. They were all saved before any simulation, as
 * graceful-fs and `promisify` save them.
 *
 * @module
 */
import { once } from "node:events"
import fs from "node:fs"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { promisify } from "node:util"

/** A folder with the file `data` and the empty folder `empty`. The file was opened with "r+" before the simulation. */
export interface Target {
  readonly folder: string
  readonly data: string
  readonly handle: fs.promises.FileHandle
}

type Arguments = Record<string, (target: Target) => Array<unknown>>
type Calls = Record<string, (target: Target) => unknown>

const OWNER = [process.getuid?.() ?? 0, process.getgid?.() ?? 0]

/** The part after a comma describes a further case of the same function. */
const DESTROYING: Arguments = {
  copyFile: ({ data }) => [import.meta.filename, data],
  cp: ({ data }) => [import.meta.filename, data],
  ftruncate: ({ handle }) => [handle.fd],
  open: ({ data }) => [data, "w"],
  "readFile, with the flag w+": ({ data }) => [data, { flag: "w+", encoding: "utf8" }],
  rename: ({ data }) => [data, `${data}2`],
  rm: ({ data }) => [data],
  rmdir: ({ folder }) => [join(folder, "empty")],
  truncate: ({ data }) => [data],
  unlink: ({ data }) => [data],
  write: ({ handle }) => [handle.fd, "new"],
  writeFile: ({ data }) => [data, "new"],
  "writeFile, to a URL": ({ data }) => [pathToFileURL(data), "new"],
  "writeFile, to a Buffer": ({ data }) => [Buffer.from(data), Buffer.from("new")],
  "writeFile, to a URL of jsdom": ({ data }) => {
    const url = pathToFileURL(data)
    // This path must not be taken for that of the next call.
    fs.existsSync(`${data}2`)
    const fields = ["hostname", "href", "pathname", "protocol"].map((key) => [key, Reflect.get(url, key)])
    return [Object.fromEntries(fields), "new"]
  },
  "writeFile, flushed": ({ data }) => [data, "new", { flush: true }],
  writev: ({ handle }) => [handle.fd, [Buffer.from("new")]],
}

const ADDING: Arguments = {
  appendFile: ({ data }) => [data, "new"],
  chmod: ({ data }) => [data, 0o600],
  chown: ({ data }) => [data, ...OWNER],
  "cp, of a folder": ({ folder }) => [join(folder, "empty"), join(folder, "copy"), { recursive: true }],
  fchmod: ({ handle }) => [handle.fd, 0o600],
  fchown: ({ handle }) => [handle.fd, ...OWNER],
  futimes: ({ handle }) => [handle.fd, 1, 1],
  lchown: ({ data }) => [data, ...OWNER],
  link: ({ data }) => [data, `${data}2`],
  lutimes: ({ data }) => [data, 1, 1],
  mkdir: ({ data }) => [`${data}2`],
  mkdtemp: ({ data }) => [data],
  mkdtempDisposable: ({ data }) => [data],
  mkstemp: ({ data }) => [data],
  symlink: ({ data }) => [data, `${data}2`],
  utimes: ({ data }) => [data, 1, 1],
  "writeFile, to a new file": ({ data }) => [`${data}2`, "new"],
  ...process.platform === "darwin" && { lchmod: ({ data }) => [data, 0o600] },
}

const formsOf = (table: Arguments): Calls =>
  Object.fromEntries(
    Object.entries(table).flatMap(([title, argumentsFor]) => {
      const name = title.split(",")[0]
      const withCallback = Reflect.get(fs, name)
      // The flag of a saved `readFile` cannot be seen.
      const isLookedUp = name === "readFile"
      return Object.entries({
        [`fs.${title}`]: withCallback &&
          ((...args: Array<unknown>) => promisify(isLookedUp ? Reflect.get(fs, name) : withCallback)(...args)),
        [`fs.${title.replace(name, `${name}Sync`)}`]: Reflect.get(fs, `${name}Sync`),
        [`promises.${title}`]: Reflect.get(fs.promises, name),
      }).filter(([, form]) => form).map(([key, form]) => [key, (target: Target) => form(...argumentsFor(target))])
    }),
  )

const written = (stream: fs.WriteStream): Promise<unknown> => once(stream.end("new"), "finish")

/** These destroy what the folder held. */
export const DESTROYS: Calls = {
  ...formsOf(DESTROYING),
  "fs.createWriteStream": ({ data }) => written(fs.createWriteStream(data)),
  "fs.WriteStream": ({ data }) => written(Reflect.construct(fs.WriteStream, [data])),
  "fs.Utf8Stream": ({ handle }) => new fs.Utf8Stream({ fd: handle.fd, sync: true }).write("new"),
  "fs.writeFileSync, to a descriptor": ({ handle }) => fs.writeFileSync(handle.fd, "new"),
  "handle.appendFile": ({ handle }) => handle.appendFile("new"),
  "handle.createWriteStream": ({ handle }) => {
    const stream = handle.createWriteStream({ autoClose: false })
    return written(stream).finally(() => stream.destroy())
  },
  "handle.truncate": ({ handle }) => handle.truncate(),
  "handle.write": ({ handle }) => handle.write("new"),
  "handle.writeFile": ({ handle }) => handle.writeFile("new"),
  "handle.writev": ({ handle }) => handle.writev([Buffer.from("new")]),
}

/** These create, append, or set attributes. */
export const ADDS: Calls = {
  ...formsOf(ADDING),
  "handle.chmod": ({ handle }) => handle.chmod(0o600),
  "handle.chown": ({ handle }) => handle.chown(OWNER[0], OWNER[1]),
  "handle.utimes": ({ handle }) => handle.utimes(1, 1),
}

/** Fills a folder. */
export const populate = (folder: string): void => {
  fs.mkdirSync(join(folder, "empty"), { recursive: true })
  fs.writeFileSync(join(folder, "data"), "precious")
}

/** Opens the file of a folder that was filled. */
export const targetIn = async (folder: string): Promise<Target> => {
  const data = join(folder, "data")
  return { folder, data, handle: await fs.promises.open(data, "r+") }
}

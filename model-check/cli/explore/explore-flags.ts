/**
 * What `touchstone explore` can be asked for.
 *
 * @module
 */
import { Argument, type Command, Flag } from "effect/cli"
import { toggle } from "../check/check-flags.ts"

/** @param target - the argument that names what to explore. */
export const exploreFlags = (target: Argument.Argument<string>) => ({
  target: target.pipe(Argument.withDescription("the model to step through")),
  set: Flag.KeyValuePair("set").pipe(
    Flag.withDescription("sets a constant, like rms=6; may be repeated"),
    Flag.withDefault({}),
  ),
  way: Flag.String("way").pipe(
    Flag.withDescription("where to start: a path from \"Share this path\" on the page"),
    Flag.withDefault(""),
  ),
  watch: toggle("watch", "takes up your file again whenever it changes, or what it imports, and goes the same way"),
  open: Flag.Boolean("open").pipe(
    Flag.withDescription("opens the page in your browser, if a terminal is there; --no-open only prints its address"),
    Flag.withDefault(true),
  ),
  port: Flag.Int("port").pipe(
    Flag.filter((port) => port >= 0 && port < 2 ** 16, (port) => `a port from 0 to 65535, not ${port}`),
    Flag.withDescription("where the page is served, on this machine alone; any free port if not given"),
    Flag.withDefault(0),
  ),
})

/** What was asked for. */
export type ExploreFlags = Command.Command.Config.Infer<ReturnType<typeof exploreFlags>>

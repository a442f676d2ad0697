/**
 * Load balancers: nginx and HAProxy, each as one process in front of a test's backends.
 *
 * @module
 */
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { type Server, start } from "./server.ts"

export interface Backend {
  /** On 127.0.0.1. */
  readonly port: number
  readonly weight: number
}

/**
 * nginx, which balances by smooth weighted round robin.
 *
 * @param backends - in the order of its configuration.
 */
export const nginxServer = (backends: ReadonlyArray<Backend>): Promise<Server> =>
  start({
    name: "nginx",
    path: "usr/sbin/nginx",
    prepare: ({ folder, port }) =>
      writeFileSync(
        join(folder, "nginx.conf"),
        `daemon off;
master_process off;
pid nginx.pid;
events {}
http {
  access_log off;
  ${["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((kind) => `${kind}_temp_path ${kind};`).join("\n  ")}
  upstream backends {
    ${backends.map(({ port, weight }) => `server 127.0.0.1:${port} weight=${weight} fail_timeout=1h;`).join("\n    ")}
  }
  server {
    listen 127.0.0.1:${port};
    location / { proxy_pass http://backends; }
  }
}
`,
      ),
    args: ({ folder }) => ["-p", folder, "-e", "stderr", "-c", "nginx.conf"],
  })

/**
 * HAProxy with `balance roundrobin`.
 *
 * @param backends - in the order of its configuration.
 */
export const haproxyServer = (backends: ReadonlyArray<Backend>): Promise<Server> =>
  start({
    name: "haproxy",
    path: "usr/sbin/haproxy",
    prepare: ({ folder, port }) =>
      writeFileSync(
        join(folder, "haproxy.cfg"),
        `defaults
  mode http
  timeout connect 10s
  retries 0
  timeout client 60s
  timeout server 60s
listen balancer
  bind 127.0.0.1:${port}
  balance roundrobin
  ${
    backends.map(({ port, weight }, index) => `server backend-${index} 127.0.0.1:${port} weight ${weight}`).join(
      "\n  ",
    )
  }
`,
      ),
    args: () => ["-db", "-f", "haproxy.cfg"],
  })

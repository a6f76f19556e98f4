// The local mode: the operator's own decisions and page, with real agents as processes.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { until } from "./agents.js";

/** @param {string} path from the repository's root */
const file = (path) => fileURLToPath(new URL(`../../${path}`, import.meta.url));

/**
 * @typedef {object} Local
 * @property {string} url of the operator's page
 * @property {string[]} agents their addresses
 * @property {(command: string) => void} type at the prompt, where a command waits for the effect of the one before
 * @property {(signal: NodeJS.Signals, ...names: string[]) => Promise<void>} signal sends it to the first runs of agents, and does not wait for an election
 * @property {() => string} printed
 */

/**
 * Runs a cluster while it is used.
 * @param {number} stage @param {number} replicas @param {(local: Local) => Promise<void>} use
 */
export async function withLocal(stage, replicas, use, manifest = file("samples/demo.yaml")) {
  const java = process.env.JAVA_HOME ? join(process.env.JAVA_HOME, "bin/java") : "java";
  const program = spawn(java, [
    `@${file("clients/local/src/ringrift_local/local.jvm")}`,
    `-Dringrift.agent.jar=${file("agent/target/ringrift-agent.jar")}`,
    ...["-cp", file("operator/target/ringrift-operator.jar"), "io.ringrift.operator.local.LocalMain"],
    ...["--file", manifest, "--port", "0", "--stage", String(stage), "--replicas", String(replicas)],
  ]);
  const ended = once(program, "exit");
  let printed = "";
  [program.stdout, program.stderr].forEach((stream) => stream.on("data", (chunk) => (printed += chunk)));
  const read = async (/** @type {RegExp} */ pattern) => (await until(String(pattern), async () => pattern.exec(printed)))[1] ?? "";
  const type = (/** @type {string} */ command) => void program.stdin.write(`${command}\n`);
  try {
    await read(/Ready\./);
    type("status");
    await use({
      url: await read(/Live page +(\S+)/),
      agents: (await read(/RINGRIFT_URL=(\S+)/)).split(","),
      type,
      signal: async (signal, ...names) => {
        const pids = await Promise.all(names.map((name) => read(new RegExp(`${name} .* pid (\\d+)\\D`))));
        pids.forEach((pid) => process.kill(Number(pid), signal));
      },
      printed: () => printed,
    });
  } catch (failure) {
    console.error(printed);
    throw failure;
  } finally {
    program.kill();
    await ended;
  }
}

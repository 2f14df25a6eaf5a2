import { parseManifests } from '../../kube/manifest-text.ts';
import { InfrastructureError, UsageError } from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { type ProcessResult, runProcess } from '../../platform/process.ts';
import { kustomizeGuards } from './kustomize-guards.ts';
import { findKustomize, type ProgramSearch } from './kustomize-program.ts';
import { rendersCharts } from './kustomize-tree.ts';
import { namedPosition, wordsOf } from './kustomize-words.ts';

/** The time limit for a build, ms; it may have to fetch remote bases. */
const buildTimeoutMs = 180_000;

/** Messages about the network to a remote base, and not about the user's files. */
const networkTrouble =
  /dial tcp|no such host|could not resolve host|connection (refused|reset|timed out)|i\/o timeout|TLS handshake|hit \S+ timeout/i;

/**
 * Builds a kustomization with the kustomize program. Charts in it are rendered if helm is on PATH.
 * No plugin or function runs: kustomize refuses them without flags that we never give.
 * The positions of its objects refer to the built text, which the program shows.
 * @throws UsageError (exit 64) with the program's message and the file and line that it names;
 * InfrastructureError when there is no program, when it does not end, or when a remote base cannot
 * be reached
 */
export async function buildKustomization(
  folder: string,
  search: ProgramSearch,
): Promise<KubeObject[]> {
  const program = await findKustomize(search);
  const path = folder.startsWith('-') ? `./${folder}` : folder;
  const build = () => runBuild(program.path, [...program.args, path], search);
  const { exitCode, stdout, stderr } = await ((await rendersCharts(folder))
    ? inTurn(build)
    : build());
  const shown = `${program.shown} ${folder}`;
  if (exitCode === 0) return parseManifests(stdout.toString('utf8'), shown);
  const words = wordsOf(stderr.toString('utf8'));
  const message = `${shown}: ${words || `ended with exit code ${exitCode} and no message`}`;
  if (networkTrouble.test(words)) throw new InfrastructureError(message);
  const position = await namedPosition(words, folder);
  throw new UsageError(message, position ? { position } : {});
}

async function runBuild(
  program: string,
  args: readonly string[],
  { env, signal, kubeVersion = null }: ProgramSearch,
): Promise<ProcessResult> {
  await using guards = await kustomizeGuards(env, kubeVersion);
  return await runProcess(program, [...args, ...guards.args], {
    timeoutMs: buildTimeoutMs,
    signal,
    env: guards.env,
  });
}

let lastBuild: Promise<unknown> = Promise.resolve();

/** Overlays may share a base, and one build must not remove the chart that another is rendering. */
function inTurn(build: () => Promise<ProcessResult>): Promise<ProcessResult> {
  const result = lastBuild.then(build);
  lastBuild = result.catch(() => {});
  return result;
}

/** Runs the command of `setup.render`. The output holds secrets, so it stays in memory. */

import { globSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { dirname, join, normalize, resolve } from 'node:path';
import { type Parsing, parseManifests } from '../../kube/manifest-text.ts';
import { isCustomResource } from '../../kube/scope.ts';
import { UsageError } from '../../model/errors.ts';
import { inputLimits } from '../../model/input-limits.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { type RenderPlan, renderingPath, type SetupPlan } from '../../model/plan.ts';
import { lastWords } from '../../model/text/text-ends.ts';
import { isOutside, pathKind } from '../../platform/files.ts';
import { decodeText, forgetInput, keptInput } from '../../platform/input-text.ts';
import { printForeign } from '../../platform/outlet.ts';
import { runRepositoryProgram } from '../../platform/repository-program.ts';
import { selectRedis } from '../select/select-redis.ts';
import { withoutOwnedWorkloads } from './manifests.ts';

const timeoutMs = 180_000;

/** The command ran, and gave no usable manifests. */
export class RenderingError extends UsageError {
  constructor(problem: string) {
    super(`setup.render: ${problem}`);
  }
}

function keyOf({ command, folder = '.' }: RenderPlan): string {
  return `${resolve(folder)}\0${command}`;
}

/** Makes the next reader run the command again. */
export function forgetRendering({ render }: SetupPlan): void {
  if (render) forgetInput(keyOf(render));
}

/** @throws UsageError without the permission; RenderingError unless the output has a Redis */
export async function readRendering(
  { runRender = false, selector, steps }: SetupPlan,
  render: RenderPlan,
  parsing: Parsing,
  signal = new AbortController().signal,
): Promise<KubeObject[]> {
  const text = await renderedText(render, runRender, signal);
  const objects = withoutOwnedWorkloads(parseRendering(text, parsing));
  if (objects.length === 0) throw new RenderingError('the command printed no Kubernetes objects');
  // Only a run can tell what the operator of a step makes of its resource.
  const mayGetRedis = steps !== undefined && objects.some(isCustomResource);
  if (!mayGetRedis && selectRedis(objects, { selector }).kept.length === 0) {
    const wanted = selector === null ? '' : ` that matches ${selector}`;
    throw new RenderingError(`the command's output has no Redis${wanted}`);
  }
  return objects;
}

/** The parser's errors quote the text, which may be a password that the command printed. */
function parseRendering(text: string, parsing: Parsing): KubeObject[] {
  try {
    return parseManifests(text, renderingPath, parsing);
  } catch (error) {
    if (!(error instanceof UsageError) || error.kind === 'over-limit') throw error;
    throw new RenderingError(
      `line ${error.position?.line ?? 1} of the command's output is no valid YAML of a Kubernetes object; run the command and read that line, and send other output to standard error`,
    );
  }
}

/**
 * What the command prints. It runs once for each checkout, so that every reader and every job gets
 * the same passwords.
 * @throws UsageError without the permission, and for a command that fails
 */
async function renderedText(
  render: RenderPlan,
  isAllowed: boolean,
  signal: AbortSignal,
): Promise<string> {
  if (!isAllowed) {
    throw new UsageError(
      'setup.render runs a command of the repository, so only run and suite start it; if you trust the plan, add --run-render (in the Action, run-render: true)',
    );
  }
  const bytes = await keptInput(keyOf(render), () => runCommand(render, signal));
  try {
    return decodeText(bytes);
  } catch {
    throw new RenderingError('the command printed something that is not text');
  }
}

async function runCommand(render: RenderPlan, signal: AbortSignal): Promise<Buffer> {
  const { command, folder } = render;
  if (folder === undefined) await requireWatched(render);
  const { exitCode, stdout, said } = await runRepositoryProgram('sh', ['-c', command], {
    cwd: resolve(folder ?? '.'),
    env: environmentFor(folder),
    timeoutMs,
    maxBytes: inputLimits.fileBytes,
    signal,
  });
  if (exitCode === 0) return stdout;
  // The secrets are not known yet, so the command's standard error goes only to the log.
  if (said !== '') printForeign(`${lastWords(said, 4000)}\n`);
  const problem =
    exitCode === null
      ? `did not start, ran longer than ${timeoutMs / 1000} s or printed more than ${inputLimits.fileBytes / 2 ** 20} MiB`
      : `exited with ${exitCode}`;
  throw new RenderingError(
    `the command ${problem}; the log has its standard error, if there was any`,
  );
}

/** @param base the base's folder, from which neither a variable nor Git may lead to the head */
function environmentFor(base: string | undefined): NodeJS.ProcessEnv {
  const kept = Object.entries(process.env).filter(([name]) => !/^(INPUT|ACTIONS)_/.test(name));
  return {
    ...Object.fromEntries(kept),
    ...(base && {
      GITHUB_WORKSPACE: base,
      CI_PROJECT_DIR: base,
      GIT_CEILING_DIRECTORIES: dirname(base),
    }),
  };
}

/** The files in `root` that a path, a folder or a glob names, as paths from `root`. */
export async function filesNamed(pattern: string, root: string): Promise<readonly string[]> {
  // A path that exists is never a glob, whatever characters it has.
  const isPath = (await pathKind(join(root, pattern))) !== 'missing';
  const matches = isPath ? [pattern] : globSync(pattern, { cwd: root });
  const files = new Set<string>();
  for (const match of new Set(matches.map(normalize))) {
    const isFolder = (await pathKind(join(root, match))) === 'folder';
    for (const name of isFolder ? await readdir(join(root, match), { recursive: true }) : ['']) {
      const file = join(match, name);
      if (files.has(file) || file.split('/').includes('.git')) continue;
      if ((await pathKind(join(root, file))) === 'file') files.add(file);
    }
  }
  return [...files];
}

/** @throws UsageError for an entry that could never show a change */
async function requireWatched({ watch }: RenderPlan): Promise<void> {
  for (const pattern of watch) {
    if (isOutside(pattern) || (await filesNamed(pattern, '.')).length === 0) {
      throw new UsageError(
        `setup.render.watch: ${pattern} matches no file within the working folder; correct or remove it`,
      );
    }
  }
}

/**
 * The files in `root` that a command starts: of each of its parts the program, or else the first
 * file among the operands, as in `bash render.sh`. YAML and JSON are only read.
 */
export async function scriptsOf(command: string, root: string): Promise<readonly string[]> {
  const scripts: string[] = [];
  let folder = '.';
  for (const part of command.split(/[;&|()`\n]/)) {
    const words = part.split(/[\s"'<]+/).filter(Boolean);
    if (words[0] === 'cd') folder = join(folder, words[1] ?? '');
    for (const word of words) {
      const file = join(folder, word.replace(/^\$\{?\w+\}?\//, ''));
      if (isOutside(file) || (await pathKind(join(root, file))) !== 'file') continue;
      if (!/\.(ya?ml|json)$/.test(file)) scripts.push(file);
      break;
    }
  }
  return scripts;
}

import { mkdir, realpath } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { requireWithinLimits } from '../../kube/kustomize/limits.ts';
import { rememberOrigins } from '../../kube/kustomize/origin.ts';
import { findKustomize, type ProgramSearch } from '../../kube/kustomize/program.ts';
import { chartUsers, referencesOf } from '../../kube/kustomize/tree.ts';
import { namedPosition, wordsOf } from '../../kube/kustomize/words.ts';
import { parseManifests } from '../../kube/manifest-text.ts';
import { isEncryptedSecret } from '../../kube/resolved/declared-secrets.ts';
import { InfrastructureError, UsageError } from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { listFolder, pathKind } from '../../platform/files.ts';
import { privateFolder } from '../../platform/private-folder.ts';
import { type ProcessResult, runProcess } from '../../platform/process.ts';
import { withoutInputs } from '../../platform/program-error.ts';
import { Repository } from '../gitops/repository.ts';
import { copyKustomization } from './kustomize-copy.ts';
import { kustomizeGuards } from './kustomize-guards.ts';
import { inputsOf } from './kustomize-inputs.ts';
import { guardReferences, manifestReferences, refusedLink } from './outside-references.ts';
import { type Replacements, replacedGenerators } from './secret-generators.ts';

/** The time limit for a build, ms; it may have to fetch remote bases. */
const buildTimeoutMs = 180_000;

/** Messages about the network to a remote base, and not about the user's files. */
const networkTrouble =
  /dial tcp|no such host|could not resolve host|connection (refused|reset|timed out)|i\/o timeout|TLS handshake|hit \S+ timeout/i;

type Build = (folder: string, roots: readonly string[]) => Promise<ProcessResult>;

/**
 * Builds a kustomization with the kustomize program. Charts in it are rendered if helm is on PATH.
 * No plugin or function runs: kustomize refuses them without flags that we never give.
 * The positions of its objects refer to the built text, which the program shows. Their places
 * refer to the user's files.
 * @param isPartial only some objects will be used, so a Secret that cannot be generated may be left encrypted
 * @throws UsageError (exit 64) for a file beyond our limits, or with the program's message and the
 * file and line that it names; InfrastructureError when there is no program, when it does not end, or when a remote base cannot
 * be reached
 */
export async function buildKustomization(
  folder: string,
  search: ProgramSearch,
  isPartial = false,
): Promise<KubeObject[]> {
  await guardReferences(folder, manifestReferences(folder, new Set()), search.signal);
  const root = await realRoot(folder);
  await requireWithinLimits(root, folder);
  const program = await findKustomize(search);
  const path = folder.startsWith('-') ? `./${folder}` : folder;
  const build: Build = (at, roots) => runBuild(program.path, [...program.args, at], roots, search);
  // A base outside the repository keeps the charts below its own folder.
  const users = await chartUsers(folder);
  const roots = [root, ...users];
  const link = await refusedLink(roots, manifestReferences(folder, new Set()));
  if (link !== null) throw new UsageError(link);
  const replacements: Replacements = isPartial ? await replacedGenerators(root, folder) : new Map();
  const inPlace =
    replacements.size > 0 || (await canLoadGit(folder))
      ? null
      : await (users.length > 0 ? inTurn(() => build(path, roots)) : build(path, roots));
  const { exitCode, stdout, stderr } =
    inPlace === null || (inPlace.exitCode !== 0 && inPlace.stderr.includes('is not in or below'))
      ? await inTurn(() => buildCopy(folder, build, replacements))
      : inPlace;
  const shown = `${program.shown} ${folder}`;
  if (exitCode === 0) {
    const objects = parseManifests(stdout.toString('utf8'), shown);
    // The mark of SOPS keeps the ciphertext from being applied, or read as a password.
    for (const secret of replacements.size > 0 ? objects.filter(isEncryptedSecret) : [])
      Object.assign(secret, { sops: {} });
    rememberOrigins(objects, folder);
    return objects;
  }
  const words = wordsOf(stderr.toString('utf8'));
  const said = withoutInputs(words, await inputsOf(root, folder)).replaceAll('\n', ' ');
  const message = `${shown}: ${said || `ended with exit code ${exitCode} and no message`}`;
  if (networkTrouble.test(words)) throw new InfrastructureError(message);
  const position = await namedPosition(words, folder);
  const hint =
    !isPartial && (await replacedGenerators(root, folder)).size > 0
      ? '; with --only-redis, a Secret that cannot be generated gets a stand-in on kind and embedded'
      : '';
  throw new UsageError(
    ((await encryptedInstead(words, folder)) ?? message) + hint,
    position ? { position } : {},
  );
}

function realRoot(folder: string): Promise<string> {
  return realpath(Repository.around(folder).root);
}

/** A kustomization may load any file below itself, so one at a checkout's root could read its token. */
async function canLoadGit(folder: string): Promise<boolean> {
  const root = await realRoot(folder);
  if ((await pathKind(join(root, '.git'))) === 'missing') return false;
  for await (const { file } of referencesOf(folder)) if (dirname(file) === root) return true;
  return false;
}

/** Its messages name the user's files, not their copies. */
async function buildCopy(
  folder: string,
  build: Build,
  replacements: Replacements,
): Promise<ProcessResult> {
  await using temporary = privateFolder();
  const root = await realRoot(folder);
  // The name stays, because a chart at the root is found by it, with `chartHome: ..`.
  const target = join(await realpath(temporary.path), basename(root));
  await mkdir(target, { recursive: true });
  const copy = await copyKustomization(root, await realpath(folder), target, replacements);
  const result = await build(copy, [target]);
  return {
    ...result,
    stderr: Buffer.from(result.stderr.toString().replaceAll(target, () => root)),
  };
}

/** The message for a missing file that has an encrypted namesake; null for any other failure. */
async function encryptedInstead(words: string, folder: string): Promise<string | null> {
  const path = /evalsymlink failure on '([^']+)'/.exec(words)?.[1];
  if (path === undefined) return null;
  const repository = new Repository(await realRoot(folder));
  const missing = repository.inside('.', path);
  if (missing === null) return null;
  const stem = (name: string) => /^\.?[^.]*/.exec(name)?.[0];
  const encrypted = (await listFolder(dirname(path)).catch(() => [])).find(
    (name) =>
      stem(name) === stem(basename(path)) &&
      repository.text(join(dirname(missing), name))?.includes('ENC[AES256_GCM,'),
  );
  if (encrypted === undefined) return null;
  return `${missing} is missing. ${encrypted} beside it is encrypted with SOPS, and nothing is decrypted here. Before the run, write ${missing} with production's settings and made-up secrets`;
}

async function runBuild(
  program: string,
  args: readonly string[],
  roots: readonly string[],
  { env, signal, kubeVersion = null }: ProgramSearch,
): Promise<ProcessResult> {
  await using guards = await kustomizeGuards(env, kubeVersion, roots);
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

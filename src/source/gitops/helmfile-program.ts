import { dirname, join, resolve } from 'node:path';
import type { ProgramSearch } from '../../kube/kustomize/program.ts';
import { InfrastructureError, type Position, UsageError } from '../../model/errors.ts';
import { asList, asText, valueAt } from '../../model/json-value.ts';
import { findOnPath } from '../../platform/find-on-path.ts';
import { privateFolder } from '../../platform/private-folder.ts';
import { runRepositoryProgram } from '../../platform/repository-program.ts';
import { type DeclaredRelease, fileAndLine } from './declared-release.ts';
import { type HelmfileEntry, helmfileEntries, readHelmfileRelease } from './helmfile.ts';
import { Reading } from './reading.ts';
import { declarationsIn, type Repository } from './repository.ts';

const timeoutMs = 180_000;
const maxMessageLength = 500;
const callsSecretStore = /ref\+\w+:\/\/|fetchSecretValue|expandSecretRefs/;

type Search = Pick<ProgramSearch, 'env' | 'signal'>;

/** A Helmfile that the `helmfile` program evaluates. It may run any command of the repository. */
export interface Helmfile {
  readonly repository: Repository;
  readonly file: string;
  /** The position of the construct that only the helmfile binary can evaluate. */
  readonly position: Position;
  readonly environment: string;
}

/**
 * The release that `choose` picks among those that `helmfile build` prints.
 * @throws UsageError with helmfile's message; InfrastructureError when it is not on PATH
 */
export async function buildRelease(
  helmfile: Helmfile,
  choose: (all: readonly DeclaredRelease[]) => DeclaredRelease,
  search: Search,
): Promise<DeclaredRelease> {
  const { repository } = helmfile;
  const read = (entry: HelmfileEntry) => readHelmfileRelease(new Reading(repository, null), entry);
  const entries = await build(helmfile, [], search);
  const releases = entries.map(read);
  const chosen = choose(releases);
  const entry = entries[releases.indexOf(chosen)];
  const files = asList(entry?.value.values).flatMap((one) => asText(one) ?? []);
  if (entry === undefined || !files.some((one) => one.endsWith('.gotmpl'))) return chosen;
  // To render one values file, helmfile resolves the secret references in all values files. If any
  // file may use a secret store, return the release unrendered; the user is then asked for the
  // rendered file.
  const isSafe = (one: string) => {
    const path = /:\/\/|::/.test(one) ? null : repository.inside(entry.folder, one);
    const paths = path === null ? [] : [path, ...repository.matching(path)];
    return (
      path !== null && !paths.some((each) => callsSecretStore.test(repository.text(each) ?? ''))
    );
  };
  if (!files.every(isSafe)) return chosen;
  const flags = ['--embed-values', `--selector=name=${chosen.name}`];
  const embedded = (await build(helmfile, flags, search)).find(
    ({ value, folder }) =>
      value.name === chosen.name &&
      value.namespace === entry.value.namespace &&
      folder === entry.folder,
  );
  return embedded === undefined ? chosen : read(embedded);
}

async function build(
  { repository, file, position, environment }: Helmfile,
  flags: readonly string[],
  { env, signal }: Search,
): Promise<HelmfileEntry[]> {
  const program = await findOnPath('helmfile', env);
  if (program === null) {
    throw new InfrastructureError(
      `${fileAndLine(position)}: only helmfile can read this Helmfile, and it is not on PATH; install it (https://helmfile.readthedocs.io), or render the release elsewhere (helmfile template > all.yaml) and give --manifests all.yaml`,
    );
  }
  await using noPlugins = privateFolder();
  const path = resolve(repository.shown(file));
  const { exitCode, stdout, said } = await runRepositoryProgram(
    program,
    [`--file=${path}`, `--environment=${environment}`, 'build', ...flags],
    {
      file: path,
      timeoutMs,
      signal,
      // Without Helm's secrets plugin it cannot decrypt. When debugging, it prints the values.
      env: { ...env, HELM_PLUGINS: noPlugins.path, HELMFILE_DEBUG: 'false', HELM_DEBUG: 'false' },
    },
  );
  if (exitCode === null)
    throw new InfrastructureError(
      `helmfile did not start or ran longer than ${timeoutMs / 1000} s`,
    );
  // helmfile 1.5 crashes in this function when it cannot connect.
  if (said.includes('remote.HttpFileExists')) {
    throw new InfrastructureError(
      `${fileAndLine(position)}: helmfile build cannot reach the address of a chart or file that this Helmfile names; check the addresses and the network`,
    );
  }
  if (exitCode !== 0) throw new UsageError(`helmfile build: ${failure(said)}`, { position });
  const states = stdout.toString().split(/^---\n(?=# +Source: )/m);
  return states.flatMap((state) => {
    const source = /^# +Source: (.+)/.exec(state)?.[1];
    if (source === undefined) return [];
    const own = repository.inside('.', resolve(dirname(path), source));
    if (own === null) {
      throw new UsageError(`it includes ${source}, which is outside the repository`, { position });
    }
    // The lines of the output are in no file, so a release has the line of its name, if one has it.
    const lines = (repository.text(own) ?? '').split('\n');
    const parts = declarationsIn(state, own, join(repository.shown(own), '(built)')).map(
      (part) => ({
        ...part,
        at: ([field, index]: readonly (string | number)[]) => {
          const name = valueAt(asList(part.value.releases)[Number(index)], ['name']);
          const isNamed = (line: string) =>
            field === 'releases' && line.trimEnd().endsWith(`name: ${name}`);
          const line = Math.max(1, lines.findLastIndex(isNamed) + 1);
          return { file: repository.shown(own), line, column: 1 };
        },
      }),
    );
    return helmfileEntries(parts, file).filter(({ value }) => {
      const condition = asText(value.condition)?.split('.');
      return !condition || valueAt(parts[0]?.value.renderedvalues, condition) === true;
    });
  });
}

/** Only helmfile's own last message: the lines around it may quote rendered values. */
function failure(stderr: string): string {
  if (/Decrypting secret|environment secrets/.test(stderr)) {
    return 'its environment has encrypted secrets, and nothing is decrypted here; choose an environment without them with --helmfile-environment, or render the release yourself (helmfile template > all.yaml) and give --manifests all.yaml';
  }
  const line = stderr.split('\n').findLast((one) => /^(in \S+: |err: |Error: )/.test(one));
  return line?.slice(0, maxMessageLength) ?? 'it failed; run it yourself to see why';
}

import { join, resolve } from 'node:path';
import { chartView } from '../../kube/helm/chart-view.ts';
import { requireWithinLimits } from '../../kube/kustomize/limits.ts';
import { InfrastructureError, UsageError } from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { findOnPath } from '../../platform/find-on-path.ts';
import { privateFolder } from '../../platform/private-folder.ts';
import { runProcess } from '../../platform/process.ts';
import { version } from '../../provider/embedded/agent/kube-api/discovery.ts';
import { outsideReference } from '../../source/render/outside-references.ts';
import type { FoundSetup } from './found.ts';
import { parseWithoutDefinitions, unlessInvalid } from './repository.ts';

/** For each of Helm and kustomize. Further candidates are judged by their text. */
const maxRenders = 24;
const timeoutMs = 30_000;

/**
 * Renders candidates with the programs on PATH, without plugins and downloads. A result is null
 * when the program is missing or fails; `plan` says why, for the candidate that is chosen.
 */
export class Renderer {
  readonly #root: string;
  readonly #env: NodeJS.ProcessEnv;
  readonly #signal: AbortSignal;
  readonly #renders = new Map<string, number>();

  constructor(root: string, env: NodeJS.ProcessEnv, signal: AbortSignal) {
    this.#root = root;
    // kustomize gives git the `ref` of a base unchecked, and an option there can name a program.
    this.#env = { ...env, GIT_ALLOW_PROTOCOL: 'none' };
    this.#signal = signal;
  }

  async kustomization(folder: string): Promise<KubeObject[] | null> {
    if ((await outsideReference(this.#root, { manifests: folder })) !== null) return null;
    const path = resolve(this.#root, folder);
    const check = () => requireWithinLimits(this.#root, path);
    return (await findOnPath('kustomize', this.#env)) === null
      ? this.#render('kubectl', ['kustomize', path], check)
      : this.#render('kustomize', ['build', path], check);
  }

  /** For a chart without a link that leads outside the repository. */
  async chart({
    paths: [folder = '.'],
    settings,
  }: Pick<FoundSetup, 'paths' | 'settings'>): Promise<KubeObject[] | null> {
    await using view = privateFolder();
    const path = await chartView(resolve(this.#root, folder), join(view.path, 'chart'));
    // Helm would fetch what a schema refers to.
    return await this.#render('helm', [
      ...['template', 'redis', path, '--skip-tests', '--skip-schema-validation'],
      // Some builds of Helm assume a Kubernetes that is too old for current charts.
      `--kube-version=${version.gitVersion}`,
      ...(settings?.values ?? []).map((file) => `--values=${csvField(resolve(this.#root, file))}`),
      ...(settings?.set ?? []).map((value) => `--set=${value}`),
    ]);
  }

  /** @param check throws a UsageError if the program must not start */
  async #render(
    name: string,
    args: readonly string[],
    check?: () => Promise<void>,
  ): Promise<KubeObject[] | null> {
    const count = this.#renders.get(name) ?? 0;
    this.#renders.set(name, count + 1);
    const program = count < maxRenders ? await findOnPath(name, this.#env) : null;
    if (program === null) return null;
    try {
      await check?.();
      const options = { timeoutMs, signal: this.#signal, env: this.#env };
      const { exitCode, stdout } = await runProcess(program, args, options);
      if (exitCode !== 0) return null;
      return unlessInvalid(() => parseWithoutDefinitions(stdout.toString('utf8'), name));
    } catch (error) {
      if (error instanceof InfrastructureError || error instanceof UsageError) return null;
      throw error;
    }
  }
}

/** Helm reads `--values` as CSV, where a comma in a folder's name would start another path. */
function csvField(text: string): string {
  return `"${text.replaceAll('"', '""')}"`;
}

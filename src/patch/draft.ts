import { existsSync, lstatSync, mkdirSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { type FetchedChart, isRemote } from '../kube/helm/chart-source.ts';
import { isFile } from '../kube/place.ts';
import type { Plan } from '../model/plan.ts';
import { isReleaseFile } from '../model/release-file.ts';
import { standardInput } from '../platform/input-text.ts';
import { newMarkedFolder } from '../platform/private-folder.ts';
import { runProcess } from '../platform/process.ts';
import { checkoutsAround } from '../source/gitops/repository.ts';
import { prepareSteps } from '../source/prepare-steps.ts';
import { releaseName } from '../source/render/chart.ts';
import { objectsOf, type Source, type Where } from '../source/source.ts';
import { isSubmodule, Mirror, nullIfRefused, plainText, whyNotOwn } from './draft-files.ts';
import { draftFolderPrefix } from './draft-paths.ts';
import type { Draft, FileChange, Texts } from './ports.ts';

const encrypted = /ENC\[AES256_GCM,|\$ANSIBLE_VAULT;/;
/** Writers and the engine ask for the same few renderings, and each may be large. */
const maxCached = 16;

/**
 * Copies only the files that the plan's set-up reads, into a folder that only this user can open.
 * @throws what `objectsOf` throws
 */
export async function openDraft(plan: Plan, where: Where, signal: AbortSignal): Promise<Draft> {
  const mirror = new Mirror(newMarkedFolder(draftFolderPrefix()));
  const remove = () => {
    process.off('exit', remove);
    rmSync(mirror.folder, { recursive: true, force: true });
  };
  process.on('exit', remove);
  try {
    const choice = { ...plan.setup, namespace: plan.provider.namespace ?? where.namespace };
    const copy = <T extends Part>(part: T) => copied(part, mirror, choice, signal);
    const steps = [];
    for (const step of plan.setup.steps ?? []) steps.push(await copy(step));
    const setup = { ...(await copy(plan.setup)), ...(plan.setup.steps && { steps }) };
    const draft = new FolderDraft(
      { ...plan, setup },
      { root: rootOf(plan), folder: mirror.folder, where, signal, remove },
    );
    await draft.start();
    return draft;
  } catch (error) {
    remove();
    throw error;
  }
}

type Part = Partial<
  Pick<Plan['setup'], 'manifests' | 'chart' | 'values' | 'repo' | 'releaseName' | 'site'>
>;

async function copied<T extends Part>(
  part: T,
  mirror: Mirror,
  choice: Plan['setup'] & { readonly namespace: string },
  signal: AbortSignal,
): Promise<T> {
  const { chart, repo, values } = part;
  const given = part.manifests?.split('\n') ?? [];
  const paths: string[] = [];
  for (const path of given.includes(standardInput) ? [] : given)
    paths.push(await mirror.addManifests(path));
  const copy = {
    ...part,
    ...(paths.length > 0 && { manifests: paths.join('\n') }),
    ...(values && { values: values.map((file) => (isFile(file) ? mirror.add(file) : file)) }),
  };
  if (!chart) return copy;
  if (isReleaseFile(chart) && isFile(chart))
    return {
      ...copy,
      chart: await mirror.addRelease(
        { ...choice, releaseName: part.releaseName, site: part.site, path: chart },
        signal,
      ),
    };
  if (await isRemote({ chart, repo })) return copy;
  // The default name comes from the path as it was spelled, which may be `.`.
  return {
    ...copy,
    chart: await mirror.addChart(chart),
    releaseName: part.releaseName ?? releaseName(chart),
  };
}

/** The repository to patch. Prefers the current repository, if the plan reads from it. */
function rootOf({ setup }: Plan): string {
  // Search from the path as spelled, so that a symlink cannot select another repository.
  const around = (path: string) =>
    checkoutsAround(resolve(path))
      .map(realPathOf)
      .find((one) => !isSubmodule(one));
  const here = around('.') ?? realpathSync('.');
  const roots = [setup, ...(setup.steps ?? [])]
    .flatMap(({ values, manifests, chart }) => [
      ...(values ?? []).toReversed(),
      ...(manifests?.split('\n') ?? []),
      ...(chart && existsSync(chart) ? [chart] : []),
    ])
    .flatMap((path) => around(path) ?? (relative(here, path).startsWith('../') ? [] : here));
  return roots.includes(here) ? here : (roots[0] ?? here);
}

/** Also for a path whose end does not exist. */
function realPathOf(path: string): string {
  return existsSync(path) ? realpathSync(path) : join(realPathOf(dirname(path)), basename(path));
}

interface Home {
  readonly root: string;
  readonly folder: string;
  readonly where: Where;
  readonly signal: AbortSignal;
  remove(): void;
}

interface Original {
  /** A file's first text; null for a new one, and for one that must not be edited. */
  readonly text: string | null;
  readonly whyReadOnly?: string;
}

class FolderDraft implements Draft {
  readonly plan: Plan;
  readonly root: string;
  readonly remove: () => void;
  texts: Texts = new Map();
  readonly #home: Home;
  readonly #originals = new Map<string, Original>();
  readonly #rendered = new Map<string, Promise<Source | null>>();
  #onDisk: Texts = new Map();
  #lastRendering: Promise<unknown> = Promise.resolve();
  #fetched: FetchedChart | undefined;

  constructor(plan: Plan, home: Home) {
    this.plan = plan;
    this.root = home.root;
    this.remove = home.remove;
    this.#home = home;
  }

  /** Renders once, and keeps what Helm downloaded for it. */
  async start(): Promise<void> {
    const source = await this.#objects();
    const { given = '', chart } = source.chart?.release ?? {};
    if (chart && typeof chart.content !== 'string') {
      if (given.startsWith(`${this.#home.folder}/`)) {
        // The built chart has a copy of the files to edit, so only its dependencies are of use.
        rmSync(join(given, 'charts'), { recursive: true, force: true });
        const args = [
          '-xzf',
          '-',
          '--strip-components=1',
          '--no-same-owner',
          '-C',
          given,
          '--',
          `${chart.name}/charts`,
        ];
        await runProcess('tar', args, {
          timeoutMs: 60_000,
          signal: this.#home.signal,
          stdin: chart.content,
        });
        return;
      }
      this.#fetched = chart;
    }
    this.#rendered.set(keyOf(this.texts), Promise.resolve(source));
  }

  read(path: string): string | null {
    const real = realPathOf(resolve(path));
    return this.texts.get(real) ?? this.#original(real).text;
  }

  whyReadOnly(path: string): string | null {
    return this.#original(realPathOf(resolve(path))).whyReadOnly ?? null;
  }

  render(trial: Texts = new Map(), setup?: Partial<Plan['setup']>): Promise<Source | null> {
    const texts = this.#checked([...this.texts, ...trial]);
    if (texts === null) return Promise.resolve(null);
    const key = keyOf(texts, setup);
    const rendering = this.#rendered.get(key) ?? this.#renderInTurn(texts, setup);
    this.#rendered.delete(key);
    this.#rendered.set(key, rendering);
    for (const old of [...this.#rendered.keys()].slice(0, -maxCached)) this.#rendered.delete(old);
    return rendering;
  }

  keep(texts: Texts): void {
    const checked = this.#checked([...texts]);
    if (checked === null) throw new Error('a draft cannot keep a file that must not be edited');
    this.texts = checked;
    this.#write(checked);
  }

  changes(trial: Texts = new Map()): readonly FileChange[] {
    return [...(this.#checked([...this.texts, ...trial]) ?? [])].map(([file, after]) => ({
      path: relative(this.root, this.originalOf(file)),
      before: this.#original(file).text,
      after,
    }));
  }

  originalOf(path: string): string {
    const { folder } = this.#home;
    return path.startsWith(`${folder}/`) ? realPathOf(path).slice(folder.length) : path;
  }

  #renderInTurn(texts: Texts, setup?: Partial<Plan['setup']>): Promise<Source | null> {
    const rendering = this.#lastRendering
      .then(() => {
        this.#home.signal.throwIfAborted();
        this.#write(texts);
        return this.#objects(setup).catch(nullIfRefused);
      })
      .finally(() => this.#write(this.texts));
    this.#lastRendering = rendering.catch(() => {});
    return rendering;
  }

  async #objects({ namespace, ...setup }: Parameters<Draft['render']>[1] = {}): Promise<Source> {
    const { signal } = this.#home;
    const provider = { ...this.plan.provider, ...(namespace && { namespace }) };
    const plan = { ...this.plan, provider, setup: { ...this.plan.setup, ...setup } };
    const where = { ...this.#home.where, chart: undefined, fetched: this.#fetched };
    return plan.setup.steps
      ? (await prepareSteps(plan, 'r0', where, { signal })).setup
      : objectsOf(plan, where, { signal });
  }

  /** Keys the texts by real path, because git does not patch through a symbolic link. */
  #checked(texts: readonly (readonly [string, string])[]): Texts | null {
    const real = [...new Map(texts.map(([path, text]) => [realPathOf(resolve(path)), text]))];
    if (real.some(([path]) => this.#original(path).whyReadOnly)) return null;
    return new Map(real.filter(([path, text]) => this.#original(path).text !== text));
  }

  #original(path: string): Original {
    const known = this.#originals.get(path);
    if (known !== undefined) return known;
    const original = this.#firstText(path);
    this.#originals.set(path, original);
    return original;
  }

  #firstText(path: string): Original {
    const readOnly = (whyReadOnly: string): Original => ({ text: null, whyReadOnly });
    const own = this.originalOf(path);
    const foreign = whyNotOwn(this.root, own);
    if (foreign !== null) return readOnly(foreign);
    const isNew = !existsSync(path);
    if (
      own === path ||
      realPathOf(own) !== own ||
      (isNew && lstatSync(own, { throwIfNoEntry: false }))
    )
      return readOnly('is not among the files that the plan reads');
    if (isNew) return { text: null };
    const text = plainText(path);
    if (text === null) return readOnly('has another encoding than UTF-8');
    if (text !== plainText(own)) return readOnly('has changed since it was read');
    return encrypted.test(text) ? readOnly('is encrypted') : { text };
  }

  #write(texts: Texts): void {
    for (const path of new Set([...this.#onDisk.keys(), ...texts.keys()])) {
      if (this.#onDisk.get(path) === texts.get(path)) continue;
      const text = texts.get(path) ?? this.#original(path).text;
      rmSync(path, { force: true }); // It is read-only if its original is.
      mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
      if (typeof text === 'string') writeFileSync(path, text);
    }
    this.#onDisk = texts;
  }
}

function keyOf(texts: Texts, setup?: Partial<Plan['setup']>): string {
  return JSON.stringify([[...texts], setup]);
}

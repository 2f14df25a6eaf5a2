/** On an event with secrets, a fork's plan and files get nothing beyond their own checkout. */

import { existsSync, globSync, realpathSync } from 'node:fs';
import { dirname, isAbsolute, relative, resolve } from 'node:path';
import { filesSet } from '../kube/helm/chart-values.ts';
import { planField, planFieldIds } from '../plan/fields.ts';
import type { PlanValues } from '../plan/plan-values.ts';
import { type ReachKind, type Use, usesOf } from '../plan/reach.ts';
import { confinedPath } from '../platform/confined-path.ts';
import { isOutside } from '../platform/files.ts';
import { hasSecrets, requireOwnCheckout } from '../platform/own-checkout.ts';
import { checkoutsAround } from './gitops/repository.ts';

/** For each kind, why it needs the repository's own commit, or else the paths to confine. */
const rules: Readonly<Record<ReachKind, string | ((text: string) => Iterable<string>)>> = {
  nothing: () => [],
  container: () => [],
  program: 'starts a program',
  variable: 'reads a variable',
  host: 'reaches another host',
  file: (path) => [path],
  download: () => [],
  chart: (name) => (isOutside(name) || existsSync(name) ? [name] : []),
  'set-file': (text) => filesSet([text]),
  *files(text) {
    for (const pattern of text.split('\n')) {
      yield pattern; // before anything outside is listed
      yield* globSync(pattern);
    }
  },
};

/**
 * @param plan the file that has these settings; null for the workflow's own, where only links count
 * @throws UsageError for a setting that a fork could have aimed beyond its checkout
 */
export async function guardSettings(values: PlanValues, plan: string | null, signal?: AbortSignal) {
  for (const id of hasSecrets() ? planFieldIds : []) {
    const { path, codec, reach } = planField(id);
    if (values[id] === undefined) continue;
    await guardUses(usesOf(reach, codec.toYaml(values[id])), path, plan, signal);
  }
}

/** The same for what any `file` names. A path is not repeated, because it may be a misplaced secret. */
export async function guardUses(
  uses: readonly Use[],
  what: string,
  file: string | null,
  signal?: AbortSignal,
): Promise<void> {
  for (const { kind, text } of hasSecrets() ? uses : []) {
    const rule = rules[kind];
    if (typeof rule === 'string' && file !== null)
      for (const one of ['.', file]) await requireOwnCheckout(one, signal, `${what} ${rule}`);
    for (const path of typeof rule === 'string' ? [] : rule(text)) {
      const why = `${what} leads outside the checkout`;
      await guardPath(path, signal, why);
      if (file === null) continue;
      const home = homesOf(dirname(file));
      if (!staysIn(home.length > 0 ? home : homesOf('.'), path))
        await requireOwnCheckout(file, signal, why);
    }
  }
}

/**
 * A link in a checkout is the work of its author, whoever names the path.
 * @param source the path through which this one was found
 */
export async function guardPath(
  path: string,
  signal?: AbortSignal,
  why = `${path} leads outside the checkout`,
  source = path,
): Promise<void> {
  const homes = hasSecrets() ? homesOf(source) : [];
  if (!staysIn(homes, path)) await requireOwnCheckout(homes.at(-1) ?? '.', signal, why);
}

/** Every checkout around a path counts, because a link may lead to one. Without Git, the working folder. */
export function homesOf(path: string): readonly string[] {
  const checkouts = checkoutsAround(resolve(path));
  return checkouts.length > 0 || isOutside(relative('.', path)) ? checkouts : [process.cwd()];
}

function staysIn(homes: readonly string[], path: string): boolean {
  const whole = isAbsolute(path) ? path : `${process.cwd()}/${path}`;
  const has = (home: string) => confinedPath(home, whole) !== null;
  // Helm downloads a URL and drops a carriage return, so it would read another file than this one.
  return homes.every((home) => !/:\/\/|\r/.test(path) && (has(home) || has(realpathSync(home))));
}

import { globSync } from 'node:fs';
import { dirname } from 'node:path';
import { Document, isMap, isScalar } from 'yaml';
import { apiVersion, planField, planFieldIds } from '../../plan/fields.ts';
import { isForeignMap } from '../../plan/parse.ts';
import type { PlanFieldId, PlanValues } from '../../plan/plan-values.ts';
import { Repository } from '../../source/gitops/repository.ts';
import { clientLines, type LeftOutClient } from './clients.ts';

/** Not in the root, which may be the folder of the manifests or the chart. */
export const planPath = '.github/redis-chaos.yaml';

const plansFolder = '.github/redis-chaos';

/** Where one of several plans goes. */
export function namedPlanPath(name: string): string {
  return `${plansFolder}/${name}.yaml`;
}

/** Apart from the other plans, so that a snapshot can follow an `init` that was not enough. */
export const snapshotPlanPath = namedPlanPath('snapshot');
export const snapshotPath = `${plansFolder}/snapshot/manifests.yaml`;

/** The plans that `root` has where `init` writes them. Other YAML is skipped only beside a plan. */
export function plansIn(root: string): string[] {
  const files = globSync(`${plansFolder}{,/*}.{yaml,yml}`, { cwd: root }).sort();
  const plans = files.filter((file) => {
    const [first] = dirname(file) === plansFolder ? new Repository(root).declarations(file) : [];
    return first === undefined || !isForeignMap(first.value);
  });
  // A plan whose only key is misspelt must be refused, or the shipped manifests would pass for it.
  return plans.length > 0 ? plans : files;
}

/** The line above a setting. */
export type Comments = Readonly<Partial<Record<PlanFieldId, string>>>;

/** A plan with only these settings, so that the others keep their defaults. */
export function planText(
  path: string,
  values: PlanValues,
  comments: Comments,
  clients: readonly LeftOutClient[] = [],
  commentSign = '# ',
): string {
  const document = new Document({ apiVersion });
  // Only a flag may allow Helmfile to run.
  const ids = planFieldIds.filter((id) => values[id] !== undefined && `${id}` !== 'runHelmfile');
  for (const id of ids) {
    const field = planField(id);
    const keys = field.path.split('.');
    const value =
      id === 'manifests' ? values.manifests?.split('\n') : field.codec.toYaml(values[id]);
    document.setIn(keys, value);
    const section = document.getIn(keys.slice(0, -1));
    const pair = isMap(section) ? section.items.at(-1) : undefined;
    if (pair === undefined || comments[id] === undefined) continue;
    const key = isScalar(pair.key) ? pair.key : document.createNode(String(pair.key));
    key.commentBefore = ` ${comments[id]}`;
    pair.key = key;
  }
  document.commentBefore = [
    ` Run it with: redis-k8s-chaos run ${path}`,
    ' `redis-k8s-chaos plan` prints the other settings with their defaults.',
  ].join('\n');
  const { include, probes } = clientLines(clients);
  const block = (indent: string, lines: readonly string[]): string =>
    lines.map((line) => `${indent}${commentSign}${line}\n`).join('');
  const text = document.toString({ lineWidth: 0 });
  return (
    text.replace(/^ {2}onlyRedis: true\n/m, (line) => line + block('  ', include)) +
    block('', probes)
  );
}

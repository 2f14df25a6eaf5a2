import { Document, isMap, isScalar } from 'yaml';
import { apiVersion, planField, planFieldIds } from '../../plan/fields.ts';
import type { PlanFieldId, PlanValues } from '../../plan/plan-values.ts';

/** Not in the root, which may be the folder of the manifests or the chart. */
export const planPath = '.github/redis-chaos.yaml';

/** Where one of several plans goes. */
export function namedPlanPath(name: string): string {
  return `.github/redis-chaos/${name}.yaml`;
}

/** The line above a setting. */
export type Comments = Readonly<Partial<Record<PlanFieldId, string>>>;

/** A plan with only these settings, so that the others keep their defaults. */
export function planText(path: string, values: PlanValues, comments: Comments): string {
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
    ` Run it from the repository's root: redis-k8s-chaos run ${path}`,
    ' `redis-k8s-chaos plan` prints the other settings with their defaults.',
  ].join('\n');
  return document.toString({ lineWidth: 0 });
}

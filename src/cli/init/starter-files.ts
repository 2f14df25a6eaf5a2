import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Document, parseDocument } from 'yaml';
import { projectFolder } from '../../kube/shipped-files.ts';
import { planField, planFieldIds } from '../../plan/fields.ts';
import { apiVersion, type PlanValues } from '../../plan/plan-values.ts';
import { isBelow } from './candidates.ts';

/** Not in the root, which may be the folder of the manifests or the chart. */
export const planPath = '.github/redis-chaos.yaml';
export const workflowPath = '.github/workflows/redis-chaos.yml';

/** A plan with only these settings, so that the others keep their defaults. */
export function planText(values: PlanValues): string {
  const document = new Document({ apiVersion });
  for (const id of planFieldIds.filter((one) => values[one] !== undefined)) {
    const { path, codec } = planField(id);
    const value = id === 'manifests' ? values.manifests?.split('\n') : codec.toYaml(values[id]);
    document.setIn(path.split('.'), value);
  }
  document.commentBefore = [
    ` Run it from the repository's root: redis-k8s-chaos run ${planPath}`,
    ' `redis-k8s-chaos plan` prints the other settings with their defaults.',
  ].join('\n');
  return document.toString({ lineWidth: 0 });
}

/** A file, or a folder with all below it. */
export interface Watched {
  readonly path: string;
  readonly isFolder: boolean;
}

/**
 * The shipped example workflow, for the plan. The user's file names appear only in its path filter:
 * under `with`, GitHub would evaluate `${{ }}` in them.
 */
export function workflowText(action: string, watched: readonly Watched[]): string {
  const example = readFileSync(join(projectFolder(), 'workflows', 'pull-request.yml'), 'utf8');
  const document = parseDocument(example.replace(/^(#.*\n)+/, ''));
  const filters = watched
    .filter(({ path }) => !watched.some((one) => one.path !== path && isBelow(path, one.path)))
    .map(pathFilter);
  document.setIn(
    ['on', 'pull_request', 'paths'],
    [...new Set([...filters, planPath, workflowPath])],
  );
  const step = ['jobs', 'chaos', 'steps', 1];
  document.setIn([...step, 'uses'], document.createNode(action));
  document.setIn([...step, 'with'], { plan: planPath });
  document.commentBefore =
    ' A pull request that changes Redis has to survive the loss of a master.';
  return document.toString({ lineWidth: 0 });
}

/** Characters that may mean something in a filter or an expression become `*`, which matches them. */
function pathFilter({ path, isFolder }: Watched): string {
  if (path === '.') return '**';
  const literal = path.replaceAll(/[^\p{L}\p{N}_./@-]+/gu, '*');
  return isFolder ? `${literal}/**` : literal;
}

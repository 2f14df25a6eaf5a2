/** Writes a design as a folder, and gives the flags with which `run` takes it. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { stringify } from 'yaml';
import { battery } from '../../../src/model/suite.ts';
import { seededRandom } from '../../../src/platform/random.ts';
import { crashRow, type Design } from './bases.ts';
import { objectsOf } from './objects.ts';

export function writeSource(design: Design, dir: string): void {
  for (const [name, text] of filesOf(design)) {
    mkdirSync(dirname(join(dir, name)), { recursive: true });
    writeFileSync(join(dir, name), text);
  }
}

/** Kubernetes reads YAML 1.1, in which a bare `yes` is no string. */
function yaml(value: object): string {
  return stringify(value, { version: '1.1', aliasDuplicateObjects: false, lineWidth: 0 });
}

type File = readonly [name: string, text: string];

function filesOf(design: Design): File[] {
  const { orderSeed, release, image } = design;
  const random = orderSeed === undefined ? null : seededRandom(orderSeed);
  const documents = objectsOf(design).map(yaml);
  const byFile = Map.groupBy(random?.shuffle(documents) ?? documents, () => random?.below(3) ?? 0);
  const files = [...byFile].map(([at, texts]): File => [`part-${at}.yaml`, texts.join('---\n')]);
  if (release) {
    const template = (text: string): string =>
      text
        .replaceAll(`${release}-`, '{{ .Release.Name }}-')
        .replaceAll(image, '{{ .Values.image }}');
    return [
      ['Chart.yaml', yaml({ apiVersion: 'v2', name: design.name, version: '1.0.0' })],
      ['values.yaml', yaml({ image })],
      ...files.map(([name, text]): File => [`templates/${name}`, template(text)]),
    ];
  }
  if (!design.isKustomized) return files;
  const labels = [{ pairs: { environment: 'staging' }, includeSelectors: true }];
  return [
    ['kustomization.yaml', yaml({ resources: ['base'], labels })],
    ['base/kustomization.yaml', yaml({ resources: files.map(([name]) => name) })],
    ...files.map(([name, text]): File => [`base/${name}`, text]),
  ];
}

/** Only a plan can time a master's return. Writes one if needed, and gives it as an argument. */
export function writePlan({ row, returns }: Design, dir: string): string[] {
  if (!returns) return [];
  const faults = { steps: [{ fault: row, return: returns }] };
  writeFileSync(join(dir, 'plan.yaml'), yaml({ apiVersion: 'redis-k8s-chaos/v1', faults }));
  return ['plan.yaml'];
}

export function flagsOf(design: Design, dir: string): string[] {
  const { row, release, outageBudgetSeconds } = design;
  const entry = battery.find(({ id }) => id === row) ?? { fault: row, hold: 'auto' };
  const hasProbe = design.web && !design.isOnlyRedis;
  const isCrash = row === crashRow;
  const isShort = !design.hasDefaultLength;
  const flags = [
    release ? ['--chart', dir, '--release-name', release] : ['--manifests', dir],
    design.isOnlyRedis && ['--only-redis'],
    design.isLossStrict && ['--loss', 'strict'],
    isCrash ? ['--crash'] : row !== 'held-delete' && !design.returns && ['--fault', entry.fault],
    !isCrash && design.returns && ['--crash=false'],
    entry.hold === 'none' && ['--hold', 'none'],
    /^(node|zone)-/.test(row) && ['--zones', '3'],
    outageBudgetSeconds && ['--outage-budget', `${outageBudgetSeconds}s`],
    hasProbe && ['--probe', 'http://web/'],
    ['--rate', '40', '--client', 'none'],
    // With --failovers, a run leaves the crash out.
    isShort && !isCrash && !design.returns && ['--failovers', '1'],
    isShort && ['--data', '1Mi'],
    isShort && design.topology === 'cluster' && ['--form', 'tool'],
    // A probe needs the whole hold, and a Deployment's pod cannot be held.
    isShort && row === 'held-delete' && !hasProbe && !design.isDeployment && ['--away', '2s'],
  ];
  return flags.flatMap((words) => words || []);
}

/** The search does not run a templated Helmfile, so it has only its text to go by. */

import { posix } from 'node:path';
import { helmfileEnvironments } from '../../source/gitops/helmfile.ts';
import { Repository as ReleaseRepository } from '../../source/gitops/repository.ts';
import type { FoundSetup } from './found.ts';
import { pathFrom, type Repository } from './repository.ts';
import { chartNameOf, redisChart } from './signs.ts';
import { stageOfSite } from './stage.ts';

/** One for each release of a Redis chart, in each environment. */
export function templatedReleases(repository: Repository, file: string): FoundSetup[] {
  const text = repository.text(file);
  const releases = releaseTexts(text);
  const isRedis = (entry: string) => redisChart.test(chartNameOf(fieldOf(entry, 'chart') ?? ''));
  const own = releases.filter(isRedis);
  // A release may inherit its chart, and then the text does not tell which release it is.
  const entries = own.length > 0 ? own : text.split('\n').filter(isRedis).slice(0, 1);
  const environments = environmentsOf(repository, file);
  return entries.flatMap((entry) => {
    const name = /^[\w.-]+$/.exec(fieldOf(entry, 'name') ?? '')?.[0];
    const chart = pathFrom(posix.dirname(file), fieldOf(entry, 'chart') ?? '');
    const isLocal = chart !== null && repository.has(posix.join(chart, 'Chart.yaml'));
    return (environments.length > 0 ? environments : [undefined]).map((site) => ({
      kind: 'release',
      paths: [file],
      inputs: isLocal ? [file, chart] : [file],
      description: `Helmfile${name ? ` ${name}` : ''}: a template that names a Redis chart, read only with --run-helmfile`,
      ...(site && { site }),
      settings: {
        ...(name && releases.length > 1 && { releaseName: name }),
        ...(site && { helmfileEnvironment: site }),
      },
    }));
  });
}

/** `default` is left out where it is the only one, and where another is for production. */
function environmentsOf({ root }: Repository, file: string): string[] {
  const all = helmfileEnvironments(new ReleaseRepository(root, [file]), file);
  const named = all.filter((name) => name !== 'default');
  const hasProduction = named.some((name) => stageOfSite(name) === 'production');
  return named.length === 0 || hasProduction ? named : all;
}

/** The text of each item of `releases`. */
function releaseTexts(text: string): string[] {
  return text
    .replaceAll(/^ *(#|\{\{).*/gm, '')
    .split(/^(?=\w|---)/m)
    .filter((section) => section.startsWith('releases:'))
    .flatMap((section) => {
      const indent = /\n( *)\S/.exec(section)?.[1] ?? '';
      return section.split(new RegExp(`\\n(?=${indent}\\S)`)).slice(1);
    });
}

/** A field of the entry itself, not one of a map in it. */
function fieldOf(entry: string, key: string): string | undefined {
  const text = entry.replace(/^( *)-/, '$1 ');
  const indent = /^( *)\S/m.exec(text)?.[1] ?? '';
  const value = new RegExp(`^${indent}${key}:(.*)`, 'm').exec(text)?.[1];
  return value?.replaceAll(/ #.*|["']/g, '').trim();
}

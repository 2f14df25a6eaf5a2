import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { readChartArchive } from '../../kube/helm/chart-archive.ts';
import { Charts } from './charts.ts';
import type { FoundSetup } from './found.ts';
import { archiveFile, Repository } from './repository.ts';

/**
 * Searches each packed chart as a folder with the archive's name. An archive without values beside it
 * is often a package of a chart that the repository publishes, so it is listed only as a last resort.
 * @param others the other set-ups, of which a release stands for the archive that it installs
 */
export function findChartArchives(
  repository: Repository,
  charts: Charts,
  others: readonly FoundSetup[],
): FoundSetup[] {
  const { root, files } = repository;
  const isDependency = (file: string) =>
    posix.basename(posix.dirname(file)) === 'charts' && charts.owns(posix.dirname(file));
  const archives = files.filter((file) => archiveFile.test(file) && !isDependency(file));
  const found = archives.flatMap((archive) => {
    const texts = unpacked(root, archive);
    if (!texts.has(`${archive}/Chart.yaml`)) return [];
    const beside = repository.filesBelow(posix.dirname(archive)).filter((one) => !charts.owns(one));
    return new Charts(new Repository(root, [...texts.keys(), ...beside], texts))
      .find(others)
      .filter(({ paths }) => paths[0] === archive)
      .map((one) => ({ ...one, inputs: [archive] }));
  });
  const hasValues = ({ settings }: FoundSetup) => settings?.values !== undefined;
  const hasBetter = others.length > 0 || found.some(hasValues);
  return found.map((one) => (hasBetter && !hasValues(one) ? { ...one, isPart: true } : one));
}

/** Empty for a file that is no gzipped tar. */
function unpacked(root: string, archive: string): ReadonlyMap<string, string> {
  try {
    const { files } = readChartArchive(readFileSync(join(root, archive)));
    return new Map(files.map(([path, text]) => [path.replace(/^[^/]*/, () => archive), `${text}`]));
  } catch {
    return new Map();
  }
}

import { posix } from 'node:path';
import { objectName } from '../../kube/manifest-source.ts';
import { unsupportedServers } from '../../source/server/unsupported.ts';
import type { Charts } from './charts.ts';
import type { Unsupported } from './found.ts';
import type { Repository } from './repository.ts';
import { imagesIn } from './signs.ts';

const productWord = /dragonfly|keydb/i;

/** By the reference of an image or a chart. Another project is called Dragonfly too. */
export function unsupportedProduct(reference: string): Unsupported['product'] | null {
  const name = reference.split('/').at(-1)?.split(/[:@]/)[0];
  if (name === 'keydb') return 'KeyDB';
  return /^dragonfly(db)?$/.test(name ?? '') && reference.includes('dragonflydb')
    ? 'Dragonfly'
    : null;
}

/** The Dragonfly and KeyDB servers in manifests and charts. */
export function findUnsupported(
  repository: Repository,
  charts: Charts,
  manifests: readonly string[],
): Unsupported[] {
  const mentions = (file: string) => productWord.test(repository.text(file));
  const inManifests = manifests.filter(mentions).flatMap((file) =>
    unsupportedServers(repository.objects(file) ?? []).map(({ product, object }) => ({
      file,
      product,
      what: objectName(object),
    })),
  );
  const inCharts = [...charts.folders].flatMap((folder) => {
    const [file = '', values = ''] = ['Chart.yaml', 'values.yaml'].map((name) =>
      posix.join(folder, name),
    );
    if (!mentions(file) && !mentions(values)) return [];
    const references = [
      ...charts.dependenciesOf(folder).map(({ entry }) => `${entry.repository}/${entry.name}`),
      ...imagesIn(repository.map(values)).map(({ image }) => image),
    ];
    const product = references.map(unsupportedProduct).find(Boolean);
    return product ? [{ file, product, what: `chart ${folder}` }] : [];
  });
  return [...inManifests, ...inCharts];
}

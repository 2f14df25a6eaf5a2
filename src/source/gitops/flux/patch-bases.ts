import type { JsonMap } from '../../../model/json-value.ts';
import { type Declaration, nameOf, type Repository } from '../repository.ts';
import { Layout, type Route } from './layout.ts';
import { patchesOf } from './patches.ts';

export const helmReleaseGroup = 'helm.toolkit.fluxcd.io';

/** A HelmRelease, and the routes on which it is read. */
export interface RoutedRelease {
  readonly base: Declaration;
  readonly routes: readonly Route[];
}

const known = new WeakMap<JsonMap, Map<string | null, readonly RoutedRelease[]>>();

/**
 * The releases that a patch file stands for: the one of its name, or else those that its target
 * selects. None for a document that is no patch.
 */
export function basesOf(
  repository: Repository,
  patch: Pick<Declaration, 'file' | 'value'>,
  site: string | null,
): readonly RoutedRelease[] {
  const layout = Layout.of(repository);
  const owners = layout.patchedWith(patch.file);
  if (owners.length === 0) return [];
  const cached = known.get(patch.value)?.get(site);
  if (cached) return cached;
  // A route does not list its components.
  const mayApply = ({ overlays }: Route) =>
    owners.some((one) => one.value.kind === 'Component' || overlays.includes(one));
  const firstPatched = (namesakes: readonly Declaration[]) =>
    namesakes
      .flatMap((base) => {
        const routes = layout
          .routesOf(base.file, site)
          .filter(mayApply)
          .filter((route) =>
            patchesOf(repository, route, base).some(({ merge }) => merge === patch.value),
          );
        return routes.length > 0 ? { base, routes } : [];
      })
      .slice(0, 1);
  const releases = repository.byName('HelmRelease', helmReleaseGroup);
  const named = firstPatched(releases.get(nameOf(patch)) ?? []);
  const bases = named.length > 0 ? named : [...releases.values()].flatMap(firstPatched);
  known.set(patch.value, (known.get(patch.value) ?? new Map()).set(site, bases));
  return bases;
}

import { mergeKeys } from '../../kube/kustomize/origin.ts';
import { asList, asMap, canonicalJson, isMap } from '../../model/json-value.ts';

/** A strategic merge patch, extended by what turns `old` into `now`. */
export function extendedPatch(patch: unknown, old: unknown, now: unknown, field = ''): unknown {
  if (canonicalJson(old) === canonicalJson(now)) return patch;
  if (isMap(old) && isMap(now)) {
    const entries = Object.keys({ ...asMap(patch), ...old, ...now }).map((key) => [
      key,
      extendedPatch(asMap(patch)[key], old[key], now[key], key),
    ]);
    return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
  }
  const key = mergeKeys.get(field);
  if (key === undefined || !Array.isArray(old)) return now ?? null;
  const names = new Set([patch, now, old].flatMap(asList).map((item) => asMap(item)[key]));
  const items = [...names].map((name) => {
    const [own, before, after] = [patch, old, now].map((list) =>
      asList(list).find((item) => asMap(item)[key] === name),
    );
    const change = before && !after ? { $patch: 'delete' } : extendedPatch(own, before, after);
    return { [key]: name, ...asMap(change) };
  });
  // kustomize moves a patch's items to the front, so the containers before a changed one are named too.
  const isChange = (item: object) => Object.keys(item).length > 1;
  return /containers$/i.test(field)
    ? items.slice(0, items.findLastIndex(isChange) + 1)
    : items.filter(isChange);
}

/** Whether an operator has given running workloads what it gives a fresh install of the new set-up. */
import type { WorkloadDigests } from '../model/event/settings.ts';

/** One line for each field that a fresh install changes, and the upgrade has not. */
export interface Arrival {
  readonly missing: readonly string[];
  /** The differences that the operator may not have caused. */
  readonly undecided: readonly string[];
}

/** Whether a field is the size of a claim. That is kept in bytes, and not as a digest. */
export function isClaimSize(path: string): boolean {
  return /^spec\.volumeClaimTemplates.*\.storage$/.test(path);
}

export function compareWorkloads({
  base,
  upgraded,
  fresh,
}: Readonly<Record<'base' | 'upgraded' | 'fresh', WorkloadDigests>>): Arrival {
  const absent = Object.keys(fresh).filter((name) => !(name in upgraded));
  const surplus = Object.keys(upgraded).filter((name) => !(name in fresh));
  const unmatched = [
    ...absent.map((name) => `only a fresh install has ${name}`),
    ...surplus.map((name) => `a fresh install does not have ${name}`),
  ];
  const mayBeDrawn = absent.length === surplus.length;
  const missing = mayBeDrawn ? [] : unmatched;
  const undecided = mayBeDrawn
    ? unmatched.map((line) => `${line}, whose name may be generated`)
    : [];
  for (const [name, now] of Object.entries(upgraded)) {
    const wanted = fresh[name];
    if (wanted === undefined) continue;
    for (const path of Object.keys({ ...wanted, ...now })) {
      const [whole, explained] = wanted[path] ?? [];
      if ([now, base[name] ?? {}].some((side) => side[path]?.[0] === whole)) continue;
      const line = `${path} of ${name} is not as on a fresh install`;
      if (isClaimSize(path) && Number(whole) > Number(now[path]?.[0])) {
        undecided.push(`${line}, but the run's volumes cannot grow`);
      } else if (now[path]?.[1] === explained) undecided.push(`${line}, but may be generated`);
      else missing.push(line);
    }
  }
  return { missing, undecided };
}

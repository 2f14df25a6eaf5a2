const units = { Ki: 2 ** 10, Mi: 2 ** 20, Gi: 2 ** 30, Ti: 2 ** 40 } as const;

/** `0`, or a number with one of Kubernetes's binary suffixes. */
export const sizePattern = /^(?:0|(\d+(?:\.\d+)?) ?(Ki|Mi|Gi|Ti)B?)$/;

/** Reads a size such as `64Mi` or `1.5Gi` as whole bytes; null when it is none. */
export function parseSizeBytes(text: string): number | null {
  const match = sizePattern.exec(text);
  if (!match) return null;
  const [, number = '0', unit = 'Ki'] = match;
  return Math.round(Number(number) * units[unit as keyof typeof units]);
}

/** A size as a flag takes it, without rounding: `64Mi`. */
export function sizeArgument(bytes: number): string {
  if (bytes === 0) return '0';
  const [unit, factor] = Object.entries(units).findLast(([, one]) => bytes % one === 0) ?? [
    'Ki',
    units.Ki,
  ];
  return `${bytes / factor}${unit}`;
}

/** A size for people: `10 MiB`, `1.5 GiB`. */
export function formatBytes(bytes: number): string {
  const found = Object.entries(units).findLast(([, factor]) => bytes >= factor);
  return found ? `${Number((bytes / found[1]).toFixed(1))} ${found[0]}B` : `${bytes} B`;
}

/** For a manifest, rounded up to whole mebibytes. */
export function kubeQuantity(bytes: number): string {
  return sizeArgument(Math.ceil(bytes / units.Mi) * units.Mi);
}

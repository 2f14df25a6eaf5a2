/** The loss that a server's save rules allow in a crash. */

/** Once `changes` writes are unsaved, a snapshot begins at most `seconds` after the last one. */
export interface AllowedLoss {
  readonly changes: number;
  readonly seconds: number;
}

/**
 * The rules that bound the loss, by rising `changes` and falling `seconds`. Fewer writes than the
 * first one asks for stay unsaved for any time, so an empty list promises nothing.
 * @param save the answer to CONFIG GET save
 */
export function lossAllowedBy(save: string): readonly AllowedLoss[] {
  const rules = [...save.matchAll(/(\d+)\s+(\d+)/g)]
    .map(([, seconds, changes]) => ({
      changes: Math.max(1, Number(changes)),
      seconds: Number(seconds),
    }))
    .sort((a, b) => a.changes - b.changes || a.seconds - b.seconds);
  return rules.filter(({ seconds }, at) =>
    rules.slice(0, at).every((one) => seconds < one.seconds),
  );
}

/** `up to 1h of writes, or 5m once 100 are unsaved`; empty without a rule. */
export function allowedLossText(rules: readonly AllowedLoss[]): string {
  const parts = rules.flatMap(({ changes, seconds }, at) => {
    const [count, time] = [changes.toLocaleString('en'), periodText(seconds)];
    if (changes === 1) return `up to ${time} of writes`;
    if (at > 0) return `${time} once ${count} are unsaved`;
    return [`fewer than ${count} writes of any age`, `${time} of writes once ${count} are unsaved`];
  });
  return new Intl.ListFormat('en', { type: 'disjunction' }).format(parts);
}

function periodText(seconds: number): string {
  if (seconds % 3600 === 0) return `${seconds / 3600}h`;
  return seconds % 60 === 0 ? `${seconds / 60}m` : `${seconds}s`;
}

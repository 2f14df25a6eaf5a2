const unitMs: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000 };

/** Numbers with units, as in Go and Kubernetes. The plan's JSON Schema uses it too. */
export const durationPattern = /^(\d+(\.\d+)?(ms|s|m|h))+$/;

/**
 * Parses `500ms`, `1.5s`, `2m`, `1h`, `1m30s` to whole milliseconds; null when it is not a duration.
 * A number without a unit is refused, because the unit would be a guess.
 */
export function parseDurationMs(text: string): number | null {
  if (!durationPattern.test(text.trim())) return null;
  let ms = 0;
  for (const [, count, unit = ''] of text.matchAll(/([\d.]+)(ms|s|m|h)/g)) {
    ms += Number(count) * (unitMs[unit] ?? Number.NaN);
  }
  return Number.isSafeInteger(Math.round(ms)) ? Math.round(ms) : null;
}

/** `850ms`, `4.2s`, `2m5s`: for people. */
export function formatMs(ms: number): string {
  if (Math.abs(ms) < 1000) return `${Math.round(ms)}ms`;
  if (Math.abs(ms) < 60_000) return `${(ms / 1000).toFixed(1)}s`;
  const seconds = Math.round(ms / 1000);
  return `${Math.trunc(seconds / 60)}m${Math.abs(seconds % 60)}s`;
}

/** `   4.2s`: the time in front of a line of the progress, always of the same width. */
export function progressTime(ms: number): string {
  return `${(ms / 1000).toFixed(1).padStart(6)}s`;
}

/** A part of the run, µs since its start. */
export interface Span {
  readonly fromUs: number;
  readonly toUs: number;
}

/** How long a span lasts. A missing span lasts 0 ms. */
export function lengthMs(span: Span | null): number {
  return span === null ? 0 : (span.toUs - span.fromUs) / 1000;
}

/** `20.140 s`: a moment of the run, which can be found in events.ndjson by its `atUs`. */
export function momentText(us: number): string {
  return `${(us / 1e6).toFixed(3)} s`;
}

import type { Finding } from '../../model/verdict/finding.ts';
import { ofKind, type RunIndex } from '../run-index.ts';

export const ledgerUnread = (key: string) => `the ledger of ${key} could not be read completely`;
export const finalUnread = (key: string) => `the final value of ${key} could not be read`;

/**
 * Marks a finding when everything unknown is about keys whose owner did not answer after the drain.
 * Keys that were not asked about, or that lack only their ledger, do not count.
 */
export function unanswered(run: RunIndex, unknown: readonly string[]): Pick<Finding, 'unanswered'> {
  const silent = ofKind(run.events, 'counter-read').filter(
    ({ stage, error }) => stage === 'after' && error !== null,
  );
  const texts = new Set(silent.flatMap(({ key }) => [ledgerUnread(key), finalUnread(key)]));
  const all = unknown.length > 0 && unknown.every((text) => texts.has(text));
  return all ? { unanswered: true } : {};
}

/** Operation ids that appear twice in the history, which then cannot be joined with a ledger. */
export function repeatedIds({ history }: RunIndex): readonly string[] {
  const { repeated } = history.ids;
  return repeated === 0 ? [] : [`${repeated} operation ids appear in the history more than once`];
}

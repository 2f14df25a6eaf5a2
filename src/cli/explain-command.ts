import { causes } from '../checker/causes/catalogue.ts';
import { type Advice, variants } from '../checker/fixes/advice.ts';
import { exampleFix } from '../checker/fixes/tailor.ts';
import { type WarningId, warningCatalogue } from '../checker/warnings/catalogue.ts';
import { builtFaults, classOfRow, findFault } from '../fault/catalogue.ts';
import { faultLimits } from '../fault/limits.ts';
import { lintRules } from '../lint/catalogue.ts';
import { severityText } from '../lint/severity.ts';
import { UsageError } from '../model/errors.ts';
import type { FaultName } from '../model/fault.ts';
import { verdictStepIds } from '../model/schema/names.ts';
import { battery } from '../model/suite.ts';
import { closestName } from '../model/text/suggestion.ts';
import { checkIds, checkTraits } from '../model/verdict/checks.ts';
import { fixLines } from '../report/text/fix-text.ts';
import { faultFacts } from './fault-facts.ts';
import { checkLimits, ruleLimits, warningLimits } from './limits.ts';

interface Topic {
  readonly id: string;
  readonly kind:
    | 'fault'
    | 'suite row'
    | 'check'
    | 'cause'
    | 'warning'
    | 'lint rule'
    | 'verdict step';
  readonly lines: readonly string[];
}

const maxSuggestions = 5;

/** The steps that `--verbose` names after "changed by". */
const verdictSteps: Readonly<Record<(typeof verdictStepIds)[number], string>> = {
  'host-stall':
    'A failure is inconclusive if a lack of CPU explains it. Run again with more CPU, or with the flags that the result names.',
  'missing-evidence': 'A result is inconclusive if it depends on something that was not observed.',
  claims: 'Unavailability is excused after a fault that --claims does not cover.',
  'earlier-damage': 'A failure is inconclusive if it follows from an excused one.',
  'refused-connection':
    'A failure is inconclusive if a connection that provider.confine refused, or a Service that was not exposed, explains it.',
  'snapshot-changes': 'A failure is inconclusive if what init --snapshot changed may explain it.',
  repeat: 'An inconclusive result does not count if another attempt at the fault decided it.',
  'expected-failure': 'A failure that --must-fail asks for is excused.',
};

/**
 * `explain ID`: everything that has this id, because a cause, a warning and a lint rule may share one.
 * @throws UsageError (exit 64) for an unknown id, naming those that are near it
 */
export function explainText(id: string): string {
  const found = topics().filter((topic) => topic.id === id);
  if (found.length === 0) throw unknownId(id, explainedIds());
  return found.map(({ kind, lines }) => `${id} (${kind})\n\n${lines.join('\n')}\n`).join('\n');
}

/** Every id that `explain` knows, once. */
export function explainedIds(): readonly string[] {
  return [...new Set(topics().map(({ id }) => id))];
}

function topics(): readonly Topic[] {
  return [
    ...builtFaults.map((id): Topic => ({ id, kind: 'fault', lines: faultLines(id) })),
    ...battery.flatMap((row): Topic[] => {
      const lines = [
        `${row.summary}.`,
        `Fault: ${row.fault}`,
        `Class, for --claims: ${classOfRow(row)}`,
        'See docs/reference/suite.md',
      ];
      return row.summary ? [{ id: row.id, kind: 'suite row', lines }] : [];
    }),
    ...checkIds.map((id): Topic => {
      const own = causes.filter(({ checks }) => checks.includes(id));
      const lines = own.flatMap((cause) => [`  ${cause.id}`, `    fix: ${cause.fix.summary}`]);
      const fixes =
        own.length === 0
          ? ['It has no causes in the catalogue: its result in the report says what was seen.']
          : ['Its causes; explain CAUSE has the snippet of each:', ...lines];
      return {
        id,
        kind: 'check',
        lines: [
          `Passes when ${checkTraits[id].passesWhen}.`,
          ...limitLines(checkLimits[id]),
          '',
          ...fixes,
        ],
      };
    }),
    ...causes.map((cause): Topic => {
      const { id, explanation, checks, fix } = cause;
      const evidence =
        'shownBy' in cause
          ? cause.shownBy
          : `${cause.suggestedBy}. That makes it a guess; to decide, ${cause.toDecide}`;
      const about = [`${explanation}.`, `Evidence: ${evidence}.`, `Checks: ${checks.join(', ')}`];
      return { id, kind: 'cause', lines: [...about, ...adviceLines(fix)] };
    }),
    ...Object.entries(warningCatalogue).map(([id, { summary, fix }]): Topic => {
      const limits = limitLines(warningLimits[id as WarningId]);
      const lines = [`Seen: ${summary}.`, ...limits, ...adviceLines(fix)];
      return { id, kind: 'warning', lines };
    }),
    ...lintRules.map(({ id, severity, description, fix }): Topic => {
      const lines = [`Finds: ${description}.`, `Severity: ${severityText(severity)}.`];
      return {
        id,
        kind: 'lint rule',
        lines: [...lines, ...limitLines(ruleLimits[id]), '', ...fixLines(exampleFix(fix))],
      };
    }),
    ...verdictStepIds.map((id): Topic => {
      const lines = [verdictSteps[id], 'See docs/verdict.md#what-may-change-a-finding'];
      return { id, kind: 'verdict step', lines };
    }),
  ];
}

function faultLines(name: FaultName): readonly string[] {
  const fault = findFault(name);
  const { providers, allowedLoss } = faultFacts(fault);
  return [
    `${fault.summary}.`,
    `Providers: ${providers}`,
    ...(fault.harmless ? [] : [`Class, for --claims: ${fault.class}`]),
    `Allowed loss: ${allowedLoss}`,
    ...(fault.byDesign ? [`Fails by design: ${fault.byDesign.join(', ')}`] : []),
    ...limitLines(faultLimits[name]),
  ];
}

function limitLines(limits: readonly string[] | undefined): readonly string[] {
  return limits ? ['', 'Limits:', ...limits.map((limit) => `  - ${limit}`)] : [];
}

function adviceLines(general: Advice): readonly string[] {
  const linesOf = (advice: Advice, indent = '') => fixLines(exampleFix(advice), indent);
  const special = Object.entries(variants).flatMap(([name, title]) => {
    const advice = general[name as keyof typeof variants];
    return advice ? ['', `${title}:`, ...linesOf(advice, '  ')] : [];
  });
  return ['', ...linesOf(general), ...special];
}

/** Near are a misspelt id, and those that have every word that was typed. */
function unknownId(typed: string, ids: readonly string[]): UsageError {
  const words = typed.toLowerCase().match(/[a-z0-9]+/g) ?? [];
  const containing = ids.filter(
    (id) => words.length > 0 && words.every((word) => id.includes(word)),
  );
  const near = [...new Set([closestName(typed, ids) ?? [], containing].flat())];
  const hint =
    near.length > 0
      ? `did you mean ${near.slice(0, maxSuggestions).join(', ')}?`
      : 'a report has the ids, and explain CHECK lists the causes of a check';
  return new UsageError(
    `explain: ${JSON.stringify(typed)} is no fault, check, cause, warning or lint rule; ${hint}`,
  );
}

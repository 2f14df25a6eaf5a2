import { causes } from '../../src/checker/causes/catalogue.ts';
import { type WarningId, warningCatalogue } from '../../src/checker/warnings/catalogue.ts';
import { ruleLimits, warningLimits } from '../../src/cli/limits.ts';
import { lintRules } from '../../src/lint/catalogue.ts';
import { severityText } from '../../src/lint/severity.ts';

/** Every cause. Its evidence is left to `explain`. */
export function causeEntries(): string {
  const entries = causes.map(({ id, explanation, fix, ...cause }) =>
    entry(id, explanation, {
      ...('toDecide' in cause && { 'A guess': prose(`To decide, ${cause.toDecide}`) }),
      Fix: prose(fix.summary),
      ...(id in warningCatalogue && {
        'Same id': `[a warning](warnings.md#${id}), which has its own meaning`,
      }),
    }),
  );
  return `${entries.join('')}\n`;
}

/** Every warning of this version. */
export function warningEntries(): string {
  const entries = Object.entries(warningCatalogue).map(([id, { summary, fix }]) =>
    entry(id, sentence(summary), {
      Fix: prose(fix.summary),
      ...(causes.some((cause) => cause.id === id) && {
        'Same id': `[a cause](causes.md#${id}), which has its own meaning`,
      }),
    }).concat(limitItems(warningLimits[id as WarningId])),
  );
  return `${entries.join('')}\n`;
}

/** Every lint rule of this version. */
export function lintEntries(): string {
  const entries = lintRules.map(({ id, severity, description, fix }) =>
    entry(id, `Finds: ${description}`, {
      Severity: prose(severityText(severity)),
      Fix: prose(fix.summary),
    }).concat(limitItems(ruleLimits[id])),
  );
  return `${entries.join('')}\n`;
}

/** The heading is the bare id, because reports link to it (src/model/text/manual-link.ts). */
function entry(id: string, meaning: string, facts: Readonly<Record<string, string>>): string {
  const items = Object.entries(facts).map(([label, text]) => `- **${label}:** ${text}.\n`);
  return `\n### ${id}\n\n${prose(meaning)}.\n\n${items.join('')}`;
}

function limitItems(limits: readonly string[] = []): string {
  return limits.map((limit) => `- **Limit:** ${limit}\n`).join('');
}

function sentence(text: string): string {
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}`;
}

/** Plain text as Markdown. */
function prose(text: string): string {
  return text.replaceAll(/[\\*<[$]/g, '\\$&');
}

/** The last screen of `fix`. */

import { join, relative, resolve } from 'node:path';
import { needsNewClaims } from '../kube/hardened.ts';
import { shellWord } from '../model/text/shell-word.ts';
import { answerLabels } from '../report/answers/answers.ts';
import { briefFile } from '../report/brief.ts';
import { assumptionLines } from '../report/text/assumptions.ts';
import { diagnosticLines } from '../report/text/diagnostics-text.ts';
import { fixLines, placeText } from '../report/text/fix-text.ts';
import { plural } from '../report/text/plural.ts';
import { type Line, labelled, verdictTones } from '../report/text/terminal-lines.ts';
import type {
  FixChange,
  FixPatch,
  FixReplacement,
  FixResult,
  FixRun,
  LeftFinding,
} from './result.ts';

/** @param userFolder where the user will paste the command that applies the patch */
export function fixResultLines(result: FixResult, userFolder = '.'): readonly Line[] {
  const { verdict, reasons, questions, changes, runs, left, notes, patch, cure, only } = result;
  const { replacement } = result;
  const changesOf = (isCure: boolean): readonly Line[] =>
    changes.flatMap((change, index) =>
      change.isCure === isCure ? changeLines(change, index) : [],
    );
  const costs = (cure?.costs ?? []).flatMap((cost) => labelled('  cost: ', cost, { tone: 'open' }));
  const isUnasked = ({ id, severity, whyLeft }: LeftFinding): boolean =>
    only !== null && !only.includes(id) && severity !== 'error' && whyLeft === undefined;
  const context = [
    ...section('Answer this first', questions.flatMap(questionLines)),
    ...section(cureTitle(result), [...changesOf(true), ...costs]),
    ...section(cure || !only ? 'Hardening' : 'Changes', changesOf(false)),
    ...section('Needs a migration where it already runs', migrationLines(result)),
    ...section(
      patch ? 'Left, with the patch applied' : 'Left',
      left.filter((one) => !isUnasked(one)).flatMap(leftLines),
    ),
    ...section(
      'Warnings that --only leaves out',
      left
        .filter(isUnasked)
        .flatMap(({ id, message, fix }) =>
          labelled('  - ', `${id}${fix?.place ? ` (${fix.place.object})` : ''}: ${message}`),
        ),
    ),
    ...section(
      replacementTitle,
      replacement ? replacementTexts(replacement).flatMap((text) => labelled('  - ', text)) : [],
    ),
    ...section('Runs', runLines(runs)),
    ...notes.flatMap((note) => labelled('note: ', note)),
  ];
  const tone = isQualified(result) ? 'open' : verdictTones[verdict];
  const answer = [
    ...labelled(`${verdict.toUpperCase()}: `, headline(result), { tone }),
    ...[...effectTexts(result), ...reasons].flatMap((reason) => labelled('  - ', reason)),
    ...assumptionLines(result.assumes).flatMap((line) => labelled('  - ', line)),
    ...(verdict === 'fail' && patch && left.some(isUnasked)
      ? ['  - a change that --only leaves out may be needed too; run fix without that flag']
      : []),
    ...(context.length > 0 ? [''] : []),
  ];
  return [
    ...answer,
    ...context,
    ...cureLines(result),
    ...(patch ? patchLines(patch, userFolder) : []),
    ...nextSteps(result).flatMap((step) => labelled('next:  ', step)),
    ...(result.page ? [`page: ${result.page}`] : []),
  ];
}

export function cureTitle({ patch }: FixResult): string {
  return patch?.refutedBy || patch?.isHarmful ? 'Tried' : 'Cure';
}

/** What a refuted patch changed. */
export function effectTexts({ patch, runs }: FixResult): readonly string[] {
  const [before] = runs;
  const after = runs.findLast(({ verdict }) => verdict === 'fail');
  if (!patch?.refutedBy || !before || !after) return [];
  return [
    `writes lost: ${before.rpo} without the patch, ${after.rpo} with it`,
    `write outage: ${before.rto} without the patch, ${after.rto} with it`,
  ];
}

/** What to do about a failure that no remedy has ended. */
export function nextSteps({ runs, left, replacement }: FixResult): readonly string[] {
  const failed = runs.findLast(({ verdict }) => verdict === 'fail');
  if (!failed || !left.some(({ source }) => source === 'cause')) return [];
  return [
    `read ${join(failed.reportDir, briefFile)}, edit your files, and judge the edit with fix --base HEAD`,
    ...(replacement ? [`or move to ${replacement.path}, which passes, and needs new claims`] : []),
  ];
}

export const replacementTitle = 'A replacement, which is no cure of your files';

export function replacementTexts(replacement: FixReplacement): readonly string[] {
  const { path, migration, reportDir, cautions, replaces, dropped, clients, notes } = replacement;
  const ofClients = clients.map((one) => `this client must change: ${one}`);
  return [
    `${needsNewClaims}; where Redis already runs, read ${migration} first`,
    ...cautions,
    `${path} has that set-up under your names, and passed the default faults in ${reportDir}`,
    `add it to your files, and remove these from them: ${replaces.join(', ')}; keep the old claims until the data has moved`,
    ...dropped.map((one) => `dropped: ${one}`),
    ...(clients.length > 0
      ? ofClients
      : [
          'the run found no client that must change, but it tries only the addresses in your files that lead to this Redis',
        ]),
    ...notes,
  ];
}

/** Whether the headline has a reservation about a pass. */
export function isQualified({ verdict, patch, migrations, left }: FixResult): boolean {
  return verdict === 'pass' && (patch?.isVerified === false || migrations.length + left.length > 0);
}

function section(title: string, lines: readonly Line[]): readonly Line[] {
  return lines.length === 0 ? [] : [{ mark: title, tone: 'heading', rest: '' }, ...lines, ''];
}

export function headline({
  verdict,
  runs,
  patch,
  cure,
  changes,
  migrations,
  left,
}: FixResult): string {
  const errors = left.filter(({ severity }) => severity === 'error').length;
  const counts = [
    ...(errors > 0 ? [plural(errors, 'error')] : []),
    ...(left.length > errors ? [plural(left.length - errors, 'warning')] : []),
  ];
  const rest = counts.length > 0 ? `; ${counts.join(' and ')} left` : '';
  if (patch === null) return `no patch${rest || ', and no finding'}`;
  if (patch.isHarmful) return 'the patch does harm; do not apply it';
  if (patch.refutedBy)
    return `not cured: with the patch, the run still fails ${patch.refutedBy.join(', ')}`;
  const needsMigration = migrations.length > 0;
  const verified = needsMigration ? 'verified on a fresh install' : 'verified';
  const state = patch.isVerified ? verified : 'which is not verified';
  const passes = runs.length === 0 ? 'lint finds no error with' : 'the plan passes with';
  const lead = verdict === 'pass' && !patch.isVerified ? `${passes} ` : '';
  return `${lead}a ${cure?.diff === patch.diff && !left.some(({ source }) => source === 'cause') ? 'cure' : 'patch'} ${lead ? 'of' : 'with'} ${plural(changes.length, 'change')}, ${state}${needsMigration ? '; it needs a migration' : ''}${rest}`;
}

/** A question's later lines are to be pasted, so they are not wrapped. */
function questionLines(question: string): readonly Line[] {
  const [text = '', ...code] = question.split('\n');
  return [...labelled('  ', text), ...code.map((line) => `    ${line}`)];
}

function migrationLines({ migrations, procedure, patch }: FixResult): readonly Line[] {
  if (procedure === null || patch?.refutedBy) return [];
  return [
    ...migrations.flatMap(({ reason }) => labelled('  - ', reason)),
    ...labelled('  ', procedure.summary),
    `  steps: ${procedure.path}`,
  ];
}

function cureLines({ cure, patch }: FixResult): readonly Line[] {
  if (cure === null || patch?.refutedBy) return [];
  if (cure.diff === patch?.diff)
    return [`cure:  ${cure.path} equals ${patch.path}, because nothing was added to the cure`];
  if (patch?.isWritten) return [];
  const migration = cure.needsMigration ? ', and writes the migration that it needs' : '';
  return labelled(
    'cure:  ',
    `${cure.path} has the cure alone, which has not run alone; --only cure verifies it${migration}`,
  );
}

const proofTexts = {
  run: 'a run had this finding, and the run with the patch does not',
  lint: 'lint only',
  nothing: 'nothing shows that this change helps',
} as const;

/** Why a change was made, where, and what shows that it helps. */
export function changeFields(change: FixChange): readonly (readonly [string, string])[] {
  const { findings, places, sideEffects, provedBy, settings } = change;
  const evidence = settings.map(
    (one) =>
      `${one.name} is ${one.state === 'confirmed' ? 'in force' : one.state}: ${one.evidence}`,
  );
  return Object.entries({
    why: whyTexts(findings),
    at: places.map(placeText),
    also: sideEffects,
    proof: [[proofTexts[provedBy], ...evidence].join('; ')],
  }).flatMap(([label, texts]) => [...new Set(texts)].map((text) => [label, text] as const));
}

function changeLines(change: FixChange, index: number): readonly Line[] {
  return [
    ...labelled(`${index + 1}. `.padStart(5), `${change.workload}: ${change.title}`),
    ...changeFields(change).flatMap(([label, text]) => labelled(`     ${label}:`.padEnd(12), text)),
  ];
}

/** Gives a mistake once, although a lint rule and a run's cause may both name that mistake. */
function whyTexts(findings: FixChange['findings']): readonly string[] {
  const causes = findings.filter(({ source }) => source === 'cause');
  const [rule, other] = findings.filter(({ source }) => source === 'lint');
  const isOne = causes.length > 0 && rule !== undefined && other === undefined;
  return findings.flatMap((one) => {
    if (isOne && causes.includes(one)) return [];
    const ofRun = [...new Set(causes.map(({ id }) => id))].join(', ');
    return `${one.message} (${one.id}${isOne && one === rule ? `; the run saw it as ${ofRun}` : ''})`;
  });
}

function leftLines({ id, severity, message, exits, whyLeft, fix }: LeftFinding): readonly Line[] {
  return [
    ...labelled('  - ', `${id}${severity === 'error' ? ' (error)' : ''}: ${message}`),
    ...diagnosticLines(exits, '    '),
    ...(whyLeft ? labelled('    not patched: ', whyLeft) : []),
    ...fixLines(fix, '    '),
  ];
}

function runLines(runs: readonly FixRun[]): readonly Line[] {
  if (runs.length === 0) return [];
  const rows = [
    ['', answerLabels.verdict, answerLabels.outage, answerLabels.losses, 'Report'],
    ...runs.map(({ name, verdict, rto, rpo, reportDir }) => [name, verdict, rto, rpo, reportDir]),
  ];
  const width = (column: number): number =>
    Math.max(...rows.map((row) => row[column]?.length ?? 0));
  const wide = rows.map((row) =>
    row
      .map((cell, column) => `  ${cell.padEnd(width(column))}`)
      .join('')
      .trimEnd(),
  );
  const narrow = runs.flatMap(({ name, verdict, rto, rpo, reportDir }) => [
    `  ${name}: ${verdict}; write outage: ${rto}; writes lost: ${rpo}`,
    `    ${reportDir}`,
  ]);
  return [{ wide, narrow }];
}

function patchLines(
  { path, root, files, isHarmful, refutedBy, isWritten, whyNotWritten }: FixPatch,
  userFolder: string,
): readonly Line[] {
  if (isHarmful || refutedBy) return [`patch, only to read: ${path}`];
  if (isWritten) return [`patch: ${path}`, `written: ${files.join(', ')}`];
  // In a subfolder, git skips the files outside it without a word.
  const up = relative(userFolder, root);
  const words = up === '' ? ['apply', path] : ['-C', up, 'apply', resolve(path)];
  return [
    ...(whyNotWritten ? labelled('not written: ', whyNotWritten, { tone: 'open' }) : []),
    `patch: ${path}`,
    `apply: git ${words.map(shellWord).join(' ')}`,
  ];
}

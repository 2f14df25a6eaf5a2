import { closedSet, count, flag, list, object, oneOf, optional, text } from './nodes.ts';

export const snippet = object(
  'Written for this set-up where its manifests show enough, and otherwise an example to adapt',
  {
    language: oneOf(
      ['yaml', 'redis.conf', 'sentinel.conf', 'shell', 'javascript', 'python', 'go', 'java'],
      'What the text is written in',
    ),
    text: text('The lines, without a final line break'),
  },
);

const place = object('Where to make the change', {
  object: text('Kind and name of the object: StatefulSet redis'),
  file: optional(
    text(
      'The manifest, the template of a local chart, or else the values file; left out when there is none',
    ),
  ),
  line: optional(count('Line in that file, from 1; left out when it is not known')),
  template: optional(
    text('The template that renders it, where that is in an archive or a download'),
  ),
  value: optional(text('The value of the chart whose change alters it, as --set names it')),
});

const remedy = object('The mechanical correction that a patch can be made from', {
  id: text('Id of the remedy'),
  servers: list(
    object('A server or Sentinel', {
      workload: text('Name of its workload'),
      container: text('Name of its container'),
    }),
    'Those that it applies to',
  ),
  otherwise: optional(text('Id of the remedy to try where the files do not allow this one')),
});

export const fix = object('What to change', {
  summary: text('One sentence, without a final period'),
  snippet: optional(snippet),
  place: optional(place),
  remedy: optional(remedy),
  withheld: optional(
    oneOf(
      ['in-force', 'broken-part', 'version', 'dependent', 'refuted', 'unknown-cause'],
      'Why no fix is known; left out when the summary has one',
    ),
  ),
});

const verification = object('With --verify-fix: the same run on the patched manifests', {
  verdict: closedSet(['pass', 'fail', 'inconclusive', 'error'], 'Its verdict; pass: the fix works'),
  reasons: list(text('One reason'), 'Reasons for that verdict, the decisive one first'),
  reportDir: optional(text('Its report, below this folder; left out when it did not start')),
});

export const patch = object('The fixes that are mechanical edits of the manifests', {
  file: text('The patch in the report folder, for git apply'),
  files: list(text('Path from the root of its repository'), 'The files that it changes'),
  diff: optional(text('The content of the patch')),
  changes: list(
    object('One correction', {
      cause: text('Id of the cause or the lint error that it removes'),
      summary: text('One sentence, without a final period'),
      place: optional(place),
      snippet: optional(snippet),
    }),
    'What it changes',
  ),
  notAddressed: optional(
    list(
      object('One failure', {
        check: text('Id of the failed check'),
        cause: optional(text('Id of its cause; left out when none is known')),
      }),
      'Failures whose cause it does not correct, or only in part; with any, the patch is partial',
    ),
  ),
  migrations: optional(
    list(
      object('One migration', {
        reason: text('Why a plain rollout loses data or is refused'),
        steps: list(
          text('One step, without a final period'),
          'What to do; the steps of all entries, in order, are one procedure',
        ),
      }),
      'What the patch needs where Redis already runs',
    ),
  ),
  procedure: optional(
    object('The one procedure for those migrations', {
      file: text('The file in the report folder that has its steps'),
      summary: text('One or two sentences'),
      isTested: flag('Whether it is a tested procedure; otherwise its steps only take a copy'),
    }),
  ),
  costs: optional(list(text('One line'), 'The pods, storage and memory that the patch adds')),
  verification: optional(verification),
});

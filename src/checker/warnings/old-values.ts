import { shortened } from '../../model/verdict/evidence-lines.ts';
import { inWorkload } from '../fixes/advice.ts';
import { restartOnChange } from '../fixes/restart-on-change.ts';
import { ofKind, type RunIndex } from '../run-index.ts';
import { uncomparedSettings } from '../structure/fresh-install.ts';
import type { Occurrence, WarningEntry } from './warning.ts';

export const oldValueWarnings = {
  'server-keeps-old-values': {
    summary:
      'after an upgrade a server had its old password, certificate or settings until the run restarted it',
    detect: serversWithOldValues,
    fix: { ...restartOnChange, at: inWorkload },
  },
  'settings-not-compared': {
    summary:
      'after the upgrade from the base, some settings could not be compared with a fresh install',
    detect: settingsLeftOut,
    fix: {
      summary:
        "Confirm the changed settings on the servers after the rollout; if a server refused to tell them, allow the run's user CONFIG GET and SENTINEL CONFIG GET",
      at: [],
    },
  },
} satisfies Record<string, WarningEntry>;

function settingsLeftOut(run: RunIndex): readonly Occurrence[] {
  const lines = uncomparedSettings(run);
  if (lines.length === 0) return [];
  const message = `The run does not show that every changed setting reaches the running servers: ${lines[0]}`;
  return [{ message, evidence: shortened(lines) }];
}

function serversWithOldValues({ events }: Pick<RunIndex, 'events'>): readonly Occurrence[] {
  const kept = [
    ...ofKind(events, 'first-step')
      .flatMap(({ rejections }) => rejections)
      .flatMap(({ pod, password }) => (password === 'new' ? { pod, names: ['password'] } : [])),
    ...ofKind(events, 'old-values'),
  ];
  if (kept.length === 0) return [];
  const all = new Set(kept.flatMap(({ names }) => names));
  return [
    {
      message: `After the upgrade a server still ran with old values (${[...all].join(', ')}). In production the new ones take effect only at its next restart`,
      evidence: kept.map(({ pod, names }) => `${pod} kept its old ${names.join(', ')}`),
    },
  ];
}

import type { ScriptGoal } from '../../remedy/script-goal.ts';
import type { Server } from '../../source/server/server.ts';
import { lineAt } from '../edits.ts';
import { type Reading, stateOf, unreachable } from './reading.ts';

export function readScript({ lines }: ScriptGoal, { launch, start }: Server): Reading {
  const from = launch && !launch.wordOrigins ? lineAt(launch.origin) : null;
  if (launch === null || from === null) return unreachable;
  const { origin } = launch;
  const indent = /^\s*/.exec(from)?.[0];
  const to = [...lines.map((line) => `${indent}${line}`), from];
  return {
    state: stateOf(lines.every((line) => start.text.includes(line.trim()))),
    edits: from.trim() === launch.text.trim() ? [{ kind: 'line', origin, from, to }] : null,
    mayChange: [origin],
  };
}

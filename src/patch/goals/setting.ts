import type { SettingGoal } from '../../remedy/goal.ts';
import { likelyLines } from '../../source/server/likely.ts';
import { below } from '../../source/server/pod.ts';
import type { Server } from '../../source/server/server.ts';
import { setDirective } from '../edits.ts';
import type { Reading } from './reading.ts';

export function readSetting({ name, value, variable }: SettingGoal, server: Server): Reading {
  const hasValue = likelyLines(server, name).at(-1)?.words.join(' ') === value;
  const ifThere = server.setting(name).state === 'hidden' ? 'likely' : 'met';
  return {
    state: hasValue ? ifThere : 'unmet',
    edits: variable ? null : setDirective(server, name, value),
    mayChange: server.containers
      .filter((one) => one.isInit || one === server.container)
      .flatMap(({ origin, files }) => [
        ...['command', 'args', 'env'].map((field) => below(origin, field)),
        ...[...files.values()].map((file) => file.origin),
      ]),
  };
}

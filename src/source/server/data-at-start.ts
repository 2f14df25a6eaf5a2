/** What the commands before a server's start may do to its data files. */
import { posix } from 'node:path';
import { asList } from '../../model/json-value.ts';
import { mayRemove, pathsInPod } from '../parts/removed-files.ts';
import { likelyLines } from './likely.ts';
import { mountAt } from './pod.ts';
import type { Server } from './server.ts';
import { type Step, serverProgram } from './trace.ts';

const defaultNames = {
  dbfilename: 'dump.rdb',
  appendfilename: 'appendonly.aof',
  appenddirname: 'appendonlydir',
} as const;

export type FileSetting = keyof typeof defaultNames;

export function likelyFileName(server: Server, setting: FileSetting): string {
  return likelyLines(server, setting).at(-1)?.words[0] ?? defaultNames[setting];
}

export function mayClearData(server: Server, folder: string): boolean {
  const { beforeStart, containers, container } = server;
  const aof = likelyFileName(server, 'appendfilename');
  const manifest = `${likelyFileName(server, 'appenddirname')}/${aof}.manifest`;
  const names = [likelyFileName(server, 'dbfilename'), aof, manifest];
  const files = names.map((name) => posix.join(folder, name));
  return mayRemove([beforeStart.text], containers, container.name, files);
}

/** Programs that cannot bring a snapshot. Any other one that is given the data folder may. */
const bringsNoData =
  /^(\[\[?|test|ls|find|mkdir|chown|chmod|rm|echo|printf|export|set|\w+\+?=.*|)$/;

/** No run can decide this, because only production has the backup. */
export function mayRestoreData(server: Server, folder: string): boolean {
  const { beforeStart, containers, container } = server;
  const folders = pathsInPod(containers, container.name, folder);
  const snapshot = likelyFileName(server, 'dbfilename');
  const namesData = (word: string): boolean =>
    posix.basename(word).startsWith(snapshot) ||
    folders.includes(word.replace(/^--[\w-]+=/, '').replace(/\/\.?$/, ''));
  const copiesMountedFile = ({ program, words }: Step): boolean =>
    program === 'cp' && words.some((word) => containers.some(({ files }) => files.has(word)));
  const mayBring = (step: Step): boolean =>
    !bringsNoData.test(step.program) &&
    !serverProgram.test(step.program) &&
    !copiesMountedFile(step) &&
    [...step.words.slice(1), step.output ?? ''].some(namesData);
  const volume = mountAt(container, folder)?.name;
  const hasUnreadInit = containers.some(
    (one) =>
      one.isInit &&
      [one.spec.command, one.spec.args].flatMap(asList).length === 0 &&
      folders.some((path) => volume !== undefined && mountAt(one, path)?.name === volume),
  );
  return hasUnreadInit || beforeStart.steps.some(mayBring);
}

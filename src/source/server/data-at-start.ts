/** What the commands before a server's start may do to its data files. */

import { posix } from 'node:path';
import { isPersistent, mountAt } from '../../kube/resolved/mounts.ts';
import type { Container } from '../../kube/resolved/pod.ts';
import { mayRemove, pathsInPod } from '../parts/removed-files.ts';
import { likelyFileName } from './likely.ts';
import type { Server } from './server.ts';
import { type Step, serverProgram, traceStart } from './trace.ts';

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

/** Programs whose operands show which files they write. */
const worksOnOperands = /^(sh|bash|cd|cp|mv|cat|sed|touch|sleep|sysctl|id|true|exit)$/;

/** No run can decide this, because only production has the backup. */
export function mayRestoreData(server: Server, folder: string): boolean {
  const { beforeStart, containers, container } = server;
  const folders = pathsInPod(containers, container.name, folder);
  const snapshot = likelyFileName(server, 'dbfilename');
  const volume = mountAt(container, folder)?.name;
  const isOnOtherDisk = (path: string): boolean =>
    containers.some((one) => isPersistent(one, path) && mountAt(one, path)?.name !== volume);
  const namesData = (word: string): boolean => {
    const path = word.replace(/^--[\w-]+=/, '').replace(/\/\.?$/, '');
    return (
      posix.basename(word).startsWith(snapshot) ||
      folders.includes(path) ||
      (path.startsWith('/') && isOnOtherDisk(path))
    );
  };
  const copiesMountedFile = ({ program, words }: Step): boolean =>
    program === 'cp' && words.some((word) => containers.some(({ files }) => files.has(word)));
  const mayBring = (step: Step): boolean =>
    !bringsNoData.test(step.program) &&
    !serverProgram.test(step.program) &&
    !copiesMountedFile(step) &&
    [...step.words.slice(1), step.output ?? ''].some(namesData);
  // A server's own image has no program that fetches a backup, and charts write their settings with it.
  const mayFetch = (init: Container): boolean => {
    const { steps, isComplete } = traceStart(init);
    if (!isComplete) return true;
    if (init.spec.image === container.spec.image) return false;
    return (
      steps.length === 0 ||
      steps.some(({ program }) => !bringsNoData.test(program) && !worksOnOperands.test(program))
    );
  };
  const sharesVolume = (one: Container): boolean =>
    volume !== undefined && folders.some((path) => mountAt(one, path)?.name === volume);
  return (
    beforeStart.steps.some(mayBring) ||
    containers.some((one) => one.role !== 'main' && sharesVolume(one) && mayFetch(one))
  );
}

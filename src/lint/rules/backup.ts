/** A Job that copies a running server's append-only folder, whose files each rewrite replaces. */

import { posix } from 'node:path';
import { declaredPodNames } from '../../kube/declared-pods.ts';
import { objectName } from '../../kube/manifest-source.ts';
import { claimOf, mountAt, pathInMount, pathInVolume } from '../../kube/resolved/mounts.ts';
import { type Container, containersOf } from '../../kube/resolved/pod.ts';
import { shell } from '../../model/verdict/fix.ts';
import { dataFolderOf, settingValue } from '../../source/server/server.ts';
import { type Step, traceStart } from '../../source/server/trace.ts';
import { imageVersionOf } from '../../source/server/version.ts';
import type { LintRule } from '../rule.ts';
import { objectsAround, type Subject } from '../subject.ts';

const percentage = 'auto-aof-rewrite-percentage';
/** The Job turns the rewrites off, or stops the server. */
const endsRewrites = new RegExp(
  `\\bset\\W+${percentage}\\W+0\\b|\\bshutdown\\b|--replicas\\W0`,
  'i',
);

/** Where a container of another pod sees the server's append-only folder. */
function aofFoldersIn({ mounts }: Container, server: Subject): readonly string[] {
  const [data, name] = [dataFolderOf(server), settingValue(server, 'appenddirname')];
  const folder = data && name && posix.join(data, name);
  const own = folder && mountAt(server.container, folder);
  if (!folder || !own || own.source !== 'persistentVolumeClaim') return [];
  const claims = declaredPodNames(server.workload).map((pod) => `${own.name}-${pod}`);
  return mounts
    .filter((mount) => [claimOf(own) ?? claims].flat().includes(claimOf(mount) ?? ''))
    .flatMap((mount) => pathInMount(mount, pathInVolume(own, folder)) ?? []);
}

/** The paths that a command copies from. */
function sourcesOf({ program, words }: Step, cwd: string): readonly string[] {
  const operands = words.filter(
    (word, at) => at > 0 && !/^-|^$/.test(word) && words[at - 1] !== '-C',
  );
  if (/^(cp|rsync|rclone|aws|gsutil|mc)$/.test(program))
    return operands.slice(0, -1).map((word) => posix.resolve(cwd, word));
  const packs = words.some((word, at) =>
    /^(-[a-z]*c[a-z]*|--create)$/.test(at === 1 ? word.replace(/^-?/, '-') : word),
  );
  if (program !== 'tar' || !packs) return [];
  const base = words.find((_, at) => words[at - 1] === '-C') ?? '';
  return operands.map((word) => posix.resolve(cwd, base, word));
}

function copyOf(container: Container, folders: readonly string[]): Step | undefined {
  let cwd = String(container.spec.workingDir ?? '/');
  return traceStart(container).steps.find((step) => {
    if (step.program === 'cd') cwd = posix.resolve(cwd, step.words[1] ?? '');
    return sourcesOf(step, cwd).some((path) =>
      folders.some((folder) => `${folder}/`.startsWith(posix.join(path.replace(/\*$/, ''), '/'))),
    );
  });
}

export const liveCopyRule: LintRule = {
  id: 'backup-copies-live-aof',
  severity: 'warning',
  description: 'a Job copies the append-only folder of a server that may rewrite it meanwhile',
  fix: {
    summary: `Let the Job set ${percentage} to 0, wait for a running rewrite, and restore the value after the copy`,
    snippet: shell(
      'cli="redis-cli -h redis-0.redis" # the server whose claim the Job mounts',
      `before=$($cli config get ${percentage} | tail -n 1)`,
      `trap '$cli config set ${percentage} "$before"' EXIT`,
      `$cli config set ${percentage} 0 | grep -q OK || exit 1`,
      'until $cli info persistence | grep -q aof_rewrite_in_progress:0; do sleep 1; done',
      '# copy the folder here',
    ),
  },
  confirm: '--fault all-delete-with-claims # with the CronJob in faults.backup',
  of: 'data',
  check(server, _, leftOut) {
    if (!settingValue(server, 'appendonly') || !settingValue(server, percentage)) return null;
    // Before Redis 7 there is one file, which a rewrite replaces atomically.
    if (server.replicas === 0 || Number(imageVersionOf(server)?.newest?.[0]) < 7) return null;
    const objects = objectsAround(server, leftOut);
    for (const job of objects.filter(({ kind }) => kind === 'Job' || kind === 'CronJob')) {
      const pod = containersOf(objects, job);
      const [copy] = pod.flatMap((one) => copyOf(one, aofFoldersIn(one, server)) ?? []);
      if (!copy || pod.some((one) => endsRewrites.test(traceStart(one).text))) continue;
      return {
        origin: copy.origin,
        message: `${objectName(job)} copies the append-only folder of a running server: after a rewrite during the copy, the backup lacks a file that its manifest names, and does not load`,
      };
    }
    return null;
  },
};

/** Images that work in a test, and fail on a new node or disk. */

import { chartOriginOf } from '../../kube/manifest-source.ts';
import { isPlainImage, isWithdrawn, originalOf } from '../../kube/original-image.ts';
import { below } from '../../kube/resolved/origin.ts';
import { asList, asMap, valueAt } from '../../model/json-value.ts';
import { runAsImageUser } from '../../remedy/storage.ts';
import { persistenceOf } from '../../source/server/persistence.ts';
import { dataFolderOf, type Server } from '../../source/server/server.ts';
import { tracedVariable } from '../../source/server/trace.ts';
import { surelyHas } from '../../source/server/version.ts';
import { valueGoal } from '../exact-goals.ts';
import type { LintRule } from '../rule.ts';
import { mayBeReplica } from '../subject.ts';
import { claimMounts } from './claims.ts';

/** Whether the entry point of Redis 8 starts as root, and then becomes the user redis. */
function dropsRoot(server: Server): boolean {
  const { container, launch, start } = server;
  const { image, command, securityContext } = container.spec;
  if (!isPlainImage(String(image)) || !surelyHas(server, 'image-drops-root') || launch === null)
    return false;
  const isEntered =
    (asList(command).length === 0 && launch === start.steps[0]) ||
    start.text.includes('docker-entrypoint.sh');
  const capabilities = (list: string) => asList(valueAt(securityContext, ['capabilities', list]));
  const lacks = (name: string) =>
    capabilities('drop').some((one) => one === 'ALL' || one === name) &&
    !capabilities('add').includes(name);
  const { runAsUser, runAsNonRoot } = {
    ...asMap(container.pod.securityContext),
    ...asMap(securityContext),
  };
  const staysRoot =
    lacks('SETUID') || lacks('SETGID') || tracedVariable(container, 'SKIP_DROP_PRIVS');
  return isEntered && !runAsUser && !runAsNonRoot && !staysRoot;
}

export const imageRules: readonly LintRule[] = [
  {
    id: 'entrypoint-skips-chown',
    severity: 'warning',
    description: 'the entry point of Redis 8 leaves a new disk to root, and then drops root',
    fix: { summary: 'Set runAsUser together with fsGroup', remedy: runAsImageUser },
    confirm: '--provider kubeconfig --allow-context CONTEXT --fault noop',
    of: 'data',
    check(server) {
      const { container, beforeStart } = server;
      if (
        !dropsRoot(server) ||
        (persistenceOf(server).acrossCrash === false && !mayBeReplica(server))
      )
        return null;
      const folder = dataFolderOf(server);
      // Only the root of a file system has lost+found.
      const isWholeDisk = claimMounts(server).some(
        ({ path, subPath }) => path === folder && subPath === '',
      );
      const ownGroup = String(container.spec.image).includes('alpine') ? 1000 : 999;
      if (!isWholeDisk || asMap(container.pod.securityContext).fsGroup === ownGroup) return null;
      if (
        !beforeStart.isComplete ||
        /\bch(own|mod)\b|\brm(dir)? .*lost\+found/.test(beforeStart.text)
      )
        return null;
      return {
        origin: below(container.origin, 'image'),
        message: `a new ext4 disk has lost+found, so the entry point of Redis 8 leaves ${folder} to root, and the server cannot write there`,
      };
    },
  },
  {
    id: 'image-withdrawn',
    severity: 'warning',
    description: "a server's pod has a version tag of Bitnami's on Docker Hub",
    fix: {
      summary:
        'Move to a maintained image, or for now to bitnamilegacy, which gets no security updates',
    },
    confirm: '--provider kind --fault noop',
    of: 'both',
    check({ containers, workload }) {
      const withdrawn = containers
        .map((container) => ({ container, image: String(container.spec.image) }))
        .filter(({ image }) => isWithdrawn(image));
      const first = withdrawn.find(({ container }) => container.role === 'main') ?? withdrawn[0];
      if (!first) return null;
      const images = [
        ...new Set(withdrawn.map(({ image }) => image.replace(/^.*docker\.io\//, ''))),
      ];
      const lost = images.filter((image) => originalOf(image) === null);
      const origin = below(first.container.origin, 'image');
      const message = `Bitnami has withdrawn its version tags from Docker Hub, so a pod on a new node cannot pull ${images.join(', ')}`;
      if (lost.length > 0)
        return { origin, message: `${message}; bitnamilegacy has no copy of ${lost.join(', ')}` };
      return {
        origin,
        message,
        correction: {
          goals: withdrawn.map(({ container, image }) =>
            valueGoal(below(container.origin, 'image'), originalOf(image) ?? image),
          ),
          ...(chartOriginOf(workload) && {
            caveat:
              "in Bitnami's charts, set each image.repository, and global.security.allowInsecureImages: true, without which they may refuse another image",
          }),
          question: 'Which maintained image or mirror should replace it?',
        },
      };
    },
  },
];

/** What real repositories and charts do differently, and what must not alter a verdict. */

import type { Random } from '../../../src/platform/random.ts';
import { canFailOver, type Design, rootRows } from './bases.ts';

interface Change {
  /** The probability that it is drawn. */
  readonly chance: number;
  /** Whether it preserves the truth. It sees no other change, so every subset of a draw is valid. */
  readonly fits?: (base: Design) => boolean;
  readonly make: (random: Random, base: Design) => Partial<Design>;
}

const hasOneAddress = (base: Design): boolean => !canFailOver(base);
/** Where the readiness delay is the defect, the probe has to stay. */
const hasNoDelay = (base: Design): boolean => base.readinessDelaySeconds === 0;

export const changes: Readonly<Record<string, Change>> = {
  order: { chance: 0.7, make: ({ below }) => ({ orderSeed: below(1000) }) },
  name: {
    chance: 0.5,
    make: ({ pick }) => ({ name: pick(['kv', 'cache', 'sessions-db', 'broker']) }),
  },
  // Without a client in the source, the name of a Service counts.
  'master-in-name': {
    chance: 0.15,
    fits: ({ hasPinnedService }) => !hasPinnedService,
    make: ({ pick }) => ({ name: pick(['shop-master-redis', 'primary-cache']), hasWorker: true }),
  },
  labels: { chance: 0.4, make: () => ({ labelKey: 'app.kubernetes.io/name' }) },
  port: { chance: 0.3, make: ({ pick }) => ({ port: pick([6380, 7000]) }) },
  'service-port': { chance: 0.15, fits: hasOneAddress, make: () => ({ servicePort: 6400 }) },
  'headless-service': {
    chance: 0.6,
    make: ({ pick }) => ({ headlessSuffix: pick(['headless', 'hl', 'pods']) }),
  },
  'read-service': {
    chance: 0.5,
    fits: ({ topology }) => topology === 'replicated' || topology === 'sentinel',
    make: ({ pick }) => ({ readSuffix: pick(['read', 'ro']) }),
  },
  exporter: { chance: 0.25, make: () => ({ hasExporter: true }) },
  unrelated: { chance: 0.25, make: () => ({ hasUnrelated: true }) },
  'network-policy': { chance: 0.3, make: () => ({ hasPolicy: true }) },
  worker: { chance: 0.25, make: () => ({ hasWorker: true }) },
  'client-address': {
    chance: 0.3,
    make: ({ pick }) => ({
      addressIn: pick(['url', 'host-and-port', 'env-from', 'file']),
      hasWorker: true,
    }),
  },
  'client-login': {
    chance: 0.4,
    make: ({ pick }) => ({ loginIn: pick(['url', 'other-variable', 'file']) }),
  },
  'pod-rights': { chance: 0.15, make: () => ({ hasPodRights: true, hasWorker: true }) },
  'shared-secret': { chance: 0.2, make: () => ({ hasSharedSecret: true, hasUnrelated: true }) },
  web: {
    chance: 0.25,
    fits: (base) => hasOneAddress(base) && !base.web,
    make: () => ({ web: 'reconnects' }),
  },
  // The flag would leave out an app that is the defect.
  'only-redis': { chance: 0.15, fits: ({ web }) => !web, make: () => ({ isOnlyRedis: true }) },
  settings: {
    chance: 0.7,
    make: ({ pick }) => ({ settingsIn: pick(['config-map', 'init-container', 'script']) }),
  },
  'script-file': { chance: 0.3, make: () => ({ hasScriptFile: true }) },
  password: {
    chance: 0.6,
    make: ({ pick }) => ({ passwordIn: pick(['variable', 'env-from', 'file', 'literal']) }),
  },
  'pod-name': {
    chance: 0.7,
    fits: ({ topology }) => topology === 'replicated' || topology === 'sentinel',
    make: ({ pick }) => ({ podName: pick(['$(hostname)', '$POD_NAME', '$(cat /etc/hostname)']) }),
  },
  'readiness-kind': {
    chance: 0.5,
    // A rollout that does not wait for a replica's sync may leave none to promote.
    fits: (base) => hasNoDelay(base) && !(canFailOver(base) && base.row === 'rolling-restart'),
    make: ({ pick }) => ({ readiness: pick(['ping', 'tcp', 'none']) }),
  },
  'readiness-delay': {
    chance: 0.3,
    fits: hasNoDelay,
    make: ({ pick }) => ({ readinessDelaySeconds: pick([5, 20]) }),
  },
  'probe-period': { chance: 0.3, make: ({ pick }) => ({ probePeriodSeconds: pick([1, 5, 10]) }) },
  liveness: { chance: 0.4, make: ({ pick }) => ({ liveness: pick(['ping', 'tcp']) }) },
  'startup-probe': { chance: 0.2, make: () => ({ hasStartupProbe: true }) },
  deployment: {
    chance: 0.3,
    fits: ({ topology }) => topology === 'single',
    make: () => ({ isDeployment: true }),
  },
  'replica-workload': {
    chance: 0.4,
    fits: ({ topology }) => topology === 'replicated',
    make: () => ({ hasReplicaWorkload: true }),
  },
  'sidecar-sentinels': {
    chance: 0.5,
    fits: ({ topology, row }) => topology === 'sentinel' && row !== 'sentinel-delete',
    make: () => ({ hasSidecarSentinels: true }),
  },
  proxy: {
    chance: 0.4,
    // A proxy that checks the role may lead to a master that was replaced while it was silent.
    fits: ({ topology, row, hasPinnedService }) =>
      topology === 'sentinel' && !hasPinnedService && /delete|kill/.test(row),
    make: ({ pick }) => ({
      proxyPort: pick([6379, 7379]),
      ...pick([{}, { hasProxySidecar: true }]),
    }),
  },
  source: {
    chance: 0.35,
    make: ({ pick }) =>
      pick<Partial<Design>>([{ isKustomized: true }, { release: 'prod' }, { release: 'shop-eu' }]),
  },
  version: {
    chance: 0.4,
    make: ({ pick }, { topology }) => {
      // With host names, the Sentinels of 6.2.6 really replace no deleted master, and keep a
      // returned pod's old address (redis#9103).
      const first = topology === 'sentinel' ? 'redis:8.8' : 'redis:6.2';
      return { image: pick([first, 'redis:8.8', 'valkey/valkey:9.1']) };
    },
  },
  'non-root-pod': { chance: 0.3, make: () => ({ isNonRootPod: true }) },
  // Only root can cut a disk's power.
  'plain-user': {
    chance: 0.4,
    fits: ({ row }) => !rootRows.includes(row),
    make: () => ({ isPlainUser: true }),
  },
  'default-length': {
    chance: 0.15,
    fits: ({ row }) => row === 'held-delete',
    make: () => ({ hasDefaultLength: true }),
  },
};

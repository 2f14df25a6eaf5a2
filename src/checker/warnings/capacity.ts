import * as remedies from '../../remedy/remedies.ts';
import { type Advice, atSetting, inWorkload } from '../fixes/advice.ts';
import { growingConnections, unevictableKeys } from '../profile/growth.ts';
import {
  dataAgainstClaims,
  filesAgainstClaim,
  projectionDetector,
} from '../profile/projected-limits.ts';
import type { WarningEntry } from './warning.ts';

const enlargeClaim: Advice = {
  summary:
    'Request more storage; for a running StatefulSet, expand each claim and recreate the StatefulSet with --cascade=orphan, because its claim templates cannot change',
  at: inWorkload,
};

/** What will run out: connections, memory and disk space. */
export const capacityWarnings = {
  'connections-growing': {
    summary: "a workload's connections to a server grew steadily until the load ended",
    detect: growingConnections,
    fix: {
      summary:
        'Share one client or a bounded pool in each process, and close every client that a request creates',
      at: [],
    },
  },
  'unevictable-keys-growing': {
    summary:
      'keys without an expiry grew steadily on a master whose policy evicts only keys with one',
    detect: unevictableKeys,
    fix: {
      summary:
        'Give every cached key an expiry, or let Redis evict any key if it holds nothing but a cache',
      remedy: remedies.evictAnyKey,
      at: atSetting('maxmemory-policy'),
    },
  },
  'data-exceeds-claim': {
    summary: "with --data, a server's files and their rewrite need more space than its claim has",
    detect: dataAgainstClaims,
    fix: enlargeClaim,
  },
  'projected-claim-size': {
    summary: "projection: a server's files and their rewrite need more space than its claim has",
    detect: projectionDetector(filesAgainstClaim),
    fix: enlargeClaim,
  },
} satisfies Record<string, WarningEntry>;

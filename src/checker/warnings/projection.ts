import { redisConf } from '../../model/verdict/fix.ts';
import * as remedies from '../../remedy/remedies.ts';
import { atSetting, inConfig, inWorkload } from '../fixes/advice.ts';
import { patientProbes, raiseMaxmemory, raiseMemoryLimit } from '../fixes/shared-advice.ts';
import {
  dataAgainstMaxmemory,
  loadAgainstProbes,
  memoryAgainstLimit,
  nothingProjected,
  projectionDetector,
  restartAgainstBacklog,
  saveAgainstGrace,
  syncAgainstOutputBuffer,
} from '../profile/projected-limits.ts';
import type { WarningEntry } from './warning.ts';

/** The limits that the data set of --project-to would exceed. */
export const projectionWarnings = {
  'nothing-projected': {
    summary: 'the run had too little data for --project-to',
    detect: nothingProjected,
    fix: {
      summary:
        'Run with more data, such as --data 256Mi, so that loading, saving and syncing can be measured',
      ifGiven: {
        flag: '--data',
        summary: 'Raise --data, so that loading, saving and syncing can be measured',
      },
      at: [],
    },
  },
  'projected-load-time': {
    summary: 'projection: loading takes longer than the startup or liveness probe allows',
    detect: projectionDetector(loadAgainstProbes),
    fix: patientProbes,
  },
  'projected-save-time': {
    summary: 'projection: the save at shutdown takes longer than the grace period',
    detect: projectionDetector(saveAgainstGrace),
    fix: {
      summary: 'Raise terminationGracePeriodSeconds above the projected time of the save',
      remedy: remedies.graceForSave,
      at: ['server-grace-period', ...inWorkload],
    },
  },
  'projected-backlog': {
    summary: 'projection: a restarting replica misses more than repl-backlog-size holds',
    detect: projectionDetector(restartAgainstBacklog),
    fix: {
      summary: "Raise repl-backlog-size above the writes during a replica's restart",
      remedy: remedies.largerBacklog,
      at: atSetting('repl-backlog-size'),
    },
  },
  'projected-output-buffer': {
    summary: "projection: the writes during a full sync exceed the replica's output buffer limit",
    detect: projectionDetector(syncAgainstOutputBuffer),
    fix: {
      summary: 'Raise the output buffer limit for replicas above the writes during a full sync',
      precondition: 'shown',
      snippet: redisConf('client-output-buffer-limit replica 1gb 512mb 120'),
      // The directive has a line for each class of clients.
      at: inConfig,
    },
  },
  'projected-memory': {
    summary: "projection: resident size and copy-on-write exceed the container's memory limit",
    detect: projectionDetector(memoryAgainstLimit),
    fix: raiseMemoryLimit,
  },
  'projected-maxmemory': {
    summary: "projection: a shard's data exceeds maxmemory",
    detect: projectionDetector(dataAgainstMaxmemory),
    fix: raiseMaxmemory,
  },
} satisfies Record<string, WarningEntry>;

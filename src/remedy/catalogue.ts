import * as access from './access.ts';
import * as askSentinels from './ask-sentinels.ts';
import * as network from './network.ts';
import * as pod from './pod.ts';
import * as probes from './probes.ts';
import { isRemedy, type Remedy } from './remedy.ts';
import * as scripts from './scripts.ts';
import * as sentinels from './sentinels.ts';
import * as settings from './settings.ts';
import * as storage from './storage.ts';
import * as workload from './workload.ts';

/** Every remedy that a report can name. */
export const remedies: readonly Remedy[] = [
  access,
  askSentinels,
  network,
  pod,
  probes,
  scripts,
  sentinels,
  settings,
  storage,
  workload,
]
  .flatMap((file): unknown[] => Object.values(file))
  .filter(isRemedy);

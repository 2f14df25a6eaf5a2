import * as pod from './pod.ts';
import { isRemedy, type Remedy } from './remedy.ts';
import * as scripts from './scripts.ts';
import * as sentinels from './sentinels.ts';
import * as settings from './settings.ts';

/** Every remedy that a report can name. */
export const remedies: readonly Remedy[] = [pod, scripts, sentinels, settings]
  .flatMap((file): unknown[] => Object.values(file))
  .filter(isRemedy);

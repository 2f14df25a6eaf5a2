/** Lets a later attempt reuse the base's failed run. */
import { createHash } from 'node:crypto';
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { canonicalJson } from '../../model/json-value.ts';
import { readTextOrNull } from '../../platform/files.ts';
import { toolVersion } from '../../platform/tool-version.ts';

export interface BaseRecord {
  /** Whether the folder still has the run that was saved for the same inputs and version. */
  readonly isCurrent: boolean;
  save(): Promise<void>;
}

/** The digest covers secrets, which could be guessed from it, so it stays out of the report folder. */
export async function baseRecord(
  stateDir: string,
  reportDir: string,
  inputs: unknown,
): Promise<BaseRecord> {
  const digestOf = (value: unknown) =>
    createHash('sha256').update(canonicalJson(value)).digest('hex');
  const file = join(stateDir, 'failed-bases', digestOf(resolve(reportDir)));
  const digest = async (): Promise<string> =>
    digestOf([toolVersion, inputs, await readTextOrNull(join(reportDir, 'report.json'))]);
  return {
    isCurrent: (await readTextOrNull(file)) === (await digest()),
    async save() {
      await mkdir(dirname(file), { recursive: true, mode: 0o700 });
      await writeFile(file, await digest(), { mode: 0o600 });
    },
  };
}

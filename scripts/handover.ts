/** `node scripts/handover.ts`: generates manifests/*-handover.yaml from their base manifests. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { handoverFiles, manifestsFolder } from './handover/manifests.ts';

for (const [name, text] of handoverFiles()) {
  writeFileSync(join(manifestsFolder, name), text);
  console.log(`manifests/${name}`);
}

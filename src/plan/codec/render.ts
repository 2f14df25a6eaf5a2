import type { RenderPlan } from '../../model/plan.ts';
import { type Codec, listOf, text } from './codec.ts';
import { mapOf } from './maps.ts';

/** `setup.render`. A plan file cannot set `folder`, because only a comparison chooses another checkout. */
export function renderSettings(): Codec<RenderPlan> {
  return mapOf<Omit<RenderPlan, 'folder'>>(
    {
      command: {
        key: 'command',
        reach: 'program',
        codec: text(),
        description: "A command for a shell in the checkout's root, which prints the manifests",
      },
      watch: {
        key: 'watch',
        reach: 'files',
        codec: listOf(text()),
        description: 'The files, folders or globs that decide how production runs Redis',
      },
      sha256: {
        key: 'sha256',
        reach: 'nothing',
        codec: text(),
        description: 'Written by a run, so that a replay notices another rendering',
      },
    },
    {
      conflict({ command, watch }) {
        if (!command) return 'expected a command that prints the manifests';
        return Array.isArray(watch) && watch.length > 0
          ? null
          : 'expected watch, a list of the files that decide how production runs Redis';
      },
    },
  );
}

import { expect, test } from 'vitest';
import { shippedManifests } from '../../../../src/kube/shipped.ts';
import { preStopHooks } from '../../../../src/source/parts/pre-stop-hooks.ts';

test('containers with a preStop hook, by name', async () => {
  const objects = await shippedManifests('cluster', { nodeTimeoutMs: 2000 });
  expect(preStopHooks(objects)).toEqual([]);
  const hooked = objects.map((object) =>
    object.kind === 'StatefulSet'
      ? JSON.parse(
          JSON.stringify(object).replace(
            '"name":"redis",',
            '"name":"redis","lifecycle":{"preStop":{"exec":{"command":["sleep","3"]}}},',
          ),
        )
      : object,
  );
  expect(preStopHooks(hooked)).toEqual(['redis']);
});

import type { ImagePair } from '../../kube/images.ts';
import { standInsOf } from '../../model/report.ts';
import type { Provider } from '../provider.ts';
import { refuseImageScripts } from './image-scripts.ts';

/**
 * Makes the embedded provider say which version stands in for an image when that image is first
 * applied, and refuse an image whose scripts it lacks.
 * @param images the mappings of `--image`, which the objects already have
 */
export function withStandInNotices(
  provider: Provider,
  images: readonly ImagePair[],
  say: (line: string) => void,
): Provider {
  const said = new Set<string>();
  return {
    ...provider,
    apply: async (objects, ...rest) => {
      refuseImageScripts(objects, images);
      await provider.apply(objects, ...rest);
      for (const line of standInsOf(provider.environment())) {
        if (!said.has(line)) say(`${line}; --provider kind runs the image itself`);
        said.add(line);
      }
    },
  };
}

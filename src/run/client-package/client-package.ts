import type { ImagePair } from '../../kube/images.ts';
import type { ClientName } from '../../model/client/library.ts';
import type { ProviderName } from '../../model/plan.ts';

/** Where a client's pod mounts the ConfigMap with its files. */
export const clientFolder = '/app';

export interface ClientRequest {
  readonly name: ClientName;
  /** Null for the catalogue's version. */
  readonly version: string | null;
}

export interface PackageContext {
  readonly provider: ProviderName;
  /** For PATH, the cache folder and the settings of package managers. */
  readonly env: NodeJS.ProcessEnv;
  /** `--image`, for the base of an image that is built here. */
  readonly images?: readonly ImagePair[];
  readonly signal: AbortSignal;
  /** Gets one line before a download or a build. */
  readonly progress: (line: string) => void;
}

/** What a pod needs to run a client's app, apart from its connection and `CLIENT_OPTIONS`. */
export interface ClientPackage {
  /** The version of the library that was really packed. */
  readonly version: string;
  readonly image: string;
  /** Empty for the image's own entry point. */
  readonly command: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** The ConfigMap's `data`. */
  readonly files: Readonly<Record<string, string>>;
  /** The ConfigMap's `binaryData`, in base64. */
  readonly binaryFiles: Readonly<Record<string, string>>;
  /** What the provider has to be given so that `image` runs; null for a stock image. */
  readonly load:
    | { readonly kind: 'image' } // kind: `image` is in the local Docker, as for --load-image
    | { readonly kind: 'program'; readonly path: string } // embedded: as --image IMAGE=PATH
    | null;
}

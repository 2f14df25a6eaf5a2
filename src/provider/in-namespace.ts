import type { Provider } from './provider.ts';

/** A provider whose cluster is ours as a whole and has several namespaces. */
export interface ClusterProvider extends Provider {
  inNamespace(namespace: string): Provider;
}

/** The same cluster for calls in another namespace; null where the run is confined to its own. */
export function inNamespace(provider: Provider, namespace: string): Provider | null {
  return 'inNamespace' in provider ? (provider as ClusterProvider).inNamespace(namespace) : null;
}

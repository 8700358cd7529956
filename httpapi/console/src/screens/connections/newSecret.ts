import { signal } from "@preact/signals";
import { useEffect } from "preact/hooks";

/** The most recently created secret. It is kept only while its resource's page is open. */
const newSecret = signal<{ path: string; secret: string } | undefined>(undefined);

/** Stores a secret under its resource's path below /v1. */
export function storeSecret(path: string, secret: string | null): void {
  newSecret.value = secret ? { path, secret } : undefined;
}

export const getNewSecret = (path: string) => (newSecret.value?.path === path ? newSecret.value.secret : undefined);

/** Clears the secret when the page is left. */
export function useClearSecretOnLeave(): void {
  useEffect(
    () => () => {
      newSecret.value = undefined;
    },
    [],
  );
}

// Keeps the responses that are on the screen current, with one watch for the whole tab.
import { useEffect } from "preact/hooks";
import { type ApiError, type Pattern, path, request, requestText, type Target, token } from "./api";
import type { Responses } from "./api.gen";
import { Store, useStore } from "./store";
import type { Slot } from "./types";

export interface Loaded<T> {
  data?: T;
  error?: ApiError;
}

/** When the node has last responded, while it does not. */
export const lostSince = new Store<Date | undefined>(undefined);

const WAIT_MS = 5000;
const REFRESH_INTERVAL_MS = 250;
const PREFIXES = "job/,alloc/,node/,kv/,service/,gateway/,volume/,backup/";

class Resource extends Store<Loaded<unknown>> {
  private text = "";
  private isLoading = false;
  private isStale = false;
  isLive = false;

  constructor(private readonly path: string) {
    super({});
  }

  async load(): Promise<void> {
    this.isStale = this.isLoading;
    if (this.isLoading) return;
    this.isLoading = true;
    try {
      const text = await requestText({ path: this.path, timeoutMs: 15_000 });
      if (text !== this.text || this.value.error) this.set({ data: JSON.parse(text) });
      this.text = text;
    } catch (caught) {
      const error = caught as ApiError;
      // Without a response, the last data stays, and the page says how old it is.
      if (error.status !== 0 || !this.value.data) this.set({ error });
    }
    this.isLoading = false;
    if (this.isStale) void this.load();
  }
}

const resources = new Map<string, Resource>();
const nothing = new Resource("");

/** Reads a path of the API, and reads it again after each change unless `isLive` is false. */
export function useApi<P extends Pattern<"GET">>(path: Target<P> | undefined, isLive = true) {
  const resource = path === undefined ? nothing : (resources.get(path) ?? new Resource(path));
  if (path !== undefined) resources.set(path, resource);
  resource.isLive = isLive;
  useEffect(() => {
    if (resource !== nothing) void resource.load();
  }, [resource]);
  return useStore(resource) as Loaded<Responses["GET"][P]>;
}

/** The list has ending slots only if the query asks for them. */
export const useAllSlots = () => useApi("/v1/slots") as Loaded<Slot[]>;

export function refresh(): void {
  for (const [path, resource] of resources) {
    if (resource.listeners.size === 0) resources.delete(path);
    else if (resource.isLive) void resource.load();
  }
}

export const pause = (ms: number): Promise<void> => new Promise((done) => setTimeout(done, ms));

export async function whileHidden(): Promise<void> {
  while (document.hidden)
    await new Promise((done) => document.addEventListener("visibilitychange", done, { once: true }));
}

/** Runs until it is aborted. The end of each wait also refreshes what no key announces, such as events. */
export async function watchCluster(signal: AbortSignal): Promise<void> {
  let since = "";
  let lastResponse = new Date();
  while (token() && !signal.aborted) {
    await whileHidden();
    try {
      const wait = lostSince.value ? 0 : WAIT_MS;
      const watch = path("/v1/watch?prefixes={}&since={}&wait_ms={}", PREFIXES, since, wait);
      since = (await request({ path: watch, signal, timeoutMs: wait + 3000 })).next;
      lastResponse = new Date();
      lostSince.set(undefined);
      refresh();
    } catch {
      if (!signal.aborted) lostSince.set(lostSince.value ?? lastResponse);
    }
    await pause(lostSince.value ? 1000 : REFRESH_INTERVAL_MS);
  }
}

// The screen and its filters are in the fragment of the address: "#/services/shop/web?tab=logs".
import { Store, useStore } from "./store";

const fragment = new Store(location.hash);
addEventListener("hashchange", () => fragment.set(location.hash));

export interface Place {
  screen: string;
  name: string;
  query: URLSearchParams;
}

export function usePlace(): Place {
  useStore(fragment);
  const [where = "", query] = location.hash.replace(/^#\/?/, "").split(/\?(.*)/s);
  const [screen = "", ...parts] = where.split("/");
  const name = new URLSearchParams(`name=${parts.join("/").replaceAll("&", "%26")}`).get("name") ?? "";
  return { screen, name, query: new URLSearchParams(query) };
}

export function href(screen: string, name = "", query: Record<string, string> = {}): string {
  const search = new URLSearchParams(Object.entries(query).filter(([, value]) => value)).toString();
  return `#/${screen}${name && "/"}${encodeURIComponent(name).replaceAll("%2F", "/")}${search && "?"}${search}`;
}

/** A filter in the address. Changing it adds no entry to the history. */
export function useFilter(key: string): [string, (value: string) => void] {
  const { screen, name, query } = usePlace();
  const set = (value: string) => {
    history.replaceState(null, "", href(screen, name, { ...Object.fromEntries(query), [key]: value }));
    fragment.set(location.hash);
  };
  return [query.get(key) ?? "", set];
}

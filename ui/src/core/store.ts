import { useLayoutEffect, useReducer } from "preact/hooks";

/** A value outside the components, which render again when it changes. */
export class Store<T> {
  readonly listeners = new Set<() => void>();

  constructor(public value: T) {}

  set(value: T): void {
    if (value === this.value) return;
    this.value = value;
    for (const listener of this.listeners) listener();
  }
}

export function useStore<T>(store: Store<T>): T {
  const [, redraw] = useReducer((count: number) => count + 1, 0);
  useLayoutEffect(() => {
    const listener = () => redraw(undefined);
    store.listeners.add(listener);
    return () => void store.listeners.delete(listener);
  }, [store, redraw]);
  return store.value;
}

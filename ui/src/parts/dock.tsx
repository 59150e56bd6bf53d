// Logs and terminals at the bottom of the page. They outlive navigation.
import { createContext } from "preact";
import { useContext, useEffect, useRef, useState } from "preact/hooks";
import { can, path } from "../core/api";
import { replicaName } from "../core/format";
import { Store, useStore } from "../core/store";
import type { Slot } from "../core/types";
import { Logs } from "./logs";

interface Pane {
  title: string;
  logs?: string;
  terminal?: Slot;
  container?: string;
}

const dock = new Store<{ panes: Pane[]; current?: Pane }>({ panes: [] });

function open(pane: Pane): void {
  const { panes } = dock.value;
  const known = panes.find((one) => one.logs && one.logs === pane.logs);
  dock.set({ panes: known ? panes : [...panes, pane], current: known ?? pane });
}

function close(pane: Pane): void {
  const panes = dock.value.panes.filter((one) => one !== pane);
  dock.set({ panes, current: dock.value.current === pane ? panes.at(-1) : dock.value.current });
  document.querySelector("main")?.focus();
}

export const jobLogs = (job: string): string => path("/v1/logs/{name}?nodes=all", job);

/** The container of a pod that the buttons for logs and terminals open. Empty means the main container. */
export const ChosenContainer = createContext("");

export const containerLogs = (source: string, container: string): string =>
  container ? `${source}&container=${encodeURIComponent(container)}` : source;

const withContainer = (title: string, container: string): string => (container ? `${title} (${container})` : title);

export function LogsButton({ title, source }: { title: string; source: string }) {
  const container = useContext(ChosenContainer);
  const label = withContainer(`Logs of ${title}`, container);
  return can("deploy") ? (
    <button
      type="button"
      aria-label={label}
      onClick={() => open({ title: label, logs: containerLogs(source, container) })}
    >
      Logs
    </button>
  ) : null;
}

export function TerminalButton({ slot }: { slot: Slot }) {
  const container = useContext(ChosenContainer);
  const title = withContainer(`Terminal in ${replicaName(slot)}`, container);
  const runs = ["healthy", "starting", "unhealthy"].includes(slot.state);
  return can("deploy") ? (
    <button
      type="button"
      aria-label={title}
      disabled={!runs}
      onClick={() => open({ title, terminal: slot, container })}
    >
      Terminal
    </button>
  ) : null;
}

function TerminalPane({ slot, container }: { slot: Slot; container: string }) {
  const element = useRef<HTMLDivElement>(null);
  const [hasFailed, setFailed] = useState(false);
  useEffect(() => {
    const leave = () => document.querySelector<HTMLElement>(".dock [aria-pressed=true]")?.focus();
    const opened = import("./terminal").then(
      ({ openTerminal }) => element.current && openTerminal(element.current, slot, container, leave),
      () => setFailed(true),
    );
    return () => void opened.then((closeTerminal) => closeTerminal?.());
  }, [slot, container]);
  return hasFailed ? (
    <p class="problem">The terminal could not be loaded. Reload the page.</p>
  ) : (
    <div class="terminal-pane mono">
      <div ref={element} />
    </div>
  );
}

export function Dock() {
  const { panes, current } = useStore(dock);
  const [isTall, setTall] = useState(false);
  useEffect(() => {
    if (current)
      document.querySelector(".pane-tab [aria-pressed=true]")?.parentElement?.scrollIntoView({ block: "nearest" });
  }, [current]);
  if (panes.length === 0) return null;
  return (
    <section class={isTall ? "dock tall" : "dock"} aria-label="Logs and terminals">
      <header>
        <div class="pane-tabs">
          {panes.map((pane) => (
            <span key={pane} class="pane-tab">
              <button type="button" aria-pressed={pane === current} onClick={() => dock.set({ panes, current: pane })}>
                {pane.title}
              </button>
              <button type="button" aria-label={`Close ${pane.title}`} onClick={() => close(pane)}>
                ×
              </button>
            </span>
          ))}
        </div>
        <div class="tools">
          {current?.terminal && <span class="faint wide">Shift+Esc leaves the terminal</span>}
          <button type="button" onClick={() => setTall(!isTall)}>
            {isTall ? "Shrink" : "Enlarge"}
          </button>
        </div>
      </header>
      {panes.map((pane) => (
        <div key={pane} class="pane" hidden={pane !== current}>
          {pane.terminal ? (
            <TerminalPane slot={pane.terminal} container={pane.container ?? ""} />
          ) : (
            pane.logs && <Logs source={pane.logs} isHidden={pane !== current} />
          )}
        </div>
      ))}
    </section>
  );
}

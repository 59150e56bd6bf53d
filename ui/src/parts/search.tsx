// Goes to a screen, a service, a project or a node by its name. "/" and Ctrl-K focus it.
import { useEffect, useRef, useState } from "preact/hooks";
import { matches, projectOf } from "../core/format";
import { useApi } from "../core/live";
import { href } from "../core/location";

const SHOWN = 10;

export function Search({ screens }: { screens: { path: string; title: string }[] }) {
  const input = useRef<HTMLInputElement>(null);
  const [text, setText] = useState("");
  const [chosen, setChosen] = useState(0);
  const jobs = useApi(text ? "/v1/jobs" : undefined).data ?? [];
  const nodes = useApi(text ? "/v1/nodes" : undefined).data ?? [];
  useEffect(() => {
    const onKey = (event: KeyboardEvent) => {
      const isTyping = (event.target as HTMLElement).matches("input, textarea");
      if (!(event.key === "/" && !isTyping) && !(event.key === "k" && (event.ctrlKey || event.metaKey))) return;
      event.preventDefault();
      input.current?.focus();
    };
    addEventListener("keydown", onKey);
    return () => removeEventListener("keydown", onKey);
  }, []);
  const item = (kind: string, name: string) => ({ kind, name, link: href(`${kind}s`, name) });
  const found = [
    ...[...new Set(jobs.map((job) => projectOf(job.name)))].map((name) => item("project", name)),
    ...jobs.map(({ name }) => item("service", name)),
    ...nodes.map(({ name }) => item("node", name)),
    ...screens.map(({ path, title }) => ({ kind: "screen", name: title, link: href(path) })),
  ]
    .filter(({ name }) => text && name && matches(text, name))
    .slice(0, SHOWN);
  const go = (index: number) => {
    const place = found[index];
    if (!place) return;
    location.hash = place.link;
    document.querySelector("main")?.focus();
  };
  const onKeyDown = (event: KeyboardEvent) => {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (step) setChosen((chosen + step + found.length) % (found.length || 1));
    if (event.key === "Enter") go(chosen);
    if (event.key === "Escape") input.current?.blur();
  };
  return (
    <div class="search">
      <input
        ref={input}
        type="text"
        role="combobox"
        aria-label="Search"
        placeholder="Search  /"
        value={text}
        aria-expanded={found.length > 0}
        aria-controls="found"
        aria-activedescendant={found[chosen] && `found-${chosen}`}
        onKeyDown={onKeyDown}
        onBlur={() => setText("")}
        onInput={(event) => {
          setText(event.currentTarget.value);
          setChosen(0);
        }}
      />
      <div id="found" role="listbox" aria-label="Results" hidden={found.length === 0}>
        {found.map(({ kind, name }, index) => (
          <div
            key={kind + name}
            id={`found-${index}`}
            role="option"
            tabIndex={-1}
            aria-selected={index === chosen}
            onMouseDown={() => go(index)}
          >
            <span class="mono">{name}</span>
            <span class="faint">{kind}</span>
          </div>
        ))}
      </div>
      {text && found.length === 0 && (
        <div role="status" class="faint">
          Nothing has that name.
        </div>
      )}
    </div>
  );
}

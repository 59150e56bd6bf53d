import type { ComponentChildren } from "preact";
import type { ApiError } from "../core/api";
import { relativeTime } from "../core/format";
import { type Tone, toneOf } from "../core/health";
import type { Loaded } from "../core/live";
import { href, useFilter, usePlace } from "../core/location";

export function State({ is, tone = toneOf(is) }: { is: string; tone?: Tone }) {
  return (
    <span class={`state ${tone}`}>
      <i class={`mark ${tone}`} />
      {is}
    </span>
  );
}

export function Time({ at }: { at?: string }) {
  return at ? (
    <time dateTime={at} title={new Date(at).toLocaleString()}>
      {relativeTime(at)}
    </time>
  ) : null;
}

export function Name({
  screen,
  name,
  tab = "",
  children,
}: {
  screen: string;
  name: string;
  tab?: string;
  children?: ComponentChildren;
}) {
  return name ? (
    <a class="mono" href={href(screen, name, { tab })}>
      {children ?? name}
    </a>
  ) : null;
}

export function Problem({ error }: { error: ApiError }) {
  return (
    <p class="problem" role="alert">
      {error.message}
      {error.hint && <span class="faint"> Try: {error.hint}</span>}
    </p>
  );
}

export function Await<T>({ value, children }: { value: Loaded<T>; children: (data: T) => ComponentChildren }) {
  if (value.error) return <Problem error={value.error} />;
  return value.data === undefined ? <p class="empty">Loading…</p> : children(value.data);
}

export function Empty({ text, command }: { text: string; command?: string }) {
  return (
    <p class="empty">
      {text} {command && <code>{command}</code>}
    </p>
  );
}

export function Heading({
  title,
  beside,
  children,
}: {
  title: ComponentChildren;
  beside?: ComponentChildren;
  children?: ComponentChildren;
}) {
  return (
    <header class="heading">
      <h1>{title}</h1>
      {beside}
      <div class="tools">{children}</div>
    </header>
  );
}

export function Panel({
  title,
  tools,
  children,
}: {
  title?: string;
  tools?: ComponentChildren;
  children: ComponentChildren;
}) {
  return (
    <section class="panel" aria-label={title}>
      {title && (
        <header>
          <h2>{title}</h2>
          <div class="tools">{tools}</div>
        </header>
      )}
      {children}
    </section>
  );
}

export function Facts({ facts }: { facts: Record<string, ComponentChildren> }) {
  const known = Object.entries(facts).filter(([, value]) => value);
  return (
    <dl class="facts">
      {known.map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

/** Edits the parameter `q` of the address. */
export function Filter() {
  const [filter, setFilter] = useFilter("q");
  return (
    <input
      type="search"
      aria-label="Filter"
      placeholder="Filter"
      value={filter}
      onInput={(event) => setFilter(event.currentTarget.value)}
    />
  );
}

export function Tabs({ tabs }: { tabs: Record<string, (() => ComponentChildren) | false> }) {
  const { screen, name, query } = usePlace();
  const names = Object.keys(tabs).filter((tab) => tabs[tab]);
  const current = names.find((tab) => tab.toLowerCase() === query.get("tab")) ?? names[0] ?? "";
  const content = tabs[current];
  return (
    <>
      <nav class="tabs" aria-label="Tabs">
        {names.map((tab) => (
          <a key={tab} href={href(screen, name, { tab: tab.toLowerCase() })} aria-current={tab === current && "page"}>
            {tab}
          </a>
        ))}
      </nav>
      <div key={current} class="tab">
        {content ? content() : null}
      </div>
    </>
  );
}

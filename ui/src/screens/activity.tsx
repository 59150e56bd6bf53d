// The events that the node has seen, and the audit log of a node.
import { useEffect, useState } from "preact/hooks";
import { type ApiError, path, request } from "../core/api";
import { byName, clockTime, matches } from "../core/format";
import { type Loaded, useApi } from "../core/live";
import { useFilter } from "../core/location";
import type { AuditEntry, ClusterEvent, ClusterNode } from "../core/types";
import { Await, Empty, Filter, Heading, Panel, State, Time } from "../parts/basics";
import { Table } from "../parts/table";

export function EventTable({ limit, filter = "" }: { limit?: number; filter?: string }) {
  return (
    <Await value={useApi<{ events: ClusterEvent[] }>("/v1/events")}>
      {({ events }) => (
        <Table
          rows={events
            .filter((event) => matches(filter, event.kind, event.subject, event.text))
            .reverse()
            .slice(0, limit)}
          keyOf={(event) => event.sequence}
          empty={<Empty text="There are no events." />}
          columns={[
            {
              title: "Time",
              cell: ({ at }) => (
                <time class="faint" dateTime={at} title={new Date(at).toLocaleString()}>
                  {clockTime(at)}
                </time>
              ),
            },
            { title: "Kind", kind: "wide", cell: (event) => event.kind },
            { title: "Event", kind: "text", cell: (event) => event.text },
          ]}
        />
      )}
    </Await>
  );
}

export function Events() {
  const [filter] = useFilter("q");
  return (
    <>
      <Heading title="Events">
        <Filter />
      </Heading>
      <Panel>
        <EventTable filter={filter} />
      </Panel>
    </>
  );
}

async function readAudit(query: string, signal: AbortSignal): Promise<AuditEntry[]> {
  const entries: AuditEntry[] = [];
  let cursor = "";
  do {
    const page = await request<{ entries: AuditEntry[]; cursor: string }>({
      path: query + (cursor && path`&cursor=${cursor}`),
      signal,
    });
    entries.push(...page.entries);
    cursor = page.cursor;
  } while (cursor);
  return entries.sort((a, b) => b.time.localeCompare(a.time));
}

function Choice({
  label,
  value,
  options,
  onChange,
}: {
  label: string;
  value: string;
  options: string[];
  onChange: (value: string) => void;
}) {
  return (
    <select aria-label={label} value={value} onChange={(event) => onChange(event.currentTarget.value)}>
      {options.map((one) => (
        <option key={one}>{one}</option>
      ))}
    </select>
  );
}

export function Audit() {
  const [filter] = useFilter("q");
  const [chosenNode, setNode] = useFilter("node");
  const [period, setPeriod] = useFilter("since");
  const names = useApi<ClusterNode[]>("/v1/nodes").data?.map((one) => one.name) ?? [];
  const node = chosenNode || names[0];
  const since = period || "24h";
  const [entries, setEntries] = useState<Loaded<AuditEntry[]>>({});
  useEffect(() => {
    if (!node) return;
    const stop = new AbortController();
    setEntries({});
    readAudit(path`/v1/audit?node=${node}&since=${since}`, stop.signal).then(
      (data) => setEntries({ data }),
      (error: ApiError) => stop.signal.aborted || setEntries({ error }),
    );
    return () => stop.abort();
  }, [node, since]);
  return (
    <>
      <Heading
        title="Audit log"
        beside={<span class="faint wide">Each node records the requests that it has received.</span>}
      >
        <Choice label="Node" value={node ?? ""} options={names.toSorted(byName)} onChange={setNode} />
        <Choice label="Period" value={since} options={["1h", "24h", "7d", "30d"]} onChange={setPeriod} />
        <Filter />
      </Heading>
      <Panel>
        <Await value={entries}>
          {(all) => (
            <Table
              rows={all
                .map((entry, number) => ({ ...entry, number }))
                .filter((entry) => matches(filter, entry.who, entry.action, entry.object, entry.result))}
              keyOf={(entry) => entry.number}
              empty={<Empty text="There are no entries." />}
              columns={[
                { title: "Time", cell: (entry) => <Time at={entry.time} /> },
                { title: "Who", cell: (entry) => <span class="mono">{entry.who}</span> },
                { title: "From", kind: "wide", cell: (entry) => <span class="mono">{entry.from}</span> },
                {
                  title: "Request",
                  kind: "text",
                  cell: (entry) => (
                    <span class="mono">
                      {entry.action} {entry.object}
                    </span>
                  ),
                },
                { title: "Result", cell: (entry) => <State is={entry.result} /> },
              ]}
            />
          )}
        </Await>
      </Panel>
    </>
  );
}

import { useState } from "preact/hooks";
import { counted } from "../core/format";
import { type Concern, concerns } from "../core/health";
import { useApi } from "../core/live";
import type { ClusterNode, Job, Route, Slot, Status } from "../core/types";
import { Await, Empty, Heading, Panel } from "../parts/basics";
import { EventTable } from "./activity";
import { ClusterMap } from "./map";

const CONCERNS_SHOWN = 6;

function Attention({ all, jobs }: { all: Concern[]; jobs: Job[] }) {
  const [showsAll, setShowsAll] = useState(false);
  const shown: Concern[] =
    all.length === 0
      ? [{ tone: "good", text: `Nothing needs attention. The cluster has ${counted(jobs.length, "service")}.` }]
      : all;
  return (
    <Panel>
      <ul class="attention" aria-label="What needs attention">
        {shown.slice(0, showsAll ? undefined : CONCERNS_SHOWN).map(({ tone, text, link }) => (
          <li key={link ?? text}>
            <i class={`mark ${tone}`} />
            {link ? <a href={link}>{text}</a> : <span>{text}</span>}
          </li>
        ))}
        {!showsAll && all.length > CONCERNS_SHOWN && (
          <li>
            <button type="button" onClick={() => setShowsAll(true)}>
              Show {all.length - CONCERNS_SHOWN} more
            </button>
          </li>
        )}
      </ul>
      {jobs.length === 0 && <Empty text="Deploy the Compose file of a directory with" command="shoal up" />}
    </Panel>
  );
}

export function Overview() {
  const parts = [
    useApi<Status>("/v1/status"),
    useApi<ClusterNode[]>("/v1/nodes"),
    useApi<Job[]>("/v1/jobs"),
    useApi<Slot[]>("/v1/slots"),
  ] as const;
  const [{ data: status }, { data: nodes }, { data: jobs }, { data: slots }] = parts;
  const routes = useApi<Route[]>("/v1/routes").data ?? [];
  const data = status && nodes && jobs && slots && { status, nodes, jobs, slots };
  return (
    <>
      <Heading title="Overview" />
      <Await value={{ data, error: parts.find((part) => part.error)?.error }}>
        {(all) => (
          <>
            <Attention all={concerns(all.status, all.nodes, all.jobs, all.slots, routes)} jobs={all.jobs} />
            <ClusterMap nodes={all.nodes} slots={all.slots} />
            <Panel title={`Recent events at ${all.status.node}`} tools={<a href="#/events">All events</a>}>
              <EventTable limit={8} />
            </Panel>
          </>
        )}
      </Await>
    </>
  );
}

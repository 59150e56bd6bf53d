import { useState } from "preact/hooks";
import { counted, groupBy } from "../core/format";
import { type Concern, concerns, slotState } from "../core/health";
import { useAllSlots, useApi } from "../core/live";
import type { Job, Slot } from "../core/types";
import { useVolumes } from "../core/volumes";
import { Await, Empty, Heading, Panel } from "../parts/basics";
import { type Decision, Decisions, decisionsOf } from "../parts/decisions";
import { EventTable } from "./activity";
import { ClusterMap } from "./map";

const DECISION_WARNINGS = ["volume-absent", "volume-decision"];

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
        {shown.slice(0, showsAll ? undefined : CONCERNS_SHOWN).map(({ tone, text, link, key }) => (
          <li key={key ?? link}>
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

/** Leaves out the jobs whose only trouble is a decision, which explains it better. */
function unexplained(jobs: Job[], slots: Slot[], decisions: Decision[]): Job[] {
  const waiting = new Set(decisions.flatMap((decision) => decision.waiting));
  const troubled = groupBy(
    slots.filter((slot) => slotState(slot) !== "healthy"),
    (slot) => slot.job,
  );
  return jobs.filter((job) => !troubled.get(job.name)?.every((slot) => waiting.has(`${slot.job}.${slot.index}`)));
}

export function Overview() {
  const parts = [
    useApi("/v1/status"),
    useApi("/v1/nodes"),
    useApi("/v1/jobs"),
    useAllSlots(),
    useVolumes({ withSizes: false }),
  ] as const;
  const [{ data: status }, { data: nodes }, { data: jobs }, { data: slots }, { data: volumes }] = parts;
  const routes = useApi("/v1/routes").data ?? [];
  const data = status && nodes && jobs && slots && volumes && { status, nodes, jobs, slots };
  const decisions = decisionsOf(volumes ?? []);
  const warnings = (status?.warning_details ?? []).filter(
    (one) => !(DECISION_WARNINGS.includes(one.kind) && decisions.some(({ volume }) => volume.volume === one.volume)),
  );
  const others = data
    ? concerns(warnings, data.nodes, unexplained(data.jobs, data.slots, decisions), data.slots, routes)
    : [];
  return (
    <>
      <Heading title="Overview" />
      <Await value={{ data, error: parts.find((part) => part.error)?.error }}>
        {(all) => (
          <>
            <Decisions decisions={decisions} />
            {(others.length > 0 || decisions.length === 0) && <Attention all={others} jobs={all.jobs} />}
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

import { can } from "../core/api";
import { replicaName, size } from "../core/format";
import { slotState } from "../core/health";
import type { Slot } from "../core/types";
import { type UsageSample, usageKey } from "../core/usage";
import { Empty, Name, State, Time } from "../parts/basics";
import { jobLogs, LogsButton, TerminalButton } from "../parts/dock";
import { Table } from "../parts/table";

function remarks(slot: Slot): string {
  const hasExitCode = !!slot.exit_code && !slot.detail.includes("exit");
  return [slot.outdated && "outdated", hasExitCode && `exit code ${slot.exit_code}`, slot.detail]
    .filter(Boolean)
    .join("; ");
}

/** The successor of a replica gets a row of its own. */
export function withSuccessors(slots: Slot[]): Slot[] {
  return slots.flatMap((slot) =>
    slot.successor ? [slot, { job: slot.job, index: slot.index, of: slot.of, ...slot.successor }] : slot,
  );
}

/** A replica and its successor have the same index. */
function replicaLogs({ job, index, epoch, canary, successor }: Slot): string {
  const containers = canary ? `&first_epoch=${epoch}` : successor ? `&last_epoch=${epoch}` : "";
  return `${jobLogs(job)}&slot=${index}${containers}`;
}

export function ReplicaTable({ slots, usage, of }: { slots: Slot[]; usage: UsageSample; of: "service" | "node" }) {
  const used = (slot: Slot) => usage.byReplica.get(usageKey(slot));
  return (
    <Table
      rows={slots}
      keyOf={(slot) => `${replicaName(slot)} ${slot.outdated ? "old" : ""}`}
      empty={<Empty text="There are no replicas." />}
      columns={[
        {
          title: "Replica",
          cell: (slot) =>
            of === "node" ? (
              <Name screen="services" name={slot.job}>
                {replicaName(slot)}
              </Name>
            ) : (
              <span class="mono">{replicaName(slot)}</span>
            ),
        },
        { title: "State", cell: (slot) => <State is={slotState(slot)} /> },
        of === "service" && { title: "Node", cell: (slot) => <Name screen="nodes" name={slot.node} /> },
        { title: "Since", kind: "wide", cell: (slot) => <Time at={slot.since} /> },
        { title: "Restarts", kind: "wide number", cell: (slot) => slot.restarts },
        { title: "CPU", kind: "wide number", cell: (slot) => used(slot)?.cpus.toFixed(2) },
        { title: "Memory", kind: "wide number", cell: (slot) => used(slot) && size(used(slot)?.memory ?? 0) },
        {
          title: "Detail",
          kind: "wide text",
          cell: (slot) =>
            slot.state === "pending" ? (
              <a href={`#/services/${slot.job}?tab=explain`}>
                {slot.cause === "preempted" ? slot.detail : "Why is it not placed?"}
              </a>
            ) : (
              remarks(slot)
            ),
        },
        can("deploy") && {
          title: "Actions",
          kind: "actions",
          cell: (slot) => (
            <>
              <LogsButton title={replicaName(slot)} source={replicaLogs(slot)} />
              <TerminalButton slot={slot} />
            </>
          ),
        },
      ]}
    />
  );
}

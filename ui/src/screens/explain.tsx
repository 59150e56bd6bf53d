// Why replicas are not placed: a sentence, and a table of nodes and reasons.
import { path } from "../core/api";
import { byName, duration } from "../core/format";
import { useApi } from "../core/live";
import type { Explanation } from "../core/types";
import { Await, Name, Panel, State } from "../parts/basics";
import { Table } from "../parts/table";

/** A reason has the form "memory: needs 64 GiB, has 1.8 GiB free". */
function splitReason(reason: string): [filter: string, detail: string] {
  const [, filter = "other", detail = reason] = /^([\w -]+): (.*)/s.exec(reason) ?? [];
  return [filter, detail];
}

function Reasons({ nodes }: { nodes: Explanation["nodes"] }) {
  const rows = nodes
    .map((node) => ({ ...node, reasons: node.reasons.map(splitReason) }))
    .sort((a, b) => byName(a.node, b.node));
  const filters = [...new Set(rows.flatMap((row) => row.reasons.map(([filter]) => filter)))].sort();
  type Row = (typeof rows)[number];
  return (
    <Table
      rows={rows}
      keyOf={(row) => row.node}
      empty={null}
      columns={[
        { title: "Node", cell: (row) => <Name screen="nodes" name={row.node} /> },
        { title: "Response", cell: (row) => <State is={row.bids ? "accepts" : "declines"} /> },
        ...filters.map((filter) => ({
          title: filter.charAt(0).toUpperCase() + filter.slice(1),
          kind: "text" as const,
          cell: (row: Row) =>
            row.reasons
              .filter(([name]) => name === filter)
              .map(([, detail]) => detail)
              .join("; "),
        })),
      ]}
    />
  );
}

export function Explain({ job }: { job: string }) {
  const own = useApi(path("/v1/jobs/{name}/explain", job));
  // Only the coordinator of the job has the current responses of the nodes.
  const current = useApi(
    own.data?.coordinator ? path("/v1/jobs/{name}/explain?node={}", job, own.data.coordinator) : undefined,
  );
  return (
    <Panel>
      <Await value={current.data ? current : own}>
        {({ pending, remark, nodes, effective_priority, work_class, queued_s }) => {
          const sentences = new Set([
            ...pending.map((one) => one.sentence || "The nodes have not responded yet."),
            ...(remark ? [remark] : []),
            ...(queued_s === undefined ? [] : [`It has been queued for ${duration(queued_s)}.`]),
          ]);
          return (
            <>
              <ul class="attention">
                {sentences.size === 0 && (
                  <li>
                    <i class="mark good" />
                    All replicas are placed.
                  </li>
                )}
                {[...sentences].map((sentence) => (
                  <li key={sentence}>
                    <i class="mark wait" />
                    {sentence}
                  </li>
                ))}
                {work_class && (
                  <li>
                    <i class="mark idle" />
                    {`It has the priority ${effective_priority} and the class ${work_class}.`}
                  </li>
                )}
              </ul>
              <Reasons nodes={nodes} />
            </>
          );
        }}
      </Await>
    </Panel>
  );
}

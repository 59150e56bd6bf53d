import { path } from "../core/api";
import { byName, duration, matches, size } from "../core/format";
import { useAllSlots, useApi } from "../core/live";
import { useFilter } from "../core/location";
import type { ClusterNode, HostUsage, Link, Resources } from "../core/types";
import { useUsage } from "../core/usage";
import { ActionButton } from "../parts/action";
import { nodeActions } from "../parts/actions";
import { Await, Empty, Facts, Filter, Heading, Name, Panel, State, Tabs } from "../parts/basics";
import { amount, freeSpace, fullest, Trend } from "../parts/meters";
import { Table } from "../parts/table";
import { ReplicaTable, withSuccessors } from "./replicas";

const reserved = (node: ClusterNode, kind: keyof Resources): string =>
  `${amount(kind, node.committed[kind])} of ${amount(kind, node.capacity[kind])}`;

const labelsOf = (node: ClusterNode): string =>
  Object.entries(node.labels)
    .map((pair) => pair.join("="))
    .join(", ");

const optionalSize = (bytes?: number) => bytes !== undefined && size(bytes);

function hostFacts(host: HostUsage): Record<string, string> {
  const loads = [host.load1, host.load5, host.load15].map((load) => load.toFixed(2)).join(", ");
  const disks = host.disks.map((disk) => {
    const inodes = disk.inodes ? `, ${Math.floor((100 * disk.free_inodes) / disk.inodes)}% of inodes` : "";
    return [`Free for ${disk.use}`, freeSpace(disk) + inodes];
  });
  return {
    Load: `${loads} on ${host.cpus} ${host.cpus === 1 ? "CPU" : "CPUs"}`,
    "Memory available": `${size(host.memory_available_bytes)} of ${size(host.memory_bytes)}`,
    ...Object.fromEntries(disks),
  };
}

function Standing({ node }: { node: ClusterNode }) {
  return (
    <>
      <State is={node.standing} /> {node.mode !== "open" && <State is={node.mode} />}{" "}
      {node.disk_warning && <State is="disk filling" tone="wait" />}{" "}
      {node.short_of_memory && <State is="short of memory" tone="wait" />}
    </>
  );
}

export function Nodes() {
  const [filter] = useFilter("q");
  const { hosts } = useUsage();
  return (
    <>
      <Heading title="Nodes">
        <Filter />
      </Heading>
      <Panel>
        <Await value={useApi("/v1/nodes")}>
          {(nodes) => (
            <Table
              rows={nodes
                .filter((node) => matches(filter, node.name, node.zone, node.standing, labelsOf(node)))
                .sort((a, b) => byName(a.name, b.name))}
              keyOf={(node) => node.id}
              empty={null}
              columns={[
                { title: "Node", cell: (node) => <Name screen="nodes" name={node.name} /> },
                { title: "Status", cell: (node) => <Standing node={node} /> },
                { title: "Replicas", kind: "number", cell: (node) => node.replicas },
                { title: "CPUs reserved", kind: "wide number", cell: (node) => reserved(node, "cpus") },
                { title: "Memory reserved", kind: "wide number", cell: (node) => reserved(node, "memory") },
                { title: "Load", kind: "wide number", cell: (node) => hosts?.get(node.name)?.load1.toFixed(2) },
                {
                  title: "Memory free",
                  kind: "wide number",
                  cell: (node) => optionalSize(hosts?.get(node.name)?.memory_available_bytes),
                },
                {
                  title: "Disk free",
                  kind: "wide number",
                  cell: (node) => optionalSize(fullest(hosts?.get(node.name))?.free_bytes),
                },
                nodes.some((node) => node.zone) && { title: "Zone", kind: "wide", cell: (node) => node.zone },
                { title: "Address", kind: "wide", cell: (node) => <span class="mono">{node.address}</span> },
                {
                  title: "Detail",
                  kind: "wide text",
                  cell: (node) => node.detail || <span class="faint">{labelsOf(node)}</span>,
                },
              ]}
            />
          )}
        </Await>
      </Panel>
    </>
  );
}

function Links({ node }: { node: ClusterNode }) {
  const names = new Map(useApi("/v1/nodes").data?.map((one) => [one.id, one.name]));
  const nameOf = (link: Link) => names.get(link.id) ?? link.id.slice(0, 8);
  return (
    <Await value={useApi(path("/v1/links?node={}", node.id))}>
      {({ links }) => (
        <Table
          rows={links.filter((link) => link.id !== node.id).sort((a, b) => byName(nameOf(a), nameOf(b)))}
          keyOf={(link) => link.id}
          empty={
            <Empty text="There is no other node. Add one with the command that this prints:" command="shoal token" />
          }
          columns={[
            { title: "To", cell: (link) => <Name screen="nodes" name={nameOf(link)} /> },
            { title: "Status", cell: (link) => <State is={link.standing} /> },
            {
              title: "Round trip",
              kind: "number",
              cell: (link) => link.rtt_ms !== null && `${link.rtt_ms.toFixed(1)} ms`,
            },
            {
              title: "Containers connect by",
              kind: "wide text",
              cell: (link) => [link.way, link.way_detail].filter(Boolean).join(": "),
            },
          ]}
        />
      )}
    </Await>
  );
}

function Draining({ node }: { node: ClusterNode }) {
  const remaining = useApi(path("/v1/nodes/{name}/drain", node.id)).data?.replicas ?? [];
  if (remaining.length === 0) return null;
  return (
    <Panel title="Replicas that the drain has not moved">
      <ul class="attention">
        {remaining.map(({ job, index, state, detail }) => (
          <li key={`${job}.${index}`}>
            <i class="mark wait" />
            {state === "global" ? job : `${job}.${index}`}: {detail || state}
          </li>
        ))}
      </ul>
    </Panel>
  );
}

function Details({ node }: { node: ClusterNode }) {
  const usage = useUsage({ node: node.id });
  const slots = withSuccessors(useAllSlots().data ?? []).filter((slot) => (slot.node || slot.last_node) === node.name);
  const { verdict } = node;
  const host = usage.hosts?.get(node.name);
  return (
    <>
      <Heading
        title={
          <>
            <a href="#/nodes">Nodes</a> / {node.name}
          </>
        }
        beside={<Standing node={node} />}
      >
        {nodeActions(node).map((action) => (
          <ActionButton key={action.label} action={action} />
        ))}
      </Heading>
      <Facts
        facts={{
          "Status for": duration(node.standing_s),
          Verdict:
            verdict &&
            [
              `reported by ${verdict.accuser}`,
              ...verdict.votes.map((vote) => `${vote.witness} found it ${vote.found}`),
            ].join("; "),
          Address: <span class="mono">{node.address}</span>,
          Zone: node.zone,
          Labels: labelsOf(node),
          Platform: node.platform,
          Version: node.version,
          "CPUs reserved": reserved(node, "cpus"),
          "Memory reserved": reserved(node, "memory"),
          ...(host && hostFacts(host)),
          "CPUs used": usage.history.length > 0 && <Trend history={usage.history} kind="cpus" />,
          "Memory used": usage.history.length > 0 && <Trend history={usage.history} kind="memory" />,
        }}
      />
      {node.mode === "drained" && <Draining node={node} />}
      <Tabs
        tabs={{
          Replicas: () => (
            <Panel>
              <ReplicaTable slots={slots} usage={usage} of="node" />
            </Panel>
          ),
          Links: () => (
            <Panel>
              <Links node={node} />
            </Panel>
          ),
        }}
      />
    </>
  );
}

export function NodeScreen({ name }: { name: string }) {
  const node = useApi(path("/v1/nodes/{name}", name));
  return (
    <>
      {!node.data && <Heading title={name} />}
      <Await value={node}>{(data) => <Details node={data} />}</Await>
    </>
  );
}

// Volumes and images.
import { command, duration, matches, relativeTime, size } from "../core/format";
import { useApi } from "../core/live";
import { useFilter } from "../core/location";
import type { Image, Volume, VolumeCopy } from "../core/types";
import { Await, Empty, Filter, Heading, Name, Panel, State } from "../parts/basics";
import { Table } from "../parts/table";

const age = (seconds?: number): string => (seconds === undefined ? "" : `${duration(seconds)} old`);

function Copies({ copies }: { copies: VolumeCopy[] }) {
  if (copies.length === 0) return <span class="faint">none</span>;
  return (
    <span class="list">
      {copies.map((copy) => (
        <span key={copy.node + copy.state}>
          <State is={copy.standing === "alive" ? copy.state : copy.standing} /> on{" "}
          <Name screen="nodes" name={copy.node} /> <span class="faint wide">{age(copy.age_s)}</span>
        </span>
      ))}
    </span>
  );
}

function Backup({ backup }: Pick<Volume, "backup">) {
  if (!backup) return <span class="faint">none</span>;
  return (
    <>
      <State is={backup.error ? "failed" : backup.age_s === undefined ? "pending" : "ok"} />{" "}
      <span class="faint">{age(backup.age_s)}</span>
    </>
  );
}

const isUnavailable = (volume: Volume): boolean => !["alive", "suspect"].includes(volume.standing);

function problemsOf(volume: Volume): string {
  const standby = volume.standbys.find((copy) => copy.standing === "alive");
  const outage = isUnavailable(volume) && [
    volume.node && `its node is ${volume.standing}`,
    standby && `to use the standby: ${command("volume", "use", volume.name, "--node", standby.node)}`,
  ];
  const expiry = volume.expires && `expires ${relativeTime(volume.expires)}`;
  return [outage, expiry, volume.backup?.error, volume.standbys.map((copy) => copy.error)]
    .flat()
    .filter(Boolean)
    .join("; ");
}

export function Volumes() {
  const [filter] = useFilter("q");
  return (
    <>
      <Heading title="Volumes">
        <Filter />
      </Heading>
      <Panel>
        <Await value={useApi<Volume[]>("/v1/volumes?sizes=false")}>
          {(volumes) => (
            <Table
              rows={volumes.filter((one) => matches(filter, one.name, one.node, ...one.slots))}
              keyOf={(one) => `${one.name} ${one.node}`}
              empty={<Empty text="There are no volumes. Create one with" command="shoal run -v data:/data IMAGE" />}
              columns={[
                {
                  title: "Volume",
                  cell: (one) => (
                    <span class="mono" title={one.path}>
                      {one.name}
                    </span>
                  ),
                },
                { title: "Node", kind: "wide", cell: (one) => <Name screen="nodes" name={one.node} /> },
                { title: "State", cell: (one) => <State is={isUnavailable(one) ? "unavailable" : one.state} /> },
                {
                  title: "Used by",
                  kind: "wide",
                  cell: (one) => (
                    <span class="list">
                      {one.slots.map((slot) => (
                        <Name key={slot} screen="services" name={slot.replace(/\.[^.]*$/, "")}>
                          {slot}
                        </Name>
                      ))}
                    </span>
                  ),
                },
                { title: "Copies", cell: (one) => <Copies copies={[...one.standbys, ...one.kept]} /> },
                { title: "Backup", kind: "wide", cell: (one) => <Backup backup={one.backup} /> },
                { title: "Problems", kind: "wide text", cell: problemsOf },
              ]}
            />
          )}
        </Await>
      </Panel>
    </>
  );
}

export function Images() {
  const [filter] = useFilter("q");
  return (
    <>
      <Heading title="Images">
        <Filter />
      </Heading>
      <Panel>
        <Await value={useApi<Image[]>("/v1/images")}>
          {(images) => (
            <Table
              rows={images.filter((one) => matches(filter, one.name, one.digest, ...one.jobs))}
              keyOf={(one) => one.name + one.digest}
              empty={<Empty text="There are no images. Get one with" command="shoal pull nginx" />}
              columns={[
                {
                  title: "Image",
                  cell: (one) =>
                    one.name ? <span class="mono">{one.name}</span> : <span class="faint">untagged</span>,
                },
                {
                  title: "Digest",
                  kind: "wide",
                  cell: (one) => (
                    <span class="mono faint" title={one.digest}>
                      {one.digest.slice(7, 19)}
                    </span>
                  ),
                },
                { title: "Size", kind: "number", cell: (one) => size(one.size) },
                {
                  title: "Nodes",
                  kind: "number",
                  cell: (one) => <span title={one.nodes.join(", ")}>{one.nodes.length}</span>,
                },
                { title: "Platforms", kind: "wide", cell: (one) => one.platforms.join(", ") },
                {
                  title: "Used by",
                  kind: "wide text",
                  cell: (one) => (
                    <span class="list">
                      {one.jobs.map((job) => (
                        <Name key={job} screen="services" name={job} />
                      ))}
                    </span>
                  ),
                },
              ]}
            />
          )}
        </Await>
      </Panel>
    </>
  );
}

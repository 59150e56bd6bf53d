import { matches, size } from "../core/format";
import { useApi } from "../core/live";
import { useFilter } from "../core/location";
import { Await, Empty, Filter, Heading, Name, Panel } from "../parts/basics";
import { Table } from "../parts/table";

export function Images() {
  const [filter] = useFilter("q");
  return (
    <>
      <Heading title="Images">
        <Filter />
      </Heading>
      <Panel>
        <Await value={useApi("/v1/images")}>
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

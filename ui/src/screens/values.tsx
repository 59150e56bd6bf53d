import { can, path } from "../core/api";
import { matches, size } from "../core/format";
import { useApi } from "../core/live";
import { useFilter } from "../core/location";
import type { ValueVersion } from "../core/types";
import { ActionButton } from "../parts/action";
import { changeValue } from "../parts/actions";
import { Await, Empty, Filter, Heading, Name, Panel, State, Time } from "../parts/basics";
import { Table } from "../parts/table";

export function Values() {
  const [filter] = useFilter("q");
  return (
    <>
      <Heading title="Values">
        <Filter />
      </Heading>
      <Panel>
        <Await value={useApi("/v1/kv")}>
          {(values) => (
            <Table
              rows={values.filter((one) => matches(filter, one.key))}
              keyOf={(one) => one.key}
              empty={
                can("admin") ? (
                  <Empty text="There are no values. Write one with" command="shoal kv put KEY VALUE" />
                ) : (
                  <Empty text="There are no values that you may read." />
                )
              }
              columns={[
                {
                  title: "Key",
                  kind: "text",
                  cell: (one) => (
                    <>
                      <Name screen="kv" name={one.key} /> {one.conflict && <State is="conflict" />}
                    </>
                  ),
                },
                { title: "Size", kind: "number", cell: (one) => size(one.size) },
                { title: "Generation", kind: "wide number", cell: (one) => one.generation },
                { title: "Changed", cell: (one) => <Time at={one.at} /> },
                { title: "Through", kind: "wide", cell: (one) => <Name screen="nodes" name={one.author} /> },
              ]}
            />
          )}
        </Await>
      </Panel>
    </>
  );
}

function Content({ version }: { version: ValueVersion }) {
  if (version.value !== undefined) return <pre>{version.value}</pre>;
  return (
    <Empty
      text={
        version.deleted
          ? "It was deleted."
          : version.value_base64
            ? "It is not text."
            : "Its content is no longer kept."
      }
    />
  );
}

export function ValueScreen({ name }: { name: string }) {
  const history = useApi(path("/v1/history/{key}", name));
  const current = history.data?.find((version) => version.current);
  return (
    <>
      <Heading
        title={
          <>
            <a href="#/kv">Values</a> / {name}
          </>
        }
      >
        {current?.value !== undefined && <ActionButton action={changeValue(name, current.value, current.generation)} />}
      </Heading>
      <Await value={history}>
        {(versions) =>
          versions.map((version) => (
            <Panel
              key={`${version.generation} ${version.author}`}
              title={`Generation ${version.generation}`}
              tools={
                <>
                  <span class="faint">
                    <Time at={version.at} /> through {version.author}
                  </span>
                  <State is={version.current ? "current" : "earlier"} />
                </>
              }
            >
              <Content version={version} />
            </Panel>
          ))
        }
      </Await>
    </>
  );
}

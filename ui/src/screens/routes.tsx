import { can } from "../core/api";
import { matches } from "../core/format";
import { routeState } from "../core/health";
import { useApi } from "../core/live";
import { useFilter } from "../core/location";
import type { Block, Certificate, Route } from "../core/types";
import { ActionButton } from "../parts/action";
import { block, maintenance, unblock } from "../parts/actions";
import { Await, Empty, Filter, Heading, Name, Panel, State, Time } from "../parts/basics";
import { Table } from "../parts/table";

function RouteLink({ route }: { route: Route }) {
  const isLink = /^https?:\/\/[a-z0-9._-]+(:\d+)?\//.test(route.url);
  return isLink ? (
    <a class="mono" href={route.url} target="_blank" rel="noreferrer">
      {route.route}
    </a>
  ) : (
    <span class="mono">{route.route}</span>
  );
}

export function RouteLinks({ routes, job }: { routes: Route[]; job: string }) {
  const own = routes.filter((route) => route.services.some((one) => one.job === job));
  return (
    <span class="list">
      {own.map((route) => (
        <RouteLink key={route.route} route={route} />
      ))}
    </span>
  );
}

function guards({ settings }: Route): string {
  const method = Object.keys(settings.auth ?? {})[0]?.split("_")[0];
  const limits = ["allow", "concurrent", "max_body", "breaker"].filter((name) => name in settings);
  return [method && `${method} auth`, settings.rate, ...limits].filter(Boolean).join(", ");
}

function RouteTable({ routes }: { routes: Route[] }) {
  return (
    <Table
      rows={routes}
      keyOf={(route) => `${route.route} ${route.job}`}
      empty={<Empty text="There are no routes. Create one with" command="shoal run --route example.com nginx" />}
      columns={[
        { title: "Route", cell: (route) => <RouteLink route={route} /> },
        { title: "State", cell: (route) => <State is={routeState(route)} /> },
        {
          title: "Service",
          kind: "wide",
          cell: (route) => (route.job ? <Name screen="services" name={route.job} /> : "this page"),
        },
        { title: "Replicas", kind: "wide number", cell: (route) => route.job && route.replicas.length },
        { title: "TLS", kind: "wide", cell: (route) => route.tls },
        { title: "Guards", kind: "wide", cell: guards },
        {
          title: "Problems",
          kind: "wide text",
          cell: (route) =>
            [...(routeState(route) === "unavailable" ? ["no replica is ready"] : []), ...route.problems].join("; "),
        },
        can("deploy") && {
          title: "Actions",
          kind: "actions",
          cell: (route) => route.job && <ActionButton action={maintenance(route)} />,
        },
      ]}
    />
  );
}

function certificateState({ problem, expires }: Certificate): string {
  if (!expires) return problem ? "failed" : "pending";
  return Date.parse(expires) < Date.now() ? "expired" : problem ? "expiring" : "valid";
}

function CertificateTable({ certificates }: { certificates: Certificate[] }) {
  return (
    <Table
      rows={certificates}
      keyOf={(one) => one.host}
      empty={<Empty text="There are no certificates." />}
      columns={[
        { title: "Host", cell: (one) => <span class="mono">{one.host}</span> },
        { title: "State", cell: (one) => <State is={certificateState(one)} /> },
        { title: "Expires", cell: (one) => <Time at={one.expires} /> },
        { title: "Issuer", kind: "wide", cell: (one) => one.issuer ?? one.source },
        { title: "Problem", kind: "wide text", cell: (one) => one.problem },
      ]}
    />
  );
}

function BlockTable({ blocks }: { blocks: Block[] }) {
  return (
    <Table
      rows={blocks}
      keyOf={(one) => one.range}
      empty={<Empty text="No client is blocked." />}
      columns={[
        { title: "Range", cell: (one) => <span class="mono">{one.range}</span> },
        { title: "Ends", kind: "text", cell: (one) => (one.expires ? <Time at={one.expires} /> : "never") },
        can("admin") && {
          title: "Actions",
          kind: "actions",
          cell: (one) => <ActionButton action={unblock(one.range)} />,
        },
      ]}
    />
  );
}

export function Routes() {
  const [filter] = useFilter("q");
  const [routes, certificates, blocks] = [useApi("/v1/routes"), useApi("/v1/certificates"), useApi("/v1/blocks")];
  return (
    <>
      <Heading title="Routes">
        <Filter />
      </Heading>
      <Panel>
        <Await value={routes}>
          {(all) => <RouteTable routes={all.filter((one) => matches(filter, one.route, one.job))} />}
        </Await>
      </Panel>
      <Panel title="Certificates">
        <Await value={certificates}>
          {(all) => <CertificateTable certificates={all.filter((one) => matches(filter, one.host))} />}
        </Await>
      </Panel>
      <Panel title="Blocked clients" tools={<ActionButton action={block} />}>
        <Await value={blocks}>{(all) => <BlockTable blocks={all.filter((one) => matches(filter, one.range))} />}</Await>
      </Panel>
    </>
  );
}

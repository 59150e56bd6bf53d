// What surrounds every screen: the bar, the navigation, the bands and the dock.
import { useEffect, useErrorBoundary } from "preact/hooks";
import { can, logOut } from "./core/api";
import { clockTime, contextName } from "./core/format";
import { lostSince, useApi, watchCluster } from "./core/live";
import { href, type Place, usePlace } from "./core/location";
import { useStore } from "./core/store";
import type { Session } from "./core/types";
import { ActionDialog } from "./parts/action";
import { Empty, Heading } from "./parts/basics";
import { Dock } from "./parts/dock";
import { Progress } from "./parts/progress";
import { Search } from "./parts/search";
import { SCREENS } from "./screens/screens";
import { Service } from "./screens/service";

const allowedScreens = () => SCREENS.filter((screen) => can(screen.role ?? "read"));

function Rail({ current }: { current: string }) {
  return (
    <nav class="rail" aria-label="Screens">
      {allowedScreens().map(({ path, title, icon }) => (
        <a key={path} href={href(path)} aria-current={path === current && "page"}>
          <svg viewBox="0 0 16 16" aria-hidden="true">
            <path d={icon} />
          </svg>
          {title}
        </a>
      ))}
    </nav>
  );
}

function Bands({ node }: { node: string }) {
  const lost = useStore(lostSince);
  const silent = (useApi("/v1/nodes").data ?? [])
    .filter((one) => !["alive", "left"].includes(one.standing))
    .map((one) => one.name);
  const names = silent.length > 5 ? `${silent.length} nodes` : silent.join(", ");
  return (
    <div class="bands" role="status">
      {lost && (
        <p class="band bad">
          {node || "The node"} has not responded since {clockTime(lost)}. The page shows what it knew then, and keeps
          trying. If you have stopped <code>shoal ui</code>, run it again.
        </p>
      )}
      {!lost && silent.length > 0 && (
        <p class="band">
          {names} {silent.length === 1 ? "is silent; its" : "are silent; their"} replicas may be out of date.
        </p>
      )}
      {can("deploy") && <Progress />}
    </div>
  );
}

function Content({ place }: { place: Place }) {
  const [error] = useErrorBoundary();
  const screen = SCREENS.find((one) => one.path === place.screen);
  const View = place.screen === "services" && place.name ? Service : place.name ? screen?.item : screen?.list;
  if (error)
    return (
      <p class="problem" role="alert">
        This screen cannot be shown: {String(error)}
      </p>
    );
  return View ? (
    <View name={place.name} />
  ) : (
    <>
      <Heading title="Not found" />
      <Empty text="There is no such screen." />
    </>
  );
}

export function Shell({ session }: { session: Session }) {
  const place = usePlace();
  const status = useApi("/v1/status").data;
  const isLost = useStore(lostSince);
  const cluster = contextName() || status?.cluster?.slice(0, 8) || "";
  const section = place.screen === "services" ? "projects" : place.screen;
  const title = `${place.name || SCREENS.find((one) => one.path === section)?.title} · ${cluster} · shoal`;
  useEffect(() => {
    document.title = title;
    if (document.activeElement === document.body) document.querySelector("main")?.focus();
  }, [title]);
  useEffect(() => {
    const stop = new AbortController();
    void watchCluster(stop.signal);
    return () => stop.abort();
  }, []);
  const hue = Number.parseInt(status?.cluster?.slice(0, 4) ?? "c8", 16) % 360;
  return (
    <div class={isLost ? "shell lost" : "shell"}>
      <header class="bar">
        <button type="button" class="skip" onClick={() => document.querySelector("main")?.focus()}>
          Skip to the content
        </button>
        <a class="cluster" href="#/" style={{ background: `hsl(${hue} 50% 27%)` }}>
          <b>shoal</b>
          <span class="mono" title={cluster}>
            {cluster}
          </span>
        </a>
        <Search screens={allowedScreens()} />
        <span class="faint wide">
          As seen by <span class="mono">{status?.node}</span>
        </span>
        <span class="role">{session.role}</span>
        <button type="button" onClick={logOut}>
          Log out
        </button>
      </header>
      <Rail current={section} />
      <div class="work">
        <Bands node={status?.node ?? ""} />
        <main key={`${place.screen}/${place.name}`} tabIndex={-1}>
          <Content place={place} />
        </main>
        <Dock />
      </div>
      <ActionDialog />
    </div>
  );
}

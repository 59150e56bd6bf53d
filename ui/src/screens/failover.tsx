// What would happen if a node failed, as a part of its row on the map.
import { useEffect, useState } from "preact/hooks";
import { path, request, type Target } from "../core/api";
import { counted } from "../core/format";
import type { Tone } from "../core/health";
import { pause, whileHidden } from "../core/live";
import type { Failover, NodeFailover, Weakness } from "../core/types";
import { Name, State } from "../parts/basics";

// A forecast costs the agent more than a list, so it does not follow every change.
const FORECAST_INTERVAL_MS = 5000;
const TONES: Record<string, Tone> = { waits: "bad", blocked: "bad", "starts-empty": "wait" };

/** Has no value while the path is undefined, or while the request fails. */
export function useForecast(where: Target<"/v1/failover"> | undefined): Failover | undefined {
  const [forecast, setForecast] = useState<Failover>();
  useEffect(() => {
    const stop = new AbortController();
    void (async () => {
      while (where && !stop.signal.aborted) {
        await whileHidden();
        const next = await request({ path: where, signal: stop.signal }).catch(() => undefined);
        if (!stop.signal.aborted) setForecast(next);
        await pause(FORECAST_INTERVAL_MS);
      }
    })();
    return () => stop.abort();
  }, [where]);
  return where ? forecast : undefined;
}

export function Fixes({ weaknesses }: { weaknesses: Weakness[] }) {
  return (
    <>
      {weaknesses.map(({ job, detail, fix }) => (
        <p key={`${job} ${detail} ${fix}`} class="fix">
          {job ?? "Address"}: {detail}. Fix: <code>{fix}</code>
        </p>
      ))}
    </>
  );
}

function Summary({ forecast: { jobs, weaknesses } }: { forecast: NodeFailover }) {
  const down = jobs.filter((job) => TONES[job.outcome] === "bad").length;
  if (down > 0) return <State tone="wait" is={`${counted(down, "service")} would be down`} />;
  const queued = weaknesses.filter(({ code }) => code === "behind-batch").length;
  if (queued > 0) return <State tone="wait" is={`${counted(queued, "service")} would wait for batch tasks`} />;
  if (weaknesses.length > 0) return <State tone="wait" is="data or an address is at risk" />;
  const gap = Math.max(0, ...jobs.filter((job) => job.outcome !== "continues").map((job) => job.after_ms ?? 0));
  return <>{gap > 0 ? `all services restart within about ${gap / 1000}s` : "no service stops"}</>;
}

export function NodeForecast({ node, all }: { node: string; all: Failover }) {
  const [isOpen, setOpen] = useState(false);
  const isOmitted = all.omitted.includes(node);
  const own = useForecast(isOpen && isOmitted ? path("/v1/failover?of={}", node) : undefined);
  const forecast = (own ?? all).nodes.find((one) => one.node === node);
  if (!forecast && !isOmitted) return null;
  return (
    <details class="forecast" open={isOpen} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>
        If it fails{forecast && ": "}
        {forecast && <Summary forecast={forecast} />}
      </summary>
      {isOpen && forecast && (
        <>
          {forecast.jobs.map(({ job, outcome, detail, awaits, preempts }) => (
            <p key={job} class="fate">
              <Name screen="services" name={job} />
              <State is={outcome} tone={TONES[outcome] ?? "good"} />
              <span>
                {detail}
                {!!awaits?.length && `; it waits for the tasks of ${awaits.join(", ")}`}
                {!!preempts?.length && `; it preempts ${preempts.join(", ")}`}
              </span>
            </p>
          ))}
          <Fixes weaknesses={forecast.weaknesses} />
        </>
      )}
    </details>
  );
}

// The resource usage of all replicas. The cluster keeps no history, so this one begins with the screen.
import { useEffect, useState } from "preact/hooks";
import { path, request } from "./api";
import { pause, whileHidden } from "./live";
import type { HostUsage, Resources, Usage } from "./types";

export interface UsageSample {
  /** By node. */
  hosts?: Map<string, HostUsage>;
  byReplica: Map<string, Resources>;
  byNode: Map<string, Resources>;
  history: Resources[];
}

/** A response has the node and the time either once or in each container. */
type Reading = Usage & { node: string; at_ns: number };

const HISTORY_LENGTH = 100;

export const usageKey = (one: { job: string; index: number; epoch: number }): string =>
  `${one.job}.${one.index}.${one.epoch}`;

const sum = (a: Resources | undefined, b: Resources): Resources => ({
  cpus: (a?.cpus ?? 0) + b.cpus,
  memory: (a?.memory ?? 0) + b.memory,
});

function sampleOf(containers: Reading[], earlier: Map<string, Reading>, history: Resources[]): UsageSample {
  const sample: UsageSample = { byReplica: new Map(), byNode: new Map(), history };
  for (const now of containers) {
    const before = earlier.get(usageKey(now));
    const cpus =
      before && now.at_ns > before.at_ns ? Math.max(0, now.cpu_ns - before.cpu_ns) / (now.at_ns - before.at_ns) : 0;
    const used = { cpus, memory: now.memory_bytes };
    sample.byReplica.set(usageKey(now), used);
    sample.byNode.set(now.node, sum(sample.byNode.get(now.node), used));
  }
  const total = [...sample.byNode.values()].reduce(sum, { cpus: 0, memory: 0 });
  if (earlier.size > 0) sample.history = [...history.slice(1 - HISTORY_LENGTH), total];
  return sample;
}

/** `query` selects the containers: of one job, of one node, or all. */
export function useUsage({ job, node }: { job?: string; node?: string } = {}): UsageSample {
  const [sample, setSample] = useState<UsageSample>({ byReplica: new Map(), byNode: new Map(), history: [] });
  useEffect(() => {
    const stop = new AbortController();
    const where = node
      ? path("/v1/stats?node={}&hosts=true", node)
      : job
        ? path("/v1/stats?nodes=all&job={}", job)
        : path("/v1/stats?nodes=all&hosts=true");
    void (async () => {
      let earlier = new Map<string, Reading>();
      let history: Resources[] = [];
      while (!stop.signal.aborted) {
        await whileHidden();
        const stats = await request({ path: where, signal: stop.signal }).catch(() => undefined);
        if (!stats) {
          await pause(2000);
          continue;
        }
        const containers = stats.containers.map((one) => ({
          ...one,
          node: stats.node ?? one.node,
          at_ns: stats.at_ns ?? one.at_ns,
        })) as Reading[];
        const next = sampleOf(containers, earlier, history);
        if (!stop.signal.aborted) setSample({ ...next, hosts: new Map(stats.hosts?.map((one) => [one.node, one])) });
        history = next.history;
        earlier = new Map(containers.map((one) => [usageKey(one), one]));
        await pause(next.byNode.size > 20 ? 10_000 : 2000);
      }
    })();
    return () => stop.abort();
  }, [job, node]);
  return sample;
}

import { size } from "../core/format";
import type { ClusterNode, Resources } from "../core/types";

export const amount = (kind: keyof Resources, value: number): string =>
  kind === "cpus" ? `${+value.toFixed(2)}` : size(value);

/** The light bar is what the replicas have reserved, and the dark one is what they use. */
export function Meter({ node, kind, used }: { node: ClusterNode; kind: keyof Resources; used?: Resources }) {
  const width = (value: number) => ({ width: `${Math.min(100, (100 * value) / (node.capacity[kind] || 1))}%` });
  const name = kind === "cpus" ? "CPU" : "Memory";
  const text = `${name}: ${used ? `${amount(kind, used[kind])} used, ` : ""}${amount(kind, node.committed[kind])} reserved, of ${amount(kind, node.capacity[kind])}`;
  return (
    <span class="meter" role="img" aria-label={text} title={text}>
      <i class="reserved" style={width(node.committed[kind])} />
      <i class="used" style={width(used?.[kind] ?? 0)} />
    </span>
  );
}

export function Trend({ history, kind }: { history: Resources[]; kind: keyof Resources }) {
  const values = history.map((sample) => sample[kind]);
  const top = Math.max(...values, kind === "cpus" ? 0.05 : 1);
  const points = values.map((value, index) => `${100 - values.length + index},${15 - (14 * value) / top}`);
  return (
    <span class="trend">
      {amount(kind, values.at(-1) ?? 0)}
      <svg viewBox="0 0 100 16" aria-hidden="true">
        <polyline points={points.join(" ")} />
      </svg>
    </span>
  );
}

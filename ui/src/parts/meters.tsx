import { size } from "../core/format";
import type { ClusterNode, Disk, HostUsage, Resources } from "../core/types";

export const amount = (kind: keyof Resources, value: number): string =>
  kind === "cpus" ? `${+value.toFixed(2)}` : size(value);

/** The light bar is what the replicas have reserved, and the dark one is what they use. */
export function Meter({ node, kind, used }: { node: ClusterNode; kind: keyof Resources; used?: Resources }) {
  const width = (value: number) => ({ width: `${Math.min(100, (100 * value) / (node.capacity[kind] || 1))}%` });
  const name = kind === "cpus" ? "CPU" : "Memory";
  const text = `${name}: ${used ? `${amount(kind, used[kind])} used, ` : ""}${amount(kind, node.committed[kind])} reserved, of ${amount(kind, node.capacity[kind])}`;
  return (
    <span class="measure" role="img" aria-label={text} title={text}>
      <span>
        {used ? amount(kind, used[kind]) : "–"} <span class="faint">of {amount(kind, node.capacity[kind])}</span>
      </span>
      <span class="meter">
        <i class="reserved" style={width(node.committed[kind])} />
        <i class="used" style={width(used?.[kind] ?? 0)} />
      </span>
      <span class="faint">{amount(kind, node.committed[kind])} reserved</span>
    </span>
  );
}

export const freeSpace = (disk: Disk): string => `${size(disk.free_bytes)} of ${size(disk.size_bytes)}`;

const isLow = (disk: Disk): number => Number(disk.low_space || disk.low_inodes);

export const fullest = (host?: HostUsage): Disk | undefined =>
  host?.disks.toSorted((a, b) => isLow(b) - isLow(a) || a.free_bytes - b.free_bytes)[0];

export function DiskMeter({ disk }: { disk?: Disk }) {
  if (!disk) return <span class="faint">–</span>;
  const text = `Disk: ${freeSpace(disk)} free`;
  const used = disk.size_bytes - disk.free_bytes;
  return (
    <span class="measure" role="img" aria-label={text} title={text}>
      <span>
        {size(used)} <span class="faint">of {size(disk.size_bytes)}</span>
      </span>
      <span class="meter">
        <i class="used" style={{ width: `${(100 * used) / disk.size_bytes}%` }} />
      </span>
      <span class="faint">{size(disk.free_bytes)} free</span>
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

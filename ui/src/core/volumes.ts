// The volumes of the cluster, with one entry for each however many nodes have its data.
import { useEffect, useState } from "preact/hooks";
import { path, request } from "./api";
import { groupBy } from "./format";
import { type Loaded, pause, useApi, whileHidden } from "./live";
import type { VolumeCopy, Volume as VolumeRow } from "./types";

/** A stale copy has an empty ID, and none of the fields that describe a transfer. */
export type Copy = Partial<VolumeCopy> &
  Pick<VolumeCopy, "id" | "node" | "node_id" | "standing" | "state" | "usable" | "volumes">;

export interface Volume extends VolumeRow {
  condition: string;
  copies: Copy[];
}

const VOLUMES = path("/v1/volumes?sizes=false");
const REPORT_INTERVAL_MS = 5000;

export const isPresent = ({ standing }: { standing: string }): boolean => ["alive", "suspect"].includes(standing);

/** A replica that waits for its volume has one of these states. */
export const isHeldBack = ({ state }: { state: string }): boolean => ["awarded", "pulling"].includes(state);

export const groupOf = (volume: VolumeRow): string[] => volume.group?.volumes ?? [volume.name];

export const canUse = (copy: Copy): boolean => copy.usable && isPresent(copy);

const isExcluded = (volume: VolumeRow): boolean => !!volume.group?.excluded.includes(volume.volume);

/** The standby that would lose the fewest writes. */
export function bestStandby(volume: Volume): Copy | undefined {
  if (isExcluded(volume)) return undefined;
  return volume.standbys.filter(canUse).sort((a, b) => (a.age_s ?? 0) - (b.age_s ?? 0))[0];
}

function mergeRows(rows: VolumeRow[]): Volume[] {
  return [...groupBy(rows, (row) => row.name).values()].flatMap((same) => {
    const main = same.find((row) => row.holder || row.state === "copies-only");
    if (!main) return [];
    const stale = same
      .filter((row) => row !== main)
      .map((row) => ({ ...row, id: "", usable: row.state === "stale" && row.used, volumes: groupOf(main) }));
    const standbys = isExcluded(main) ? [] : main.standbys;
    const copies = [...standbys, ...main.tasks, ...main.kept, ...stale];
    return { ...main, condition: main.condition ?? "sound", copies };
  });
}

export async function readVolume(name: string): Promise<Volume | undefined> {
  return mergeRows(await request({ path: VOLUMES })).find((one) => one.name === name);
}

/** Each node's own rows. The nodes are asked in turn, because a browser has few connections. */
function useOwnRows(nodes: string[], withSizes: boolean): Record<string, VolumeRow[]> {
  const [rows, setRows] = useState<Record<string, VolumeRow[]>>({});
  const list = [...new Set(nodes)].sort().join();
  useEffect(() => {
    const stop = new AbortController();
    void (async () => {
      while (list && !stop.signal.aborted) {
        await whileHidden();
        for (const node of list.split(",")) {
          const where = path("/v1/volumes?node={}&sizes={}", node, withSizes);
          const all = await request({ path: where, signal: stop.signal, timeoutMs: 5000 }).catch(() => {});
          if (all) setRows((known) => ({ ...known, [node]: all.filter((row) => row.node_id === node) }));
        }
        await pause(REPORT_INTERVAL_MS);
      }
    })();
    return () => stop.abort();
  }, [list, withSizes]);
  return rows;
}

/** Only a volume's own node knows its size, and whether it is isolated, which holds its replicas back. */
export function useVolumes({ withSizes }: { withSizes: boolean }): Loaded<Volume[]> {
  const { data, error } = useApi(VOLUMES);
  const mayBeIsolated = (row: VolumeRow) => row.replicas.some(isHeldBack);
  const nodes = (data ?? [])
    .filter((row) => isPresent(row) && (withSizes || mayBeIsolated(row)))
    .map((row) => row.node_id);
  const ownRows = useOwnRows(nodes, withSizes);
  const completed = (row: VolumeRow): VolumeRow => {
    const own = ownRows[row.node_id]?.find((one) => one.name === row.name && one.since === row.since);
    const condition = own?.condition === "isolated" && mayBeIsolated(row) ? own.condition : row.condition;
    return { ...row, condition, size: own?.size, size_is_whole: own?.size_is_whole };
  };
  return { data: data && mergeRows(data.map(completed)), error };
}

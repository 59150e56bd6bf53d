// Finds the release of a project that is worth showing.
import { useEffect, useState } from "preact/hooks";
import { path } from "./api";
import { projectOf } from "./format";
import { type Loaded, useApi } from "./live";
import type { Job, Rollout } from "./types";

export const isUnderWay = ({ state }: Rollout): boolean => state === "rolling" || state === "held";

/** A project that was written job by job has no rollout, and browsers log each 404 as an error. */
export function useRollout(project: string): Loaded<Rollout> & { jobs: Job[] } {
  const jobs = (useApi("/v1/jobs").data ?? []).filter((job) => projectOf(job.name) === project);
  const subject = `${project}/`;
  const newest = useApi(jobs.length > 0 ? path("/v1/releases/{name}", subject) : undefined).data?.[0];
  const [followed, setFollowed] = useState<string>();
  const { data, error } = useApi(newest?.has_rollout ? path("/v1/rollouts/{name}", subject) : undefined);
  useEffect(() => {
    if (data && isUnderWay(data)) setFollowed(data.id);
  }, [data]);
  if (!data) return { jobs, error: error?.status === 404 ? undefined : error };
  const isNews = data.number >= (newest?.number ?? 0) && (data.state !== "succeeded" || data.id === followed);
  return { jobs, data: isUnderWay(data) || isNews ? data : undefined };
}

// Finds the release of a project that is worth showing.
import { useEffect, useState } from "preact/hooks";
import { path } from "./api";
import { projectOf } from "./format";
import { jobState, toneOf } from "./health";
import { type Loaded, useApi } from "./live";
import type { Job, Release, Rollout } from "./types";

export const isUnderWay = ({ state }: Rollout): boolean => state === "rolling" || state === "held";

function looksUnfinished(newest: Release, jobs: Job[]): boolean {
  const isUnsettled = (job: Job) => job.release || (!job.trigger && ["wait", "bad"].includes(toneOf(jobState(job))));
  return newest.state !== "current" || jobs.some(isUnsettled);
}

/**
 * A project that was written job by job has no rollout, and browsers log each 404 as an error. So the page asks only
 * if the project looks unfinished, and after a 404 only when there is another release.
 */
export function useRollout(project: string): Loaded<Rollout> & { jobs: Job[] } {
  const jobs = (useApi<Job[]>("/v1/jobs").data ?? []).filter((job) => projectOf(job.name) === project);
  const subject = `${project}/`;
  const newest = useApi<Release[]>(jobs.length > 0 ? path`/v1/releases/${subject}` : undefined).data?.[0];
  const [missing, setMissing] = useState<string>();
  const [followed, setFollowed] = useState<string>();
  const asks = newest && (followed || looksUnfinished(newest, jobs));
  const { data, error } = useApi<Rollout>(
    asks ? path`/v1/rollouts/${subject}` : undefined,
    missing !== newest?.release,
  );
  const isMissing = error?.status === 404;
  // This runs only for a response, because an earlier 404 says nothing about a newer release.
  useEffect(() => {
    setMissing(isMissing ? newest?.release : undefined);
    if (data && isUnderWay(data)) setFollowed(data.id);
  }, [data, error]);
  if (!data) return { jobs, error: isMissing ? undefined : error };
  const isNews = data.number >= (newest?.number ?? 0) && (data.state !== "succeeded" || data.id === followed);
  return { jobs, data: isUnderWay(data) || isNews ? data : undefined };
}

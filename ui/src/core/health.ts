// What the states of the API mean for the eye, and what needs attention.
import { counted, duration, groupBy, projectOf } from "./format";
import { href } from "./location";
import type { ClusterNode, Job, Route, Slot, Warning } from "./types";

export type Tone = "good" | "wait" | "bad" | "idle";

const WORDS: Record<Exclude<Tone, "wait">, string[]> = {
  good: ["healthy", "alive", "current", "serving", "ready", "ok", "valid", "accepts", "in-progress", "succeeded"],
  bad: [
    "failed",
    "unhealthy",
    "dead",
    "unreachable",
    "agent-down",
    "rejected",
    "late",
    "denied",
    "down",
    "rolled-back",
    "stale",
    "missed",
    "expired",
    "conflict",
    "declines",
    "timed-out",
    "unavailable",
  ],
  idle: ["complete", "stopped", "left", "replaced", "skipped", "off", "scheduled", "deleted", "earlier", "superseded"],
};

export const toneOf = (state: string): Tone =>
  (["good", "bad", "idle"] as const).find((tone) => WORDS[tone].includes(state)) ?? "wait";

export const slotState = (slot: Slot): string => (slot.health === "unhealthy" ? "unhealthy" : slot.state);

export const jobState = (job: Pick<Job, "state">): string => job.state ?? "unknown";

export function routeState(route: Route): string {
  if (route.maintenance) return "maintenance";
  const needsReplicas = route.services.length > 0 && !("respond" in route.settings || "redirect" in route.settings);
  return route.state === "serving" && needsReplicas && route.replicas.length === 0 ? "unavailable" : route.state;
}

export interface Concern {
  tone: Tone;
  text: string;
  link?: string;
  /** It tells apart concerns that have no link of their own. */
  key?: string;
}

function nodeConcern(node: ClusterNode): Concern[] {
  const link = href("nodes", node.name);
  if (node.standing === "left" || node.standing === "alive") return [];
  const text = `${node.name} has been ${node.standing} for ${duration(node.standing_s)}${node.detail && `: ${node.detail}`}.`;
  return [{ tone: toneOf(node.standing), link, text }];
}

const isQueuedBatch = (job: Job): boolean => !!job.queued && job.work_class === "batch" && job.state !== "failed";

/** A backlog can have thousands of jobs, so it is one concern. */
function queueConcern(jobs: Job[]): Concern[] {
  const tasks = jobs.reduce((sum, job) => sum + (job.queued?.replicas ?? 0), 0);
  const text = `The queue has ${counted(tasks, "task")} of ${counted(jobs.length, "job")}.`;
  return jobs.length === 0 ? [] : [{ tone: "wait", link: href("projects", ""), text }];
}

function jobConcern(job: Job, slots: Slot[]): Concern[] {
  const state = jobState(job);
  const tone = toneOf(state);
  if (tone === "good" || tone === "idle" || isQueuedBatch(job)) return [];
  if (job.trigger)
    return [
      { tone, link: href("services", job.name, { tab: "runs" }), text: `The last run of ${job.name} has failed.` },
    ];
  if (job.release?.state === state)
    return [
      { tone, link: href("services", job.name, { tab: "releases" }), text: `${job.name}: ${job.release.summary}.` },
    ];
  const worst =
    slots.find((slot) => toneOf(slotState(slot)) === "bad") ?? slots.find((slot) => slot.state !== "healthy");
  const isPending = worst?.state === "pending";
  const rest = job.queued ? "; the rest is queued" : "; no node has taken the rest";
  const cause = isPending ? rest : worst?.detail ? `: ${worst.detail}` : "";
  const text = `${job.name} has ${job.healthy} of ${counted(job.replicas, "replica")} healthy${cause}.`;
  return [{ tone, link: href("services", job.name, { tab: isPending ? "explain" : "" }), text }];
}

function maintenanceConcerns(routes: Route[]): Concern[] {
  const hosts = new Set(routes.filter((route) => route.maintenance).map((route) => route.host));
  return [...hosts].map((host) => ({
    tone: "wait",
    link: href("routes", "", { q: host }),
    text: `${host} is in maintenance.`,
  }));
}

function warningConcern({ kind, text, job }: Warning): Concern {
  const link = kind === "release" && job ? href("projects", projectOf(job)) : undefined;
  return { tone: "wait", link, key: text, text: `Warning: ${text}.` };
}

/** The worst come first. */
export function concerns(
  warnings: Warning[],
  nodes: ClusterNode[],
  jobs: Job[],
  slots: Slot[],
  routes: Route[],
): Concern[] {
  const slotsOf = groupBy(slots, (slot) => slot.job);
  const all: Concern[] = [
    ...nodes.flatMap(nodeConcern),
    ...jobs.flatMap((job) => jobConcern(job, slotsOf.get(job.name) ?? [])),
    ...queueConcern(jobs.filter(isQueuedBatch)),
    ...maintenanceConcerns(routes),
    ...warnings.map(warningConcern),
  ];
  return [...all.filter((one) => one.tone === "bad"), ...all.filter((one) => one.tone !== "bad")];
}

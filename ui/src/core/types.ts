// The parts of the API's responses that the page reads. docs/reference/api.md describes them.
import type { JobStatus } from "./responses.gen";

export type {
  DiskUsage as Disk,
  Explanation,
  HostUsage,
  JobLine as Job,
  JobRun as Run,
  JobSlot as Slot,
  LinkTo as Link,
  Node as ClusterNode,
  PastRelease as Release,
  Replica,
  Resources,
  Rollout,
  RolloutJob,
  Status,
  Volume,
  VolumeCopy,
  Warning,
} from "./responses.gen";

export type Role = "read" | "deploy" | "admin";

export interface Session {
  name: string;
  role: Role;
  projects: string[];
  expires?: string;
}

export interface JobDetails extends JobStatus {
  labels: Record<string, string>;
  container_name?: string;
  containers?: { name: string; role: string }[];
  manual?: string;
  schedule?: { cron: string; timezone: string }[];
}

export interface Changes {
  from: string;
  to: string;
  jobs: { name: string; action: string; reason?: string; changes: { text: string }[] }[];
  removed?: string[];
  secrets?: string[];
}

export interface ClusterEvent {
  sequence: number;
  at: string;
  kind: string;
  subject: string;
  text: string;
}

export interface AuditEntry {
  time: string;
  who: string;
  from: string;
  action: string;
  object: string;
  program?: string;
  target?: string;
  result: string;
}

export interface Usage {
  job: string;
  index: number;
  epoch: number;
  node: string;
  at_ns: number;
  cpu_ns: number;
  memory_bytes: number;
}

export interface LogLine {
  job: string;
  node: string;
  slot: number;
  stream?: string;
  at: string;
  text: string;
}

export interface LogPage {
  lines: LogLine[];
  gaps: { job: string; slot: number; bytes: number }[];
  cursor: string;
  missing: Record<string, string>;
}

export interface Route {
  route: string;
  host: string;
  url: string;
  job: string;
  tls: string;
  state: string;
  maintenance: boolean;
  services: { job: string }[];
  replicas: object[];
  settings: Record<string, unknown>;
  problems: string[];
}

export interface Certificate {
  host: string;
  source: string;
  problem: string;
  issuer?: string;
  expires?: string;
}

export interface Block {
  range: string;
  expires?: string;
}

export interface Image {
  name: string;
  digest: string;
  size: number;
  nodes: string[];
  jobs: string[];
  platforms: string[];
}

export interface Value {
  key: string;
  size: number;
  generation: number;
  author: string;
  at: string;
  conflict: boolean;
}

export interface ValueVersion {
  generation: number;
  author: string;
  at: string;
  deleted: boolean;
  current: boolean;
  value?: string;
  value_base64?: string;
}

// The parts of the API's responses that the page reads. docs/reference/api.md describes them.
export type Role = "read" | "deploy" | "admin";

export interface Session {
  name: string;
  role: Role;
  projects: string[];
  expires?: string;
}

export interface Resources {
  cpus: number;
  memory: number;
}

export interface Status {
  node: string;
  cluster: string;
  version: string;
  warnings: string[];
}

export interface ClusterNode {
  name: string;
  id: string;
  standing: string;
  standing_s: number;
  address: string;
  zone: string;
  labels: Record<string, string>;
  version: string;
  platform: string;
  capacity: Resources;
  committed: Resources;
  replicas: number;
  mode: string;
  detail: string;
  verdict: { accuser: string; votes: { witness: string; found: string }[] } | null;
}

export interface Link {
  id: string;
  standing: string;
  rtt_ms: number | null;
  way?: string;
  way_detail?: string;
}

export interface Replica {
  state: string;
  node: string;
  epoch: number;
  restarts: number;
  since: string;
  detail: string;
  ports: number[];
  health: string;
  exit_code?: number;
  canary?: boolean;
}

export interface Slot extends Replica {
  job: string;
  index: number;
  of?: string;
  last_node?: string;
  outdated?: boolean;
  attempt?: number;
  successor?: Replica;
}

export interface Run {
  time: string;
  state: string;
  detail: string;
  node: string;
  took_ms?: number;
  exit_code?: number;
  first_epoch?: number;
  last_epoch?: number;
}

export interface Job {
  name: string;
  image: string;
  mode: string;
  replicas: number;
  healthy: number;
  trigger?: string;
  schedules?: string[];
  expires?: string;
  suspended?: boolean;
  next_run?: string;
  last_run?: Run;
  release?: { state: string; summary: string; number?: number };
}

export interface JobDetails extends Job {
  labels: Record<string, string>;
  container_name?: string;
  containers?: { name: string; role: string }[];
  runs?: Run[];
  manual?: string;
  schedule?: { cron: string; timezone: string }[];
  before?: { release: number };
}

export interface Explanation {
  coordinator: string;
  wanted: number;
  healthy: number;
  remark?: string;
  pending: { index: number; sentence: string }[];
  nodes: { node: string; bids: boolean; reasons: string[] }[];
}

export interface Release {
  release: string;
  at: string;
  user: string;
  message: string;
  state: string;
  jobs: { name: string; changed: string[] }[];
}

export interface Changes {
  from: string;
  to: string;
  jobs: { name: string; action: string; reason?: string; changes: { text: string }[] }[];
  removed?: string[];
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

export interface VolumeCopy {
  standing: string;
  node: string;
  state: string;
  age_s?: number;
  error: string;
}

export interface Volume {
  name: string;
  node: string;
  standing: string;
  expires?: string;
  state: string;
  slots: string[];
  path?: string;
  standbys: VolumeCopy[];
  kept: VolumeCopy[];
  backup?: { age_s?: number; error: string };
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

// Generated from node/api/responses/tables.cpp; see node/api/README.md.

export interface Absent {
  name: string;
  standing: string;
  standing_s: number;
}

export interface AddressFailover {
  address: string;
  node: string;
  survives: boolean;
}

export interface AddressNode {
  node: string;
  state: string;
  problem: string;
  target: string;
}

export interface Attachment {
  run: string;
  state: string;
}

export interface Before {
  generation: number;
  release: number;
  image: string;
}

export interface Bid {
  node: string;
  bids: boolean;
  price: number;
  reasons: string[];
  age_s: number;
}

export interface Canaries {
  wanted: number;
  ready: number;
  weight: number;
}

export interface Cause {
  cause?: string;
  output?: string;
  output_at?: number;
}

export interface DiskUsage {
  use: string;
  path: string;
  size_bytes: number;
  free_bytes: number;
  inodes: number;
  free_inodes: number;
  low_space: boolean;
  low_inodes: boolean;
}

export interface DockerReport {
  found: boolean;
  problem: string;
  writers: DockerWriter[];
  idle_volumes: Record<string, string>;
  importing: string[];
}

export interface DockerWriter {
  container: string;
  service: string;
  running: boolean;
  blocks: boolean;
  source: string;
  path: string;
  volume: string;
}

export interface Drain extends Maintenance {
  name: string;
  standing: string;
  remark: string;
  replicas: RemainingReplica[];
  finished?: boolean;
}

export interface EndingSlot extends Cause {
  job: string;
  index: number;
  node: string;
  standing: string;
  reachable: boolean;
  state: string;
  since: string;
  detail: string;
  of?: string;
}

export interface Explanation {
  name: string;
  coordinator: string;
  wanted: number;
  healthy: number;
  pending: Pending[];
  nodes: Bid[];
  remark?: string;
  release?: ReleaseLine;
}

export interface Failover {
  nodes: NodeFailover[];
  omitted: string[];
  absent: string[];
  addresses: AddressFailover[];
  advice: Weakness[];
}

export interface FieldChange {
  field: string;
  replaces_containers: boolean;
  text: string;
}

export interface FloatingAddress {
  address: string;
  constraints: string[];
  provider: string;
  unwitnessed: boolean;
  external: boolean;
  state: string;
  node: string;
  since: string;
  note: string;
  nodes: AddressNode[];
}

export interface HostUsage {
  node: string;
  cpus: number;
  load1: number;
  load5: number;
  load15: number;
  memory_bytes: number;
  memory_available_bytes: number;
  disks: DiskUsage[];
}

export interface ImageStatus {
  job: string;
  container: string;
  image: string;
  digest: string;
  latest: string;
  state: string;
  detail: string;
  command: string;
}

export interface ImportContainer {
  name: string;
  service: string;
  image: string;
  restart: string;
  running: boolean;
}

export interface ImportReport {
  release: string;
  deployed: boolean;
  containers: ImportContainer[];
  volumes: ImportVolume[];
  images: Record<string, string>;
  differences: string[];
}

export interface ImportStep {
  progress: string[];
  result?: ImportReport;
}

export interface ImportVolume {
  name: string;
  source: string;
  size: number;
}

export interface JobChange {
  name: string;
  action: string;
  changes: FieldChange[];
}

export interface JobFailover {
  job: string;
  outcome: string;
  detail: string;
  lost: number;
  remaining: number;
  replaced: number;
  after_ms?: number;
  data_loss_ms?: number;
  to?: string;
}

export interface JobLine extends JobSummary {
  pending: number;
  sealed?: boolean;
  schedules?: string[];
  release?: ReleaseLine;
}

export interface JobRelease extends ReleaseLine {
  job: string;
}

export interface JobRun extends Cause {
  time: string;
  state: string;
  detail: string;
  twice: boolean;
  node: string;
  started?: string;
  first_epoch?: number;
  last_epoch?: number;
  request?: number;
  took_ms?: number;
  exit_code?: number;
}

export interface JobSlot extends Slot {
  job: string;
}

export interface JobStatus extends JobSummary {
  losing: Losing[];
  release: Release;
  before?: Before;
  slots: Slot[];
  runs?: JobRun[];
  timezone_outdated: boolean;
  platforms: string[];
  platforms_outdated: boolean;
}

export interface JobSummary {
  name: string;
  image: string;
  mode: string;
  ports: string[];
  hooks?: Record<string, unknown>;
  hook_data?: string;
  state?: string;
  replicas: number;
  healthy: number;
  generation: number;
  conflict: boolean;
  expires?: string;
  expired?: boolean;
  trigger?: string;
  suspended?: boolean;
  next_run?: string;
  last_run?: JobRun;
  requested_run?: RequestedRun;
}

export interface Link {
  standing: string;
  standing_s: number;
  answer: string;
  heard_s: number | null;
  rtt_ms: number | null;
  udp_blocked: string;
  tcp_blocked: string;
  local_health: number;
  announced: boolean;
  way?: string;
  way_detail?: string;
}

export interface LinkTo extends Link {
  id: string;
  calls_from: string;
}

export interface LogGap extends Stream {
  bytes: number;
}

export interface LogLine extends Stream {
  at: string;
  text: string;
  text_base64?: string;
  partial?: boolean;
}

export interface LogPage {
  node?: string;
  job?: string;
  lines: LogLine[];
  gaps: LogGap[];
  containers?: LoggedContainer[];
  cursor: string;
  more: boolean;
}

export interface LoggedContainer {
  slot: number;
  epoch: number;
  live: boolean;
  stdout_bytes: number;
  stderr_bytes: number;
  written: string;
  attached?: Attachment;
}

export interface LoneImage {
  image: string;
  node: string;
}

export interface Losing {
  author: string;
  at: string;
  deleted: boolean;
}

export interface Maintenance {
  mode: string;
  drain_deadline: string | null;
  applied: boolean;
  shutdown: string;
}

export interface Network {
  subnet: string;
  tunnel: string;
  tunnel_port: number;
  ports: SharedPort[];
}

export interface Node extends Link, Maintenance {
  name: string;
  id: string;
  self: boolean;
  address: string;
  zone: string;
  labels: Record<string, string>;
  version: string;
  platform: string;
  level: number;
  counts_for_level: boolean;
  incarnation: number;
  draining: boolean;
  capacity: Resources;
  committed: Resources;
  replicas: number;
  runtime: boolean;
  routes: boolean;
  privileged: boolean;
  binds: string[];
  share_servers: string[];
  detail: string;
  verdict: Verdict | null;
  exclusion?: string;
  disk_warning?: string;
}

export interface NodeDetails extends Node {
  slots: NodeSlot[];
}

export interface NodeFailover {
  node: string;
  standing: string;
  jobs: JobFailover[];
  weaknesses: Weakness[];
}

export interface NodeLinks {
  node: string;
  id: string;
  links: LinkTo[];
  address_warning?: string;
}

export interface NodeReplica {
  job: string;
  index: number;
  epoch: number;
  state: string;
  canary: boolean;
}

export interface NodeSlot extends NodeReplica, Cause {
  restarts: number;
  detail: string;
}

export interface PastRelease {
  release: string;
  number: number;
  at: string;
  user: string;
  node: string;
  message: string;
  state: string;
  jobs: ReleasedJob[];
  has_rollout?: boolean;
}

export interface Pending extends Cause {
  index: number;
  sentence: string;
  of?: string;
}

export interface PrunedImages {
  removed: string[];
  bytes: number;
  names?: string[];
}

export interface Release extends ReleaseLine, ReleaseStatus {
  number: number;
  awaits_verdict: boolean;
  wait_ms: number;
  failure?: ReleaseFailure;
  canary?: Canaries;
  retires?: boolean;
  deferred?: boolean;
  removed_guards?: string[];
}

export interface ReleaseDiff {
  from: string;
  to: string;
  jobs: JobChange[];
}

export interface ReleaseFailure extends Cause {
  reason: string;
  index: number;
  node: string;
  epoch: number;
  hook?: string;
}

export interface ReleaseLine extends Cause {
  state: string;
  generation: number;
  summary: string;
}

export interface ReleaseStatus {
  wanted: number;
  updated: number;
  healthy: number;
  steady: boolean;
}

export interface ReleasedJob {
  name: string;
  state: string;
  created: boolean;
  changed: string[];
}

export interface RemainingReplica extends NodeReplica {
  detail: string;
}

export interface Replica extends Cause {
  state: string;
  node: string;
  epoch: number;
  restarts: number;
  since: string;
  detail: string;
  ports: number[];
  port_ranges?: string[];
  address?: string;
  health: string;
  check_failures: number;
  check_output: string;
  exit_code?: number;
  canary?: boolean;
}

export interface RequestedRun {
  request: number;
  time: string;
}

export interface Resources {
  cpus: number;
  memory: number;
}

export interface RollbackPlan {
  from: string;
  from_id: string;
  to: string;
  jobs: RollbackStep[];
  removed: string[];
  secrets?: string[];
}

export interface RollbackStep extends JobChange {
  reason: string;
}

export interface Rollout {
  id: string;
  number: number;
  state: string;
  rollback: boolean;
  deadline_ms: number;
  decisive: boolean;
  jobs: RolloutJob[];
  job?: string;
  failure?: ReleaseFailure;
  removed_guards?: string[];
}

export interface RolloutJob {
  name: string;
  action: string;
  state: string;
  wanted: number;
  ready: number;
}

export interface Seed {
  address: string;
  error: string;
  rejected: boolean;
}

export interface SharedPort {
  port: string;
  job: string;
  reach: string;
  detail: string;
}

export interface Slot extends Replica {
  index: number;
  of?: string;
  last_node?: string;
  outdated?: boolean;
  successor?: Replica;
  attempt?: number;
}

export interface Status {
  node: string;
  id: string | null;
  state: string;
  cluster: string | null;
  address: string | null;
  version: string;
  uptime_s: number;
  data_dir: string;
  runtime: string;
  containerd_socket?: string;
  seeds: Seed[];
  warnings: string[];
  warning_details?: Warning[];
  network?: Network | null;
  trust?: string | null;
  disputes?: string[];
  settled?: boolean;
  nodes?: Record<string, number>;
  absent?: Absent[];
  lone_images?: LoneImage[];
  jobs?: number;
  replicas_wanted?: number;
  replicas_healthy?: number;
  replicas_complete?: number;
  releases?: JobRelease[];
  capacity?: Resources;
  committed?: Resources;
}

export interface Stream {
  slot: number;
  epoch: number;
  stream: string;
  job?: string;
  node?: string;
}

export interface Verdict {
  accuser: string;
  votes: Vote[];
}

export interface Volume extends VolumeLocation {
  name: string;
  volume: string;
  index: number;
  state: string;
  condition?: string;
  holder: boolean;
  used: boolean;
  recoverable?: boolean;
  since: string;
  job: string;
  target?: string;
  slots: string[];
  projects?: string[];
  path?: string;
  expires?: string;
  size?: number;
  size_is_whole?: boolean;
  standbys: VolumeCopy[];
  kept: VolumeCopy[];
  tasks: VolumeCopy[];
  replicas: VolumeReplica[];
  group?: VolumeGroup;
  move?: VolumeMove;
  backup?: VolumeBackup;
}

export interface VolumeBackup {
  id: string;
  error: string;
  age_s?: number;
  tried_age_s?: number;
}

export interface VolumeCopy extends VolumeLocation {
  id: string;
  state: string;
  origin?: string;
  volumes: string[];
  usable: boolean;
  round: number;
  attempt: number;
  pause_ms: number;
  size: number;
  error: string;
  takeover_obstacle: string;
  host_directories: string[];
  since?: string;
  age_s?: number;
  path?: string;
}

export interface VolumeGroup {
  id: string;
  volumes: string[];
  excluded: string[];
  copies: number;
  phase: string;
  round: number;
  shortage: string;
  takeover_after_ms?: number;
}

export interface VolumeLocation {
  node: string;
  node_id: string;
  standing: string;
}

export interface VolumeMove {
  group: string;
  round: number;
  from: string;
  to: string;
  to_id: string;
  to_standing: string;
  active: boolean;
  error: string;
  cause?: string;
  sealed?: string;
}

export interface VolumeReplica extends Cause {
  slot: string;
  state: string;
  detail: string;
  restarts: number;
  since?: string;
}

export interface Vote {
  witness: string;
  found: string;
}

export interface Warning {
  kind: string;
  text: string;
  job?: string;
  volume?: string;
}

export interface Weakness {
  code: string;
  job?: string;
  detail: string;
  fix: string;
}

// `./dev api` generates this from the declarations in node/api/endpoints.

export type Responses = {
  GET: {
    "/v1/access": AccessToken[];
    "/v1/addresses": FloatingAddress[];
    "/v1/apis": DeclaredApi[];
    "/v1/apis/{name}": {
      document: string;
      name: string;
    };
    "/v1/audit": {
      cursor: string;
      entries: AuditEntry[];
      lost: number;
      node: string;
    };
    "/v1/backup": {
      by_default?: boolean;
      configured: boolean;
    };
    "/v1/backup/tasks/{id}": {
      id: string;
      result?: BackupReport;
      saved: BackupSnapshot[];
    };
    "/v1/blobs/{digest}": unknown;
    "/v1/blocks": Block[];
    "/v1/callers": {
      calls: ServiceCall[];
      missing: NodeGap[];
      since: string;
      unrecorded: string[];
    };
    "/v1/certificates": Certificate[];
    "/v1/certificates/ca": {
      pem: string;
    };
    "/v1/cluster/plan": MemberPlan;
    "/v1/deleted-volumes": DeletedVolume[];
    "/v1/diffs/{name}": ReleaseDiff;
    "/v1/events": {
      events: Event[];
      next: number;
    };
    "/v1/failover": Failover;
    "/v1/gateway": {
      error: string;
      settings: Record<string, string>;
      state: string;
    };
    "/v1/history/{key}": PastValue[];
    "/v1/images": Image[];
    "/v1/images/disk": DiskUse[];
    "/v1/images/outdated": ImageStatus[];
    "/v1/imports/{id}": ImportStep;
    "/v1/isolation": Isolation;
    "/v1/jobs": JobLine[];
    "/v1/jobs/{name}": Job & JobStatus;
    "/v1/jobs/{name}/explain": Explanation;
    "/v1/kv": ValueLine[];
    "/v1/kv/{key}": ValueFacts & {
      value?: string;
      value_base64?: string;
    };
    "/v1/links": NodeLinks;
    "/v1/logs": {
      cursor: string;
      gaps: LogGap[];
      lines: LogLine[];
      missing: Record<string, string>;
      more: boolean;
    };
    "/v1/logs/{name}": LogPage & {
      missing?: Record<string, string>;
    };
    "/v1/nodes": Node[];
    "/v1/nodes/{name}": NodeDetails;
    "/v1/nodes/{name}/drain": Drain;
    "/v1/notify": Webhook[];
    "/v1/offers": Offer[];
    "/v1/openapi.json": Record<string, unknown>;
    "/v1/originals/{name}": {
      count: number;
      edits: FileEdit[];
      path: string;
    };
    "/v1/pulls/{id}": {
      bytes: number;
      digest: string;
      name: string;
      progress: string;
      size: number;
      state: string;
    };
    "/v1/ready": {
      ready: boolean;
    };
    "/v1/rebalance": {
      moves: Move[];
      skipped: string[];
      truncated: boolean;
    };
    "/v1/rebalance/settings": RebalanceSettings;
    "/v1/releases/{name}": PastRelease[];
    "/v1/rollbacks/{name}": RollbackPlan;
    "/v1/rollouts/{name}": Rollout;
    "/v1/rounds/{id}": unknown;
    "/v1/routes": Route[];
    "/v1/routes/logs": {
      cursor: number;
      requests: RouteRequest[];
    };
    "/v1/runs/{name}": RunSteps;
    "/v1/secrets": Secret[];
    "/v1/services": {
      as_of: string;
      services: Service[];
      silent: string[];
    };
    "/v1/sessions/current": {
      expires?: string;
      max_priority?: number;
      name: string;
      projects: string[];
      role: string;
    };
    "/v1/slots": (JobSlot | EndingSlot)[];
    "/v1/stats": {
      at_ns?: number;
      containers: Usage[];
      hosts?: HostUsage[];
      missing?: Record<string, string>;
      node?: string;
    };
    "/v1/status": Status;
    "/v1/timeline": {
      events: TimelineEvent[];
      missing: NodeGap[];
    };
    "/v1/timezones/{name}": {
      name: string;
      now: string;
    };
    "/v1/token": {
      address: string;
      token: string;
    };
    "/v1/tokens": JoinToken[];
    "/v1/ui/connection": unknown;
    "/v1/uploads/{id}": {
      images?: LoadedImage[];
      size?: number;
      state: string;
    };
    "/v1/version": {
      proto_max: number;
      proto_min: number;
      version: string;
    };
    "/v1/volumes": Volume[];
    "/v1/watch": {
      as_of: string;
      changed: string[];
      next: string;
      reset: boolean;
      silent: string[];
    };
  };
  POST: {
    "/v1/access/{name}": Written & AccessToken & {
      token: string;
    };
    "/v1/addresses/{name}/take": {
      address: string;
    };
    "/v1/backup/enable": {
      id: string;
    };
    "/v1/backup/init": {
      id: string;
    };
    "/v1/backup/list": {
      id: string;
    };
    "/v1/backup/now": {
      id: string;
    };
    "/v1/backup/restore": {
      id: string;
    };
    "/v1/backup/restore-all": {
      id: string;
    };
    "/v1/backup/try": {
      id: string;
    };
    "/v1/certificates/{host}/renew": Written & {
      host: string;
    };
    "/v1/cluster/recover": {
      members: string[];
    };
    "/v1/cluster/revoke": MemberPlan & {
      changed: boolean;
      unconfirmed: string[];
    };
    "/v1/cluster/secure": MemberPlan & {
      changed: boolean;
      unconfirmed: string[];
    };
    "/v1/docker/check": DockerReport;
    "/v1/images/prune": PrunedImages;
    "/v1/imports": {
      id: string;
    };
    "/v1/init": {
      address: string;
      cluster: string;
      created: boolean;
      trust: string;
    };
    "/v1/jobs/{name}/pause": Written & {
      name: string;
    };
    "/v1/jobs/{name}/promote": Written & {
      name: string;
    };
    "/v1/jobs/{name}/refresh": Written & {
      name: string;
    };
    "/v1/jobs/{name}/renew": Written & {
      name: string;
    };
    "/v1/jobs/{name}/restart": Written & {
      name: string;
    };
    "/v1/jobs/{name}/resume": Written & {
      name: string;
    };
    "/v1/jobs/{name}/run": Written & {
      name: string;
    };
    "/v1/jobs/{name}/scale": Written & {
      name: string;
    };
    "/v1/jobs/{name}/start": Written & {
      name: string;
    };
    "/v1/jobs/{name}/stop": Written & {
      name: string;
    };
    "/v1/jobs/{name}/weights": Written & {
      name: string;
    };
    "/v1/join": {
      cluster: string;
      joined: boolean;
      previous_id: string | null;
      state: string;
    };
    "/v1/leave": {
      state: string;
    };
    "/v1/nodes/{name}/cordon": Written & {
      name: string;
    };
    "/v1/nodes/{name}/drain": Written & {
      name: string;
    };
    "/v1/nodes/{name}/labels": Written & {
      name: string;
    };
    "/v1/nodes/{name}/uncordon": Written & {
      name: string;
    };
    "/v1/notify/{name}/test": {
      delivered: boolean;
      error: string;
      name: string;
      node: string;
    };
    "/v1/offers/{node}/accept": Written & {
      name: string;
      node: string;
    };
    "/v1/originals/{name}/dismiss": {
      name: string;
    };
    "/v1/originals/{name}/export": {
      more: boolean;
      next_piece: number;
      patch: string;
    };
    "/v1/pulls": {
      id: string;
    };
    "/v1/rebalance/moves": Written & {
      name: string;
    };
    "/v1/releases/{name}": Written & {
      jobs: ReleaseWrite[];
      name: string;
      room?: RoomRemark[];
      secrets: string[];
    };
    "/v1/releases/{name}/abort": Written & {
      id: string;
    };
    "/v1/reset": {
      deleted: string[];
    };
    "/v1/rollbacks/{name}": RollbackWrite[];
    "/v1/services/{id}/eureka": {
      id: string;
    };
    "/v1/services/{id}/health": {
      id: string;
    };
    "/v1/services/{id}/nacos": {
      id: string;
    };
    "/v1/sessions": {
      token: string;
    };
    "/v1/sessions/codes": {
      code: string;
      expires: string;
      name: string;
      role: string;
      url: string;
    };
    "/v1/shutdown/drain": {
      drain_ms: number;
      id: string | null;
    };
    "/v1/slots/{name}/empty": {
      epoch: number;
      name: string;
      volumes: string[];
    };
    "/v1/slots/{name}/exec": unknown;
    "/v1/slots/{name}/forward": unknown;
    "/v1/slots/{name}/input": unknown;
    "/v1/slots/{name}/restart": {
      epoch: number;
      name: string;
    };
    "/v1/tokens": JoinToken & {
      address: string;
      token: string;
    };
    "/v1/uploads": {
      id: string;
    };
    "/v1/uploads/{id}/load": {
      state: string;
    };
    "/v1/volumes/{name}/accept": {
      empty: boolean;
      name: string;
      replaced: boolean;
      restarted?: string[];
    };
    "/v1/volumes/{name}/cancel-move": VolumeChange;
    "/v1/volumes/{name}/move": VolumeChange;
    "/v1/volumes/{name}/patch": {
      name: string;
    };
    "/v1/volumes/{name}/restore": {
      copy: string;
      name: string;
    };
    "/v1/volumes/{name}/sync": VolumeChange;
    "/v1/volumes/{name}/use": VolumeChange;
  };
  PUT: {
    "/v1/addresses/{name}": Written & {
      address: string;
    };
    "/v1/blocks/{range}": Written & {
      range: string;
    };
    "/v1/gateway": Written & {
      name: string;
      warnings?: string[];
    };
    "/v1/isolation/jobs/{name}": Written & {
      name: string;
    };
    "/v1/isolation/metadata/{name}": Written & {
      name: string;
    };
    "/v1/isolation/projects/{name}": Written & {
      name: string;
    };
    "/v1/jobs/{name}": Written & {
      name: string;
      release?: number;
      unkept: string[];
      volumes?: string[];
    };
    "/v1/kv/{key}": Written & {
      key: string;
    };
    "/v1/logins/{registry}": {
      host: string;
      nodes?: string[];
    };
    "/v1/notify/{name}": Written & {
      name: string;
    };
    "/v1/rebalance/settings": Written & RebalanceSettings;
    "/v1/routes/{host}/maintenance": Written & {
      host: string;
    };
    "/v1/secrets/{name}": Written & {
      constraints: string[];
      mounted_by?: string[];
      name: string;
      nodes: string[];
      project: string;
      replaced: boolean;
      used_by: string[];
    };
    "/v1/services/{id}": {
      checks?: number;
      id: string;
    };
    "/v1/uploads/{id}": {
      size: number;
    };
    "/v1/volumes/{name}": {
      name: string;
      node: string;
      path: string;
    };
  };
  DELETE: {
    "/v1/absent-services/{id}": {
      id: string;
    };
    "/v1/access/{name}": Written & {
      name: string;
      services?: string[];
    };
    "/v1/addresses/{name}": Written & {
      address: string;
    };
    "/v1/blocks/{range}": Written & {
      range: string;
    };
    "/v1/copies/{id}": VolumeChange;
    "/v1/images/{name}": Written & {
      name: string;
    };
    "/v1/isolation/jobs/{name}": Written & {
      name: string;
    };
    "/v1/isolation/metadata/{name}": Written & {
      name: string;
    };
    "/v1/isolation/projects/{name}": Written & {
      name: string;
    };
    "/v1/jobs/{name}": Written & {
      name: string;
    };
    "/v1/kv/{key}": Written & {
      key: string;
    };
    "/v1/logins/{registry}": {
      host: string;
      left?: string[];
      nodes?: string[];
    };
    "/v1/nodes/{name}": Written & {
      name: string;
    };
    "/v1/notify/{name}": Written & {
      name: string;
    };
    "/v1/routes/{host}/maintenance": Written & {
      host: string;
    };
    "/v1/secrets/{name}": Written & {
      name: string;
    };
    "/v1/services/{id}": {
      id: string;
    };
    "/v1/sessions/current": Written & {
      name: string;
    };
    "/v1/tokens/{id}": Written & {
      id: string;
    };
    "/v1/uploads/{id}": Record<string, unknown>;
    "/v1/volumes/{name}": {
      name: string;
      removed: boolean;
      restorable_s?: number;
    };
  };
};

export type Absent = {
  name: string;
  standing: string;
  standing_s: number;
};

export type AccessToken = {
  created: string;
  expired: boolean;
  expires?: string;
  kv: string[];
  max_priority?: number;
  name: string;
  projects: string[];
  role: string;
};

export type AddressFailover = {
  address: string;
  node: string;
  survives: boolean;
};

export type AddressNode = {
  node: string;
  problem: string;
  state: string;
  target: string;
};

export type Attachment = {
  run: string;
  state: string;
};

export type AuditEntry = {
  action: string;
  api?: string;
  from: string;
  object: string;
  program?: string;
  result: string;
  status: number;
  target?: string;
  time: string;
  who: string;
};

export type BackupReport = {
  backups: BackupSnapshot[];
  notes: string[];
  problems: string[];
  restored: string[];
  states: BackupState[];
};

export type BackupSnapshot = {
  cluster: string;
  id: string;
  since: string;
  time: string;
  volume: string;
};

export type BackupState = {
  cluster: string;
  id: string;
  jobs: number;
  time: string;
};

export type BackupTarget = {
  environment?: Record<string, string>;
  known_hosts?: string;
  password: string;
  ssh_key?: string;
  url: string;
};

export type Before = {
  generation: number;
  image: string;
  release: number;
};

export type Bid = {
  age_s: number;
  bids: boolean;
  causes?: string[];
  node: string;
  price: number;
  reasons: string[];
};

export type Block = {
  expires?: string;
  range: string;
};

export type Canaries = {
  ready: number;
  wanted: number;
  weight: number;
};

export type Cause = {
  cause?: string;
  output?: string;
  output_at?: number;
};

export type Certificate = {
  expires?: string;
  host: string;
  issued?: string;
  issuer?: string;
  job: string;
  problem: string;
  source: string;
};

export type Check = {
  drop_after_ms?: number | string;
  every_ms?: number | string;
  headers?: string[];
  insecure?: boolean;
  kind: string;
  target?: string;
  timeout_ms?: number | string;
};

export type DeclaredApi = {
  location: string;
  name: string;
};

export type DeletedVolume = {
  deleted: string;
  expires: string;
  name: string;
  node: string;
  node_id: string;
  size: number;
  volume: string;
};

export type DiskUsage = {
  free_bytes: number;
  free_inodes: number;
  inodes: number;
  low_inodes: boolean;
  low_space: boolean;
  path: string;
  size_bytes: number;
  use: string;
};

export type DiskUse = {
  bytes: number;
  node: string;
};

export type DockerReport = {
  found: boolean;
  idle_volumes: Record<string, string>;
  importing: string[];
  problem: string;
  writers: DockerWriter[];
};

export type DockerWriter = {
  blocks: boolean;
  container: string;
  path: string;
  running: boolean;
  service: string;
  source: string;
  volume: string;
};

export type Door = {
  at: number;
  port: number;
  protocol: string;
  published: boolean;
};

export type Drain = Maintenance & {
  finished: boolean;
  name: string;
  replicas: RemainingReplica[];
  standing: string;
};

export type EndingSlot = Cause & {
  detail: string;
  index: number;
  job: string;
  node: string;
  of?: string;
  reachable: boolean;
  since: string;
  standing: string;
  state: string;
};

export type Error = {
  error: Trouble;
};

export type Event = Cause & {
  at: string;
  kind: string;
  sequence: number;
  subject: string;
  text: string;
};

export type Explanation = {
  coordinator: string;
  effective_priority?: number;
  healthy: number;
  name: string;
  nodes: Bid[];
  pending: Pending[];
  queued_s?: number;
  release?: ReleaseLine;
  remark?: string;
  wanted: number;
  work_class?: string;
};

export type Failover = {
  absent: string[];
  addresses: AddressFailover[];
  advice: Weakness[];
  nodes: NodeFailover[];
  omitted: string[];
};

export type FieldChange = {
  field: string;
  replaces_containers: boolean;
  text: string;
};

export type FileEdit = {
  change: string;
  path: string;
};

export type FloatingAddress = {
  address: string;
  constraints: string[];
  external: boolean;
  node: string;
  nodes: AddressNode[];
  note: string;
  provider: string;
  since: string;
  state: string;
  unwitnessed: boolean;
};

export type HostUsage = {
  cpus: number;
  disks: DiskUsage[];
  load1: number;
  load15: number;
  load5: number;
  memory_available_bytes: number;
  memory_bytes: number;
  node: string;
};

export type Image = {
  at?: string;
  digest: string;
  from_registry?: boolean;
  jobs: string[];
  name: string;
  nodes: string[];
  platforms: string[];
  size: number;
};

export type ImageStatus = {
  command: string;
  container: string;
  detail: string;
  digest: string;
  image: string;
  job: string;
  latest: string;
  state: string;
};

export type ImportContainer = {
  image: string;
  name: string;
  restart: string;
  running: boolean;
  service: string;
};

export type ImportReport = {
  containers: ImportContainer[];
  deployed: boolean;
  differences: string[];
  images: Record<string, string>;
  release: string;
  volumes: ImportVolume[];
};

export type ImportStep = {
  progress: string[];
  result?: ImportReport;
};

export type ImportVolume = {
  name: string;
  size: number;
  source: string;
};

export type Instance = {
  address: string;
  answers: boolean;
  detail: string;
  labels: Record<string, string>;
  node: string;
  ports: Door[];
  replica: string;
  since: string;
  state: string;
  tags: string[];
  weight: number;
  zone: string;
};

export type Isolation = {
  jobs: string[];
  metadata?: string[];
  projects: string[];
};

export type Job = NewJob & Required<Pick<NewJob, "after" | "aliases" | "backup" | "batch" | "command" | "constraints" | "container_name" | "containers" | "cpu_reservation" | "cpus" | "endpoint_mode" | "entrypoint" | "environment" | "expose" | "files" | "health" | "hold" | "hooks" | "image" | "init" | "internal" | "isolated" | "labels" | "links" | "manual" | "max_replicas_per_node" | "memory" | "memory_reservation" | "mode" | "mounts" | "name" | "namespace" | "networks" | "on_change" | "on_partition" | "on_volume_node_loss" | "ordered_start" | "ports" | "post_start" | "pre_stop" | "probes" | "process" | "publish" | "reconcile" | "remove_after_ms" | "replicas" | "restart" | "rollback" | "routes" | "schedule" | "secrets" | "services" | "spread" | "standby" | "stop_grace_ms" | "templates" | "ttl_ms" | "update">>;

export type JobChange = {
  action: string;
  changes: FieldChange[];
  name: string;
};

export type JobFailover = {
  after_ms?: number;
  awaits?: string[];
  data_loss_ms?: number;
  detail: string;
  job: string;
  lost: number;
  outcome: string;
  preempted?: number;
  preempts?: string[];
  queued?: number;
  remaining: number;
  replaced: number;
  to?: string;
};

export type JobLine = JobSummary & {
  effective_priority?: number;
  pending: number;
  queued?: Queued;
  release?: ReleaseLine;
  schedules?: string[];
  sealed?: boolean;
  work_class?: string;
};

export type JobRelease = ReleaseLine & {
  job: string;
};

export type JobRun = Cause & {
  detail: string;
  exit_code?: number;
  first_epoch?: number;
  last_epoch?: number;
  node: string;
  request?: number;
  resumed?: boolean;
  started?: string;
  state: string;
  time: string;
  took_ms?: number;
  twice: boolean;
};

export type JobSlot = Slot & {
  job: string;
};

export type JobStatus = JobSummary & {
  before?: Before;
  losing: Losing[];
  open_access?: OpenAccess[];
  platforms: string[];
  platforms_outdated: boolean;
  release: Release;
  runs?: JobRun[];
  slots: Slot[];
  timezone_outdated: boolean;
};

export type JobSummary = {
  conflict: boolean;
  expired?: boolean;
  expires?: string;
  generation: number;
  healthy: number;
  hook_data?: string;
  hooks?: Record<string, unknown>;
  image: string;
  last_run?: JobRun;
  mode: string;
  name: string;
  next_run?: string;
  ports: string[];
  replicas: number;
  requested_run?: RequestedRun;
  state?: string;
  suspended?: boolean;
  trigger?: string;
};

export type JoinToken = {
  created: string;
  expired: boolean;
  expires: string | null;
  id: string;
  made_on: string;
  used: number;
  uses: number | null;
};

export type Link = {
  announced: boolean;
  answer: string;
  heard_s: number | null;
  local_health: number;
  rtt_ms: number | null;
  standing: string;
  standing_s: number;
  tcp_blocked: string;
  udp_blocked: string;
  way?: string;
  way_detail?: string;
};

export type LinkTo = Link & {
  calls_from: string;
  id: string;
};

export type ListedNode = {
  first_seen: string | null;
  id: string;
  name: string;
  standing: string;
};

export type LoadedImage = {
  digest: string;
  name: string;
  platforms: string[];
  size: number;
};

export type LogGap = Stream & {
  bytes: number;
};

export type LogLine = Stream & {
  at: string;
  partial?: boolean;
  text: string;
  text_base64?: string;
};

export type LogPage = {
  containers?: LoggedContainer[];
  cursor: string;
  gaps: LogGap[];
  job?: string;
  lines: LogLine[];
  more: boolean;
  node?: string;
};

export type LoggedContainer = {
  attached?: Attachment;
  epoch: number;
  live: boolean;
  slot: number;
  stderr_bytes: number;
  stdout_bytes: number;
  written: string;
};

export type Login = {
  identity_token?: string;
  password?: string;
  user?: string;
};

export type LoneImage = {
  image: string;
  node: string;
};

export type Losing = {
  at: string;
  author: string;
  deleted: boolean;
};

export type Maintenance = {
  applied: boolean;
  drain_deadline: string | null;
  drain_volumes?: boolean;
  mode: string;
  shutdown: string;
};

export type MemberPlan = {
  left_out: string[];
  logins: string[];
  members: ListedNode[];
  revoked: ListedNode[];
  secrets: string[];
  volumes: string[];
  webhooks: string[];
};

export type Move = {
  epoch: number;
  from: string;
  index: number;
  job: string;
  to: string;
};

export type Network = {
  ports: SharedPort[];
  subnet: string;
  tunnel: string;
  tunnel_port: number;
};

export type NewJob = {
  after?: {
    condition?: "started" | "healthy" | "complete";
    job?: string;
    required?: boolean;
  }[];
  aliases?: string[];
  backup?: {
    disabled?: boolean;
    enabled?: boolean;
    exclude?: string[];
    from?: "copy" | "running";
    keep_daily?: number;
    keep_monthly?: number;
    keep_weekly?: number;
    schedule?: string;
    timezone?: string;
  };
  batch?: {
    enabled?: boolean;
    parallelism?: number;
    retries?: number;
    timeout_ms?: number | string;
  };
  command?: string[] | "";
  constraints?: string[];
  container_name?: string;
  containers?: {
    after?: string[];
    command?: string[] | "";
    cpu_reservation?: number | string;
    cpus?: number | string;
    entrypoint?: string[] | "";
    environment?: Record<string, string>;
    image?: string;
    init?: boolean;
    memory?: number | string;
    memory_reservation?: number | string;
    must_complete?: boolean;
    name?: string;
    process?: {
      apparmor?: string;
      attach_stdin?: boolean;
      blkio_weight?: number;
      blkio_weight_device?: string[];
      cap_add?: string[];
      cap_drop?: string[];
      cpu_shares?: number;
      device_cgroup_rules?: string[];
      device_read_bps?: string[];
      device_read_iops?: string[];
      device_write_bps?: string[];
      device_write_iops?: string[];
      devices?: string[];
      dns?: string[];
      dns_opt?: string[];
      dns_search?: string[];
      domainname?: string;
      extra_hosts?: string[];
      fs_group?: number;
      group_add?: string[];
      hostname?: string;
      memswap_limit?: number;
      network?: "default" | "host" | "none";
      no_new_privileges?: boolean;
      oom_score_adj?: number;
      pid?: "default" | "host";
      pids_limit?: number;
      privileged?: boolean;
      read_only?: boolean;
      seccomp?: "default" | "unconfined";
      shm_size?: number | string;
      stdin_open?: boolean;
      stop_signal?: string;
      sysctls?: Record<string, string>;
      tmpfs?: string[];
      tty?: boolean;
      ulimits?: Record<string, {
        hard: number;
        soft: number;
      }>;
      user?: string;
      working_dir?: string;
    };
    restart?: "job" | "always" | "on-failure" | "never";
    role?: "companion" | "sidecar" | "init";
  }[];
  cpu_reservation?: number | string;
  cpus?: number | string;
  endpoint_mode?: "vip" | "dnsrr";
  entrypoint?: string[] | "";
  environment?: Record<string, string>;
  expose?: string[];
  files?: {
    container?: string;
    content?: string;
    content_base64?: string;
    digest?: string;
    gid?: number;
    mode?: string;
    secret?: boolean;
    size?: number;
    target?: string;
    uid?: number;
    user_owned?: boolean;
  }[];
  health?: {
    interval_ms?: number | string;
    retries?: number;
    start_interval_ms?: number | string;
    start_period_ms?: number | string;
    test?: string[];
    timeout_ms?: number | string;
  };
  hold?: {
    canary?: number;
    paused?: boolean;
    weight?: number;
  };
  hooks?: {
    kind?: "none" | "pre_start" | "verify";
    revision?: number;
    verify?: boolean;
  };
  image: string;
  init?: boolean;
  internal?: boolean;
  isolated?: boolean;
  labels?: Record<string, string>;
  linger_ms?: number | string;
  links?: Record<string, string>;
  manual?: "allowed" | "only" | "forbidden";
  max_replicas_per_node?: number;
  memory?: number | string;
  memory_reservation?: number | string;
  mode?: "replicated" | "global";
  mounts?: {
    container?: string;
    copy?: boolean;
    device?: string;
    external?: boolean;
    fs_type?: string;
    in_memory?: boolean;
    mode?: string;
    options?: string;
    read_only?: boolean;
    shared?: boolean;
    size?: number;
    source?: string;
    subpath?: string;
    target?: string;
    type?: "volume" | "bind" | "tmpfs" | "share" | "scratch" | "docker-socket";
  }[];
  name: string;
  namespace?: string;
  networks?: string[];
  on_change?: {
    check?: string[];
    signal?: string;
  };
  on_partition?: "replace" | "keep" | "run";
  on_volume_node_loss?: "wait" | "recreate" | "standby";
  ordered_start?: boolean;
  ports?: string[];
  post_start?: {
    command?: string[];
    container?: string;
    environment?: Record<string, string>;
    timeout_ms?: number | string;
    user?: string;
    working_dir?: string;
  }[];
  pre_stop?: {
    command?: string[];
    container?: string;
    environment?: Record<string, string>;
    timeout_ms?: number | string;
    user?: string;
    working_dir?: string;
  }[];
  preempts?: boolean;
  priority?: number;
  probes?: {
    container?: string;
    delay_ms?: number | string;
    follow_redirects?: boolean;
    interval_ms?: number | string;
    retries?: number;
    successes?: number;
    test?: string[];
    timeout_ms?: number | string;
    type?: "readiness" | "liveness" | "startup";
  }[];
  process?: {
    apparmor?: string;
    attach_stdin?: boolean;
    blkio_weight?: number;
    blkio_weight_device?: string[];
    cap_add?: string[];
    cap_drop?: string[];
    cpu_shares?: number;
    device_cgroup_rules?: string[];
    device_read_bps?: string[];
    device_read_iops?: string[];
    device_write_bps?: string[];
    device_write_iops?: string[];
    devices?: string[];
    dns?: string[];
    dns_opt?: string[];
    dns_search?: string[];
    domainname?: string;
    extra_hosts?: string[];
    fs_group?: number;
    group_add?: string[];
    hostname?: string;
    memswap_limit?: number;
    network?: "default" | "host" | "none";
    no_new_privileges?: boolean;
    oom_score_adj?: number;
    pid?: "default" | "host";
    pids_limit?: number;
    privileged?: boolean;
    read_only?: boolean;
    seccomp?: "default" | "unconfined";
    shm_size?: number | string;
    stdin_open?: boolean;
    stop_signal?: string;
    sysctls?: Record<string, string>;
    tmpfs?: string[];
    tty?: boolean;
    ulimits?: Record<string, {
      hard: number;
      soft: number;
    }>;
    user?: string;
    working_dir?: string;
  };
  publish?: "default" | "host" | "ingress" | "all";
  reconcile?: "oldest" | "newest";
  remove_after_ms?: number | string;
  replicas?: number;
  restart?: "always" | "on-failure" | "never";
  rollback?: {
    delay_ms?: number | string;
    failure_action?: "default" | "pause" | "continue";
    max_failure_ratio?: number | string;
    monitor_ms?: number | string;
    order?: "default" | "start-first" | "stop-first";
    parallelism?: number;
  };
  routes?: {
    allow?: string[];
    allow_off?: boolean;
    auth?: {
      allow_preflight?: boolean;
      basic?: string;
      bearer?: string;
      forward_cookies?: boolean;
      forward_headers?: string[];
      forward_job?: string;
      forward_path?: string;
      forward_port?: number;
      jwt_audience?: string;
      jwt_issuer?: string;
      jwt_keys?: string;
    };
    auth_off?: boolean;
    breaker?: boolean;
    cache_ms?: number | string;
    cert?: string;
    compress?: boolean;
    concurrent?: number;
    exact?: boolean;
    host?: string;
    key?: string;
    max_body?: number | string;
    path?: string;
    port?: number;
    prefix?: boolean;
    protocol?: "http" | "h2c";
    rate?: string;
    redirect?: string;
    replica_hosts?: boolean;
    replica_tls?: boolean;
    request_headers?: Record<string, string>;
    respond?: {
      body?: string;
      status?: number;
      type?: string;
    };
    response_headers?: Record<string, string>;
    rewrite_redirects?: boolean;
    shard?: string;
    sticky?: boolean;
    strip_path?: boolean;
    timeout_ms?: number | string;
    tls?: "auto" | "internal" | "off" | "custom";
    weight?: number;
  }[];
  schedule?: {
    concurrency?: "forbid" | "queue" | "replace";
    cron?: string;
    missed_fires?: "one" | "skip";
    timezone?: string;
  }[];
  secrets?: {
    container?: string;
    gid?: number;
    mode?: string;
    source?: string;
    target?: string;
    uid?: number;
    user_owned?: boolean;
  }[];
  separate_volumes?: boolean;
  services?: {
    headless?: boolean;
    name?: string;
    ports?: {
      name?: string;
      port?: number;
      protocol?: "tcp" | "udp";
      target?: number;
    }[];
    publish_not_ready?: boolean;
  }[];
  spread?: string[];
  standby?: {
    after_ms?: number | string;
    copies?: number;
    every_ms?: number | string;
    exclude?: string[];
    max_loss_ms?: number | string;
    max_pause_ms?: number | string;
    unwitnessed?: boolean;
  };
  stop_grace_ms?: number | string;
  templates?: boolean;
  ttl_ms?: number | string;
  update?: {
    delay_ms?: number | string;
    failure_action?: "default" | "pause" | "continue" | "rollback";
    max_failure_ratio?: number | string;
    monitor_ms?: number | string;
    order?: "default" | "start-first" | "stop-first";
    parallelism?: number;
  };
};

export type NewRelease = {
  based_on?: number;
  deadline_ms?: number;
  dry_run?: boolean;
  jobs?: NewJob[];
  keep?: string[];
  only_outdated?: boolean;
  remove?: string[];
  restart?: string[];
  restart_users?: boolean;
  rollback?: boolean;
  secrets?: NewSecret[];
  start_here?: boolean;
};

export type NewSecret = {
  name: string;
  project?: string;
  value_base64: string;
};

export type Node = Link & Maintenance & {
  address: string;
  binds: string[];
  capacity: Resources;
  committed: Resources;
  counts_for_level: boolean;
  detail: string;
  disk_warning?: string;
  draining: boolean;
  exclusion?: string;
  id: string;
  incarnation: number;
  labels: Record<string, string>;
  level: number;
  name: string;
  platform: string;
  privileged: boolean;
  replicas: number;
  routes: boolean;
  runtime: boolean;
  self: boolean;
  share_servers: string[];
  short_of_memory?: boolean;
  verdict: Verdict | null;
  version: string;
  zone: string;
};

export type NodeDetails = Node & {
  slots: NodeSlot[];
};

export type NodeFailover = {
  jobs: JobFailover[];
  node: string;
  standing: string;
  weaknesses: Weakness[];
};

export type NodeGap = {
  code: string;
  node: string;
  reason: string;
};

export type NodeLinks = {
  address_warning?: string;
  id: string;
  links: LinkTo[];
  node: string;
};

export type NodeReplica = {
  canary: boolean;
  epoch: number;
  index: number;
  job: string;
  state: string;
};

export type NodeSlot = NodeReplica & Cause & {
  detail: string;
  restarts: number;
};

export type Offer = {
  free: Resources;
  labels: Record<string, string>;
  node: string;
  zone: string;
};

export type OpenAccess = {
  keep: string;
  kind: string;
  route?: string;
  text: string;
};

export type PastRelease = {
  at: string;
  has_rollout?: boolean;
  jobs: ReleasedJob[];
  message: string;
  node: string;
  number: number;
  release: string;
  state: string;
  user: string;
};

export type PastValue = {
  at: string;
  author: string;
  current: boolean;
  deleted: boolean;
  generation: number;
  value?: string;
  value_base64?: string;
};

export type Pending = Cause & {
  index: number;
  of?: string;
  sentence: string;
};

export type PrunedImages = {
  bytes: number;
  names?: string[];
  removed: string[];
};

export type Queued = {
  replicas: number;
  since: string;
};

export type RebalanceSettings = {
  after_ms: number;
  automatic: boolean;
};

export type Release = ReleaseLine & ReleaseStatus & {
  awaits_verdict: boolean;
  canary?: Canaries;
  deferred?: boolean;
  failure?: ReleaseFailure;
  number: number;
  removed_guards?: string[];
  retires?: boolean;
  wait_ms: number;
};

export type ReleaseDiff = {
  from: string;
  jobs: JobChange[];
  to: string;
};

export type ReleaseFailure = Cause & {
  epoch: number;
  hook?: string;
  index: number;
  node: string;
  reason: string;
};

export type ReleaseLine = Cause & {
  generation: number;
  state: string;
  summary: string;
};

export type ReleaseStatus = {
  healthy: number;
  steady: boolean;
  updated: number;
  wanted: number;
};

export type ReleaseWrite = Written & {
  name: string;
  release?: number;
  unkept?: string[];
  volumes?: string[];
};

export type ReleasedJob = {
  changed: string[];
  created: boolean;
  name: string;
  state: string;
};

export type RemainingReplica = NodeReplica & {
  awaits?: string[];
  detail: string;
};

export type Replica = Cause & {
  address?: string;
  canary?: boolean;
  check_failures: number;
  check_output: string;
  detail: string;
  epoch: number;
  exit_code?: number;
  health: string;
  node: string;
  port_ranges?: string[];
  ports: number[];
  restarts: number;
  since: string;
  state: string;
};

export type RequestedRun = {
  request: number;
  time: string;
};

export type Resources = {
  cpus: number;
  memory: number;
};

export type RollbackPlan = {
  from: string;
  from_id: string;
  jobs: RollbackStep[];
  removed: string[];
  secrets?: string[];
  to: string;
};

export type RollbackStep = JobChange & {
  reason: string;
};

export type RollbackWrite = Written & {
  action: string;
  name: string;
};

export type Rollout = {
  by_default?: boolean;
  deadline_ms: number;
  decisive: boolean;
  failure?: ReleaseFailure;
  id: string;
  job?: string;
  jobs: RolloutJob[];
  number: number;
  paused?: string[];
  removed_guards?: string[];
  rollback: boolean;
  state: string;
};

export type RolloutJob = {
  action: string;
  name: string;
  ready: number;
  state: string;
  wanted: number;
};

export type RoomRemark = {
  code: string;
  detail: string;
  job: string;
  jobs: string[];
};

export type Route = {
  host: string;
  job: string;
  maintenance: boolean;
  notes: string[];
  path: string;
  problems: string[];
  replicas: RouteReplica[];
  route: string;
  services: RouteService[];
  settings: RouteSettings;
  state: string;
  tls: string;
  url: string;
};

export type RouteReplica = {
  address: string;
  canary: boolean;
  node: string;
  replica: string;
  share: number;
};

export type RouteRequest = {
  bytes: number;
  client: string;
  duration_ms: number;
  host: string;
  job: string;
  method: string;
  path: string;
  replica: string;
  route: string;
  status: number;
  time: string;
};

export type RouteService = {
  job: string;
  port: number;
  weight: number;
};

export type RouteSettings = {
  allow?: string[];
  allow_off?: boolean;
  auth?: {
    allow_preflight?: boolean;
    basic?: string;
    bearer?: string;
    forward_cookies?: boolean;
    forward_headers?: string[];
    forward_job?: string;
    forward_path?: string;
    forward_port?: number;
    jwt_audience?: string;
    jwt_issuer?: string;
    jwt_keys?: string;
  };
  auth_off?: boolean;
  breaker?: boolean;
  cache_ms?: number | string;
  cert?: string;
  compress?: boolean;
  concurrent?: number;
  exact?: boolean;
  host?: string;
  key?: string;
  max_body?: number | string;
  path?: string;
  port?: number;
  prefix?: boolean;
  protocol?: "http" | "h2c";
  rate?: string;
  redirect?: string;
  replica_hosts?: boolean;
  replica_tls?: boolean;
  request_headers?: Record<string, string>;
  respond?: {
    body?: string;
    status?: number;
    type?: string;
  };
  response_headers?: Record<string, string>;
  rewrite_redirects?: boolean;
  shard?: string;
  sticky?: boolean;
  strip_path?: boolean;
  timeout_ms?: number | string;
  tls?: "auto" | "internal" | "off" | "custom";
  weight?: number;
};

export type RunStep = {
  after: string[];
  completed: number;
  name: string;
  replicas: number;
  run?: JobRun;
  runs_on_resume: boolean;
};

export type RunSteps = {
  failed_step?: string;
  name: string;
  state: string;
  steps: RunStep[];
  time: string;
};

export type Secret = {
  conflict?: boolean;
  constraints: string[];
  name: string;
  nodes: string[];
  project: string;
  updated: string;
  used_by: string[];
};

export type Seed = {
  address: string;
  error: string;
  rejected: boolean;
};

export type Service = {
  instances: Instance[];
  labels: Record<string, string>;
  name: string;
  plain_name: string;
  registered: boolean;
};

export type ServiceCall = {
  caller?: string;
  caller_removed?: boolean;
  kind: string;
  last: string;
  open: boolean;
  port: number;
  protocol: string;
  service: string;
};

export type SharedPort = {
  detail: string;
  job: string;
  port: string;
  reach: string;
};

export type Slot = Replica & {
  attempt?: number;
  index: number;
  last_node?: string;
  of?: string;
  outdated?: boolean;
  successor?: Replica;
};

export type Status = {
  absent?: Absent[];
  address: string | null;
  advice?: Weakness[];
  capacity?: Resources;
  cluster: string | null;
  committed?: Resources;
  containerd_socket?: string;
  data_dir: string;
  disputes?: string[];
  id: string | null;
  jobs?: number;
  lone_images?: LoneImage[];
  network?: Network | null;
  node: string;
  nodes?: Record<string, number>;
  releases?: JobRelease[];
  replicas_complete?: number;
  replicas_healthy?: number;
  replicas_wanted?: number;
  runtime: string;
  seeds: Seed[];
  settled?: boolean;
  state: string;
  trust?: string | null;
  uptime_s: number;
  version: string;
  warning_details?: Warning[];
  warnings: string[];
};

export type Stream = {
  epoch: number;
  job?: string;
  node?: string;
  slot: number;
  stream: string;
};

export type TimelineEvent = {
  cause?: string;
  code: string;
  id: string;
  job?: string;
  lost_from?: string;
  node?: string;
  project?: string;
  subject: string;
  text: string;
  time: string;
  volume?: string;
};

export type Trouble = {
  cause?: string;
  code: string;
  field?: string;
  hint?: string;
  message: string;
};

export type Usage = {
  at_ns?: number;
  cpu_ns: number;
  epoch: number;
  index: number;
  job: string;
  memory_bytes: number;
  memory_limit_bytes: number;
  node?: string;
  processes: number;
  read_bytes: number;
  received_bytes: number;
  sent_bytes: number;
  written_bytes: number;
};

export type ValueFacts = {
  at: string;
  author: string;
  conflict: boolean;
  generation: number;
  key: string;
};

export type ValueLine = ValueFacts & {
  size: number;
};

export type Verdict = {
  accuser: string;
  votes: Vote[];
};

export type Volume = VolumeLocation & {
  backup?: VolumeBackup;
  condition?: string;
  expires?: string;
  group?: VolumeGroup;
  holder: boolean;
  index: number;
  job: string;
  kept: VolumeCopy[];
  move?: VolumeMove;
  name: string;
  path?: string;
  projects?: string[];
  recoverable?: boolean;
  replicas: VolumeReplica[];
  since: string;
  size?: number;
  size_is_whole?: boolean;
  slots: string[];
  standbys: VolumeCopy[];
  state: string;
  target?: string;
  tasks: VolumeCopy[];
  used: boolean;
  volume: string;
};

export type VolumeBackup = {
  age_s?: number;
  error: string;
  id: string;
  tried_age_s?: number;
};

export type VolumeChange = {
  group?: string;
  name: string;
  round?: number;
  to_id?: string;
};

export type VolumeCopy = VolumeLocation & {
  age_s?: number;
  attempt: number;
  error: string;
  host_directories: string[];
  id: string;
  origin?: string;
  path?: string;
  pause_ms: number;
  round: number;
  since?: string;
  size: number;
  state: string;
  takeover_obstacle: string;
  usable: boolean;
  volumes: string[];
};

export type VolumeGroup = {
  copies: number;
  excluded: string[];
  id: string;
  phase: string;
  round: number;
  shortage: string;
  takeover_after_ms?: number;
  volumes: string[];
};

export type VolumeLocation = {
  node: string;
  node_id: string;
  standing: string;
};

export type VolumeMove = {
  active: boolean;
  cause?: string;
  error: string;
  from: string;
  group: string;
  round: number;
  sealed?: string;
  to: string;
  to_id: string;
  to_standing: string;
};

export type VolumeReplica = Cause & {
  detail: string;
  restarts: number;
  since?: string;
  slot: string;
  state: string;
};

export type Vote = {
  found: string;
  witness: string;
};

export type Warning = {
  job?: string;
  kind: string;
  text: string;
  volume?: string;
};

export type Weakness = {
  code: string;
  detail: string;
  fix: string;
  job?: string;
};

export type Webhook = {
  created: string;
  failure?: WebhookFailure;
  format: string;
  heartbeat_ms: number;
  name: string;
  on: string[];
  project: string;
};

export type WebhookFailure = {
  error: string;
  node: string;
  since: string;
};

export type Written = {
  acked: number;
  generation: number;
  missing: string[];
  submission: string;
  wanted: number;
};

// Requests to the API, and the session whose token they carry.
import { Store } from "./store";
import type { Role, Session } from "./types";

export class ApiError extends Error {
  /** The status is 0 if the node has not responded. */
  constructor(
    message: string,
    readonly status = 0,
    readonly hint = "",
  ) {
    super(message);
  }
}

export interface Request {
  method?: string;
  path: string;
  body?: object;
  signal?: AbortSignal;
  timeoutMs?: number;
}

/** A string says why there is no session. */
export const session = new Store<Session | string | undefined>(undefined);

// A cookie would also go to the other ports of this host, where users' containers answer.
export const token = (): string => sessionStorage.getItem("token") ?? "";

export function can(role: Role): boolean {
  const own = typeof session.value === "object" ? session.value.role : "read";
  return own === "admin" || own === role || role === "read";
}

export function endSession(reason: string): void {
  sessionStorage.removeItem("token");
  session.set(reason);
}

/** The tag of a template for an API path. Each value is escaped. */
export function path(parts: TemplateStringsArray, ...values: (string | number)[]): string {
  return String.raw({ raw: parts }, ...values.map((value) => encodeURIComponent(value)));
}

export async function requestText({ method, path, body, signal, timeoutMs = 30_000 }: Request): Promise<string> {
  const timeout = AbortSignal.timeout(timeoutMs);
  const headers: Record<string, string> = token() ? { Authorization: `Bearer ${token()}` } : {};
  if (body) headers["Content-Type"] = "application/json";
  let response: Response;
  let text: string;
  try {
    response = await fetch(path, {
      method,
      headers,
      body: JSON.stringify(body),
      cache: "no-store",
      signal: signal ? AbortSignal.any([signal, timeout]) : timeout,
    });
    text = await response.text();
  } catch {
    throw new ApiError("The node does not respond.");
  }
  if (response.ok) return text;
  // Another node may not have a new token yet, so only the own node's refusal ends the session.
  if (response.status === 401 && typeof session.value === "object" && !path.includes("node="))
    endSession("The session has ended.");
  const error = text.startsWith('{"error"') ? JSON.parse(text).error : undefined;
  throw error
    ? new ApiError(error.message, response.status, error.hint)
    : new ApiError(`A proxy responds with ${response.status}.`);
}

export async function request<T>(what: Request): Promise<T> {
  return JSON.parse(await requestText(what));
}

/** Exchanges the code of a link for a token, or continues the session of this tab. */
export async function logIn(): Promise<void> {
  const link = new URLSearchParams(location.hash.startsWith("#login=") ? location.hash.slice(1) : "");
  const code = link.get("login");
  try {
    if (code) {
      history.replaceState(null, "", "#/");
      sessionStorage.setItem("cluster", link.get("cluster") ?? "");
      const login = { method: "POST", path: path`/v1/sessions?node=${code.split("-")[0] ?? ""}`, body: { code } };
      session.set(undefined);
      sessionStorage.setItem("token", (await request<{ token: string }>(login)).token);
    }
    session.set(token() ? await request<Session>({ path: "/v1/sessions/current" }) : "");
  } catch (error) {
    session.set((error as ApiError).message);
  }
}

export async function logOut(): Promise<void> {
  const result = await request({ method: "DELETE", path: "/v1/sessions/current" }).then(
    () => "You have logged out.",
    (error: ApiError) => `This tab has forgotten its session, but could not end it: ${error.message}`,
  );
  endSession(result);
}

// Requests to the API, and the session whose token they carry.
import type { Responses } from "./api.gen";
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

type Method = keyof Responses;

/** The path of an endpoint as it is declared, such as "/v1/jobs/{name}". */
export type Pattern<M extends Method = Method> = M extends Method ? keyof Responses[M] : never;

/** A result of path(). The property exists only for the compiler. */
type Filled<P> = string & { pattern: P };

/** Where a request to an endpoint goes. A pattern without a parameter needs no call of path(). */
export type Target<P> = Filled<P> | Exclude<P, `${string}{${string}`>;

type WithoutQuery<Text> = Text extends `${infer P}?${string}` ? P : Text;
type ValuesFor<Text> = Text extends `${string}}${infer Rest}` ? [string | number | boolean, ...ValuesFor<Rest>] : [];

interface Request<M = Method, Path = string> {
  method?: M;
  path: Path;
  body?: object;
  signal?: AbortSignal;
  timeoutMs?: number;
}

/** A request to any endpoint that changes something. Its method is POST unless it names another. */
export type Change =
  | Request<"POST", Target<Pattern<"POST">>>
  | (Request<"PUT", Target<Pattern<"PUT">>> & { method: "PUT" })
  | (Request<"DELETE", Target<Pattern<"DELETE">>> & { method: "DELETE" });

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

/** Replaces each pair of braces in a pattern and its query with the next value, which is escaped. */
export function path<Text extends Pattern | `${Pattern}?${string}`>(text: Text, ...values: ValuesFor<Text>) {
  return text.replace(/{\w*}/g, () => encodeURIComponent(values.shift() as string)) as Filled<WithoutQuery<Text>>;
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

export async function request<P extends keyof Responses[M], M extends Method = "GET">(
  what: Request<M, Target<P>>,
): Promise<Responses[M][P]> {
  return JSON.parse(await requestText(what as Request));
}

/** The endpoint is known only at run time, so the caller names the response whose fields it looks for. */
export async function requestChange<T>(change: Change): Promise<Partial<T>> {
  return JSON.parse(await requestText({ method: "POST", ...change }));
}

/** Exchanges the code of a link for a token, or continues the session of this tab. */
export async function logIn(): Promise<void> {
  const link = new URLSearchParams(location.hash.startsWith("#login=") ? location.hash.slice(1) : "");
  const code = link.get("login");
  try {
    if (code) {
      history.replaceState(null, "", "#/");
      sessionStorage.setItem("cluster", link.get("cluster") ?? "");
      const login = {
        method: "POST",
        path: path("/v1/sessions?node={}", code.split("-")[0] ?? ""),
        body: { code },
      } as const;
      session.set(undefined);
      sessionStorage.setItem("token", (await request(login)).token);
    }
    session.set(token() ? await request({ path: "/v1/sessions/current" }) : "");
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

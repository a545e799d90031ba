import { postXml } from "../../support/util/httpClient";

/** The XML-RPC values that OpenNebula's methods accept. */
export type RpcValue = string | number | boolean | readonly never[];

/** A response from oned. `value` is the result or the error message. */
export interface RpcResponse {
  readonly ok: boolean;
  readonly value: string;
  /** OpenNebula's error code, or 0 on success. */
  readonly code: number;
}

const types = { string: "string", number: "i4", boolean: "boolean" } as const;

function buildMethodCall(method: string, params: readonly RpcValue[]): string {
  const values = params.map((param) => `<param><value>${serializeValue(param)}</value></param>`);
  return `<?xml version="1.0"?><methodCall><methodName>${method}</methodName><params>${values.join("")}</params></methodCall>`;
}

/** Builds the request body of a `one.user.info` call for the calling user. */
export function buildUserInfoCall(password: string, name = "oneadmin"): string {
  return buildMethodCall("one.user.info", [`${name}:${password}`, -1]);
}

/** Calls an XML-RPC method of oned. Throws if there is no response within `seconds`. */
export async function callOned(
  address: string,
  method: string,
  params: readonly RpcValue[],
  seconds = 10,
  caCertificate?: string,
): Promise<RpcResponse> {
  const body = buildMethodCall(method, params);
  const signal = AbortSignal.timeout(seconds * 1000);
  const url = `${caCertificate ? "https" : "http"}://${address}:2633/RPC2`;
  const text = await postXml(url, body, signal, caCertificate);
  const [, flag, value = "", code] =
    /<boolean>([01])<\/boolean>.*?<(?:i4|int|string)>(.*?)<\/(?:i4|int|string)>(?:.*?<i4>(\d+)<)?/s.exec(
      text,
    ) ?? [];
  if (flag === undefined) throw new Error(`Invalid response from oned: ${text.slice(0, 200)}`);
  return { ok: flag === "1", value, code: Number(code) };
}

/** The address of oned and oneadmin's password. */
export interface OnedAccess {
  readonly address?: string | undefined;
  readonly password: string;
  /** Enables TLS. */
  readonly caCertificate?: string | undefined;
  /** Response timeout in seconds. Default: 60. */
  readonly seconds?: number;
}

/** Calls `one.<method>` as oneadmin and returns the result. Throws if oned returns an error. */
export function callAsOneadmin(
  access: OnedAccess,
  method: string,
  ...params: readonly RpcValue[]
): Promise<string> {
  return callAs("oneadmin", access, method, ...params);
}

/** Calls `one.<method>` as the user whose password is in the access. Throws if oned returns an error. */
export async function callAs(
  user: string,
  { address = "", password, seconds = 60, caCertificate }: OnedAccess,
  method: string,
  ...params: readonly RpcValue[]
): Promise<string> {
  const all = [`${user}:${password}`, ...params];
  const { ok, value } = await callOned(address, `one.${method}`, all, seconds, caCertificate);
  if (!ok) throw new Error(`${method}: ${value}`);
  return unescapeXml(value);
}

export const escapeXml = (text: string): string =>
  text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
export const unescapeXml = (text: string): string =>
  text.replaceAll("&lt;", "<").replaceAll("&gt;", ">").replaceAll("&amp;", "&");

function serializeValue(value: RpcValue): string {
  if (typeof value === "object") return "<array><data></data></array>";
  const type = types[typeof value as keyof typeof types];
  const text = typeof value === "boolean" ? String(Number(value)) : String(value);
  return `<${type}>${escapeXml(text)}</${type}>`;
}

/** A terminal, or what takes its place. */
export type Terminal = Pick<NodeJS.WriteStream, "isTTY" | "write"> & { readonly columns?: number };

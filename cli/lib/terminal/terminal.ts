/** The parts of a terminal stream that progress output uses. */
export type Terminal = Pick<NodeJS.WriteStream, "isTTY" | "write"> & { readonly columns?: number };

/** What the user has asked for. */
export interface Wishes {
  readonly stack: string;
  /** File with the disk of the virtual machine; undefined for one of the marketplace. */
  readonly disk: string | undefined;
  readonly image: string | undefined;
  readonly registry: string | undefined;
}

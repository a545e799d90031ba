export interface QuickstartOptions {
  readonly stack: string;
  /** Path of the VM's disk image, or undefined to download one from the marketplace. */
  readonly disk: string | undefined;
  readonly image: string | undefined;
  readonly registry: string | undefined;
}

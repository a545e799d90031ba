/** Faults and user actions around an `up`. */
export interface UpdateEvents {
  /** The number of the step that fails. Step 1 registers the component's arguments. */
  readonly failing?: number;
  /** The hypervisor is off. */
  readonly isOff?: boolean;
  /** A backup runs after the update. */
  readonly isSaved?: boolean;
  /** The user ran `destroy` before the update. */
  readonly isDestroyed?: boolean;
  /** The namespace was deleted before the update. */
  readonly isNamespaceGone?: boolean;
}

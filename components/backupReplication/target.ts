import * as pulumi from "@pulumi/pulumi";
import {
  resolveS3,
  resolveSftp,
  type S3Bucket,
  s3Store,
  type SftpFolder,
  sftpStore,
  type Store,
} from "../network";
import type { Problems } from "../validation";

/** Places outside the cluster. */
interface Place {
  readonly s3?: S3Bucket;
  readonly sftp?: SftpFolder;
}

/** Checks where backups go: `place` has a property for each kind of place that may be given, and one of them has to be. */
export function resolvePlace(
  problems: Problems,
  path: string,
  place: Place & { readonly volume?: object },
): Place {
  const names = Object.keys(place);
  const given = names.filter((name) => Reflect.get(place, name) !== undefined);
  if (given.length !== 1) {
    problems.addWithoutValue(
      path,
      given.length === 0
        ? `has no destination; write \`${names.includes("volume") ? "volume: {}" : "s3: { bucket: one-backups }"}\` below \`${path}\`, or another of ${names.join(", ")}.`
        : `names ${given.join(" and ")}, but backups have one destination; leave out \`${path}.${given[1] ?? ""}\`, or the other.`,
    );
  }
  const { s3, sftp } = place;
  return {
    s3: s3 && resolveS3(problems, `${path}.s3`, s3),
    sftp: sftp && resolveSftp(problems, `${path}.sftp`, sftp),
  };
}

/** The store at a place; undefined for a volume. */
export function storeAt({ s3, sftp }: Place): Store | undefined {
  return (s3 && s3Store(s3)) ?? (sftp && sftpStore(sftp));
}

/** A folder below that of a place. */
export function folderAt({ s3, sftp }: Place, folder = ""): Place {
  return {
    s3: s3 && { ...s3, prefix: joined(s3.prefix, folder) },
    sftp: sftp && { ...sftp, path: joined(sftp.path, folder) },
  };
}

function joined(path: pulumi.Input<string> = "", folder: string): pulumi.Output<string> {
  return pulumi.output(path).apply((text) => [text, folder].filter(Boolean).join("/"));
}

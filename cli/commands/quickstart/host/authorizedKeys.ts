import type { Host } from "./host";

const ofRoot = "/root/.ssh/authorized_keys";

/** True if root lets somebody in with a key; `line` is as in the file. */
export async function isAdmitted(line: string, host: Host, file = ofRoot): Promise<boolean> {
  const lines = await host.asRoot("bash", "-c", 'cat "$1" 2>/dev/null || true', "bash", file);
  return lines.split("\n").includes(line);
}

/** Lets somebody in as root with a key. */
export async function admit(line: string, host: Host, file = ofRoot): Promise<void> {
  // The last line of the file may lack its end.
  const script = `install -d -m 700 "\${1%/*}"; touch "$1"; chmod 600 "$1"
    [[ -z $(tail -c 1 "$1") ]] || echo >>"$1"; echo "$2" >>"$1"`;
  await host.asRoot("bash", "-ec", script, "bash", file, line);
}

/** Takes a key out of the list again, and leaves all others. */
export async function dismiss(line: string, host: Host, file = ofRoot): Promise<void> {
  // In one step: a full disk or a power cut must lock nobody out. The copy keeps owner and mode.
  const script = `[[ -e $1 ]] || exit 0; file=$(realpath "$1"); cp -p "$file" "$file.new"
    grep -vxF -- "$2" "$file" >"$file.new" || (( $? == 1 )); sync "$file.new"; mv "$file.new" "$file"`;
  await host.asRoot("bash", "-ec", script, "bash", file, line);
}

import { Writable } from "node:stream";

/** Copies a command's stderr synchronously to `output`, except for a marker: a NUL character followed by `name`. */
export class MarkerFilter extends Writable {
  hasSeenMarker = false;
  private readonly marker: Buffer;
  private rest: Buffer = Buffer.alloc(0);

  constructor(
    name: string,
    private readonly output: Writable,
    private readonly onMarker?: () => void,
  ) {
    super();
    this.marker = Buffer.from(`\0${name}`);
  }

  override _write(chunk: Buffer, _: BufferEncoding, done: () => void): void {
    const { marker } = this;
    let data = Buffer.concat([this.rest, chunk]);
    const index = data.indexOf(marker);
    if (index >= 0) {
      this.hasSeenMarker = true;
      this.onMarker?.();
      data = Buffer.concat([data.subarray(0, index), data.subarray(index + marker.length)]);
    }
    // The marker may be split across chunks.
    const tail = data.subarray(Math.max(data.lastIndexOf(0), 0));
    const end = data.length - (marker.subarray(0, tail.length).equals(tail) ? tail.length : 0);
    if (end > 0) this.output.write(data.subarray(0, end));
    this.rest = data.subarray(end);
    done();
  }

  override _final(done: () => void): void {
    if (this.rest.length > 0 && this.output.writable) this.output.write(this.rest);
    done();
  }
}

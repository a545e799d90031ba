import { callAsOneadmin } from "../image/support/xmlRpc";

// Calls oned ten times per second, each time over a new connection. Every fifth call is a write. Prints "answered" or
// the error for each call.

const [address = "", password = "", seconds = "0"] = process.argv.slice(2);

// User names must be unique across runs.
const runId = Date.now();

function callOned(index: number): Promise<string> {
  const access = { address, password, seconds: 5 };
  return index % 5 === 0
    ? callAsOneadmin(access, "user.allocate", `asked-${runId}-${index}`, "Asked-once", "core")
    : callAsOneadmin(access, "user.info", 0);
}

let callCount = 0;
const timer = setInterval(() => {
  void callOned(callCount++)
    .then(() => "answered", String)
    .then((text) => process.stdout.write(`${text}\n`));
}, 100);
setTimeout(
  () => {
    clearInterval(timer);
  },
  Number(seconds) * 1000,
);

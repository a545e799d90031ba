-- Adds the client's address to the notes of undo/calls.c, because oned sees only the gate's.

local NOTES = "/run/one/calls"
-- The caretaker takes the file away each minute. Without it, the file stops here.
local MAX_BYTES = 4 << 20

core.register_action("note_caller", { "http-res" }, function(txn)
  local request = txn:get_var("txn.change")
  local method, id = request:match("<methodName>(one%.%l+%.[%l_]+)<"), request:match("<i[4nt]+>(%d+)<")
  local file = method and id and io.open(NOTES, "a")
  if not file then return end
  if file:seek("end") < MAX_BYTES then
    file:write(string.format("%d Req:0 UID:- IP:%s %s invoked %s\n", os.time(), txn.f:src(), method, id))
  end
  file:close()
end)

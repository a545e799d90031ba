-- What a gate needs for logins, and HAProxy's configuration can't express. README.md explains both parts.

-- Has the time at which login/limit.rb last refused a login for lack of capacity.
local REFUSAL_FILE = "/run/one/login-refused"
-- The time that such a refusal may need to get through oned and another daemon.
local REFUSAL_SECONDS = 5
local MAX_WAIT_MS = 30000

-- Delays a request while the stick table has another one with the same credential.
core.register_action("await_first_login", { "http-req" }, function(txn, stick_table)
  local login, waited = txn:get_var("txn.login"), 0
  while waited < MAX_WAIT_MS and (txn.c:table_conn_cur(login, stick_table) or 0) > 0 do
    -- The delay grows, so that thousands of waiting requests cost little CPU time.
    local delay = 10 + waited // 4
    core.msleep(delay)
    waited = waited + delay
  end
end, 1)

-- Returns whether an authentication failure may be a refusal. Only failures pay for reading the file.
core.register_fetches("is_login_overloaded", function()
  local file = io.open(REFUSAL_FILE)
  if not file then return false end
  local refused = file:read("n")
  file:close()
  return refused ~= nil and math.abs(os.time() - refused) <= REFUSAL_SECONDS
end)

-- KEYS: the counter, its ledger. ARGV: the operation id.
-- Returns the new count and the id of this server ('' if the ACL user may not ask for it).
local count = redis.call('INCR', KEYS[1])
redis.call('RPUSH', KEYS[2], ARGV[1])
local info = redis.pcall('INFO', 'server')
if type(info) == 'string' and string.find(info, '_mode:standalone', 1, true) then
  return {count, string.match(info, 'run_id:(%x+)') or ''}
end
local id = redis.pcall('CLUSTER', 'MYID')
return {count, type(id) == 'string' and id or ''}

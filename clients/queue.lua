-- KEYS: the stream. ARGV: the operation id.
-- Adds a job. Returns 0 and the id of this server ('' if the ACL user may not ask for it).
redis.call('XADD', KEYS[1], '*', 'op', ARGV[1])
local info = redis.pcall('INFO', 'server')
if type(info) == 'string' and string.find(info, '_mode:standalone', 1, true) then
  return {0, string.match(info, 'run_id:(%x+)') or ''}
end
local id = redis.pcall('CLUSTER', 'MYID')
return {0, type(id) == 'string' and id or ''}

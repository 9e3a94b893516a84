-- The requests of rookery.py, for wrk. It puts `case`, `readers`, `rare` and `newest` before this.
function setup(thread) main = thread end

function init(arguments) math.randomseed(tonumber(arguments[1])) end

function request()
  local reader = readers[math.random(#readers)]
  local path = "/v1/chats?limit=50"
  if case == "page50" then
    path = "/v1/chats/" .. reader.chats[math.random(#reader.chats)]
      .. "/messages?limit=50&before=" .. math.random(60, newest)
  elseif case == "search_rare" then
    if not cursor then asker, word = reader, 10000 + math.random(0, rare - 1) end
    reader, path = asker, "/v1/search?q=rare" .. word .. (cursor and "&cursor=" .. cursor or "")
  elseif case ~= "list50" then
    path = path .. "&cursor=" .. reader.cursor
  end
  return wrk.format("GET", path, { Authorization = "Bearer " .. reader.token })
end

-- A search counts when its last page has come.
if case == "search_rare" then
  function response(status, headers, body)
    cursor = not body:find('"done":true', 1, true) and body:match('"cursor":"([^"]+)"') or nil
    if status == 200 and not cursor then searches = (searches or 0) + 1 end
  end
end

function done(summary)
  local count = case == "search_rare" and (main:get("searches") or 0) or summary.requests
  local failed = 0
  for _, errors in pairs(summary.errors) do failed = failed + errors end
  print("counted", count / summary.duration * 1e6, failed)
end

-- The script of wrk for routes.py. Its arguments are the method, the body and the API keys, which take turns.
local requests, turn = {}, 0

function init(arguments)
  local body = arguments[2] ~= "" and arguments[2] or nil
  for index = 3, #arguments do
    local headers = { Authorization = "Bearer " .. arguments[index], ["Content-Type"] = body and "application/json" }
    requests[#requests + 1] = wrk.format(arguments[1], nil, headers, body)
  end
end

function request()
  turn = turn % #requests + 1
  return requests[turn]
end

function done(summary)
  local errors = summary.errors
  print(summary.requests, errors.connect + errors.read + errors.write + errors.status)
end

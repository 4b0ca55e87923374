-- For wrk: sends a hold as JSON for one buyer after the other. The arguments are the host, the origin, and each token with its body.

local requests, turn = {}, 0

function init(arguments)
  for index = 3, #arguments, 2 do
    local headers = { Host = arguments[1], Origin = arguments[2], Authorization = "Bearer " .. arguments[index], ["Content-Type"] = "application/json" }
    table.insert(requests, wrk.format("POST", nil, headers, arguments[index + 1]))
  end
end

function request()
  turn = turn % #requests + 1
  return requests[turn]
end

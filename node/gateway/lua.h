// The script with which HAProxy asks the agent or a service whether a request may pass.
#pragma once

namespace shoal::gateway {

// Both actions set txn.asked to the status of the response. Without a response it stays unset, and
// the next rule refuses the request.
inline constexpr const char* kLuaScript = R"lua(
local framing = { ["content-length"] = true, ["transfer-encoding"] = true, connection = true,
                  upgrade = true, expect = true, te = true, ["keep-alive"] = true }

local function unhex(text)
    return (text:gsub("%x%x", function(pair) return string.char(tonumber(pair, 16)) end))
end

-- HAProxy counts the values of a header from 0.
local function as_lists(headers)
    local all = {}
    for name, values in pairs(headers) do
        if not framing[name] then
            all[name] = {}
            for i = 0, #values do all[name][i + 1] = values[i] end
        end
    end
    return all
end

local function ask(txn, backend, path, headers)
    headers["shoal-backend"] = { backend }
    local response = core.httpclient():get { url = "http://127.0.0.1" .. path, headers = headers,
                                             dst = "unix@open/inner.sock", timeout = 5000 }
    if not response or not response.status or response.status == 0 then return nil end
    txn:set_var("txn.asked", response.status)
    return response
end

core.register_action("login", { "http-req" }, function(txn, route)
    ask(txn, "agent", "/" .. route, { ["shoal-login"] = { txn.f:req_fhdr("authorization") } })
end, 1)

core.register_action("forward", { "http-req" }, function(txn, backend, path, copied)
    local names = unhex(copied)
    -- CGI reads Remote_User as Remote-User.
    local reserved = (names .. ","):gsub("_", "-")
    for name in pairs(txn.http:req_get_headers()) do
        if reserved:find("," .. name:gsub("_", "-") .. ",", 1, true) then txn.http:req_del_header(name) end
    end
    local headers = as_lists(txn.http:req_get_headers())
    headers["x-forwarded-method"] = { txn.f:method() }
    headers["x-forwarded-uri"] = { txn.f:pathq() }
    local response = ask(txn, backend, unhex(path), headers)
    if not response then return end
    local returned = as_lists(response.headers or {})
    if response.status < 200 or response.status > 299 then
        txn:done { status = response.status, headers = returned, body = response.body }
    end
    for name in names:gmatch("[^,]+") do
        for _, value in ipairs(returned[name] or {}) do txn.http:req_add_header(name, value) end
    end
end, 3)
)lua";

}  // namespace shoal::gateway

// The script for what HAProxy's rules cannot do: asking the agent or a service whether a request
// may pass, holding a request, and counting a streamed body.
#pragma once

namespace shoal::gateway {

// "login" and "forward" set txn.asked to the status of the response. Without a response it stays
// unset, and the next rule refuses the request.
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
    if txn:get_var("txn.preflight") then return end
    local headers = as_lists(txn.http:req_get_headers())
    -- The service must judge the host that was routed, whatever a proxy has passed on.
    headers["x-forwarded-host"] = headers.host
    headers["x-forwarded-method"] = { txn.f:method() }
    headers["x-forwarded-uri"] = { txn.f:pathq() }
    local response = ask(txn, backend, unhex(path), headers)
    if not response then return end
    local returned = as_lists(response.headers or {})
    txn:set_priv { status = response.status, headers = returned, body = response.body or "" }
    if response.status < 200 or response.status > 299 then return end
    for name in names:gmatch("[^,]+") do
        local values = returned[name] or {}
        for _, value in ipairs(values) do txn.http:req_add_header(name, value) end
        -- HAProxy does not report that a header has found no room.
        if txn.f:req_fhdr_cnt(name) < #values then txn:set_var("txn.overflow", true) end
    end
end, 3)

-- Unlike an action, a service can send more than one buffer.
core.register_service("refusal", "http", function(applet)
    local response = applet:get_priv()
    applet:set_status(response.status)
    for name, values in pairs(response.headers) do
        for _, value in ipairs(values) do applet:add_header(name, value) end
    end
    applet:add_header("content-length", #response.body)
    applet:start_response()
    applet:send(response.body)
end)

core.register_action("cookies", { "http-res" }, function(txn)
    local cookies = txn:get_priv().headers["set-cookie"] or {}
    local expected = txn.f:res_fhdr_cnt("set-cookie") + #cookies
    for _, value in ipairs(cookies) do txn.http:res_add_header("set-cookie", value) end
    if txn.f:res_fhdr_cnt("set-cookie") < expected then return act.ERROR end
end)

local gaps = Map.new("gaps.map", Map._str)

local function now_ms()
    local now = core.now()
    return now.sec * 1000 + now.usec // 1000
end

core.register_action("hold", { "http-req" }, function(txn, seconds)
    local route = txn:get_var("txn.route")
    local deadline = tonumber(txn:get_var("txn.held_until")) or now_ms() + 1000 * tonumber(seconds)
    txn:set_var("txn.held_until", deadline)
    while now_ms() < math.min(deadline, 1000 * tonumber(gaps:lookup(route) or 0)) do
        if txn.sf:stopping() == "1" then return end
        core.msleep(100)
    end
end, 1)

-- Counts a request body without a length, and ends the request when it exceeds txn.body_limit.
local BodyLimit = { id = "body limit", flags = filter.FLT_CFG_FL_HTX }
BodyLimit.__index = BodyLimit

function BodyLimit:new() return setmetatable({}, BodyLimit) end

function BodyLimit:http_headers(txn, message)
    if message:is_resp() then
        self.status = txn.f:status()
    else
        self.left = txn:get_var("txn.body_limit")
        if self.left then filter.register_data_filter(self, message.channel) end
    end
    return filter.CONTINUE
end

function BodyLimit:http_payload(txn, message)
    if self.status == 101 then return end
    -- input() includes trailers, but copies nothing.
    local size = message:input()
    if size > self.left then size = #(message:body() or "") end
    self.left = self.left - size
    if self.left >= 0 then return end
    txn:set_var("txn.too_large", true)
    -- HAProxy would take a returned error code for a length, and forward the data.
    error("the request is too large")
end

core.register_filter("body_limit", BodyLimit, function(class) return class end)
)lua";

}  // namespace shoal::gateway

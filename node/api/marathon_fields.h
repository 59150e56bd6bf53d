// What the parts of the reader of app definitions share.
#pragma once

#include "node/api/marathon_app.h"

#include <cstdint>
#include <initializer_list>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace shoal::api::marathon {

// Reads the members of one object, and notes in the app what is wrong with them. A null counts as a
// missing member. The object, the app and the names must outlive it.
class Fields {
public:
    using Names = std::initializer_list<std::string_view>;

    Fields(const nlohmann::json& object, App& app, std::string path = "");

    [[nodiscard]] bool has(std::string_view name) { return !value(name).is_null(); }

    [[nodiscard]] const nlohmann::json& value(std::string_view name);
    [[nodiscard]] std::string text(std::string_view name);
    [[nodiscard]] bool flag(std::string_view name);
    [[nodiscard]] double number(std::string_view name, std::uint32_t max, double otherwise = 0);
    [[nodiscard]] std::uint32_t count(std::string_view name, std::uint32_t max,
                                      std::uint32_t otherwise = 0);
    [[nodiscard]] std::uint16_t port(std::string_view name);
    // Returns milliseconds.
    [[nodiscard]] std::uint32_t seconds(std::string_view name, double otherwise = 0);
    [[nodiscard]] const nlohmann::json& list(std::string_view name);
    [[nodiscard]] std::map<std::string, std::string> text_map(std::string_view name);
    [[nodiscard]] Fields object(std::string_view name);
    [[nodiscard]] std::vector<Fields> objects(std::string_view name);

    void refuse(std::string_view name, std::string_view why);
    void remark(std::string_view name, std::string_view text);
    // These two say nothing about a member that is empty, false or 0.
    void refuse_set(Names names, std::string_view why);
    void ignore(Names names, std::string_view why);
    // Accepts members that only describe an app.
    void skip(Names names);
    // Ignores the members that nobody has asked for, as Marathon does.
    void finish();

private:
    [[nodiscard]] std::string path_of(std::string_view name) const;
    void note_ignored(std::string_view name, std::string_view why);

    const nlohmann::json& object_;
    App& app_;
    std::string path_;
    std::vector<std::string_view> known_;
};

// The container ports of an app in their order, with their names. 0 stands for an unknown port.
using NamedPorts = std::vector<std::pair<std::string, std::uint16_t>>;

// Reads the image, the network, the ports and the volumes.
[[nodiscard]] NamedPorts read_container(Fields& app, job::Spec& spec);
void read_health_checks(Fields& app, const NamedPorts& ports, job::Template& container);

}  // namespace shoal::api::marathon

#include "node/api/fields/request.h"

#include "node/api/fields/codec.h"
#include "node/api/values.h"

#include <algorithm>

namespace shoal::api {
namespace {

using nlohmann::json;

const Codec& without_optional(const Codec& codec) {
    return codec.kind == Kind::Optional ? *codec.item : codec;
}

std::uint64_t largest_number(const Row& row, const Codec& codec) {
    return std::min(row.syntax.max, codec.max);
}

std::int64_t smallest_number(const Row& row, const Codec& codec) {
    return row.syntax.allows_negative ? -static_cast<std::int64_t>(codec.max) - 1 : 0;
}

std::chrono::days longest_duration(const Row& row, const Codec& codec) {
    const auto max = largest_number(row, codec);
    if (max >= std::numeric_limits<std::int64_t>::max()) return std::chrono::days{365};
    return std::chrono::ceil<std::chrono::days>(std::chrono::milliseconds{max});
}

std::optional<std::uint64_t> requested_number(const Row& row, const Codec& codec,
                                              const json& source) {
    if (source.is_number_float() && row.syntax.allows_fraction) {
        return requested_number(row, codec, source.dump() + "ms");
    }
    std::optional<std::uint64_t> out;
    if (source.is_number_unsigned()) out = source.get<std::uint64_t>();
    if (source.is_string() && row.syntax.is_duration) {
        const auto duration =
            parse_duration(source.get<std::string>(), longest_duration(row, codec));
        if (duration) out = static_cast<std::uint64_t>(duration->count());
    }
    return out > largest_number(row, codec) ? std::nullopt : out;
}

std::string expectation_of(const Row& row, const Codec& codec) {
    constexpr std::uint64_t kDayMs = 86'400'000;
    switch (codec.kind) {
        case Kind::Text:
            return "expected a string";
        case Kind::Flag:
            return "expected true or false";
        case Kind::Real:
            return "expected a number";
        case Kind::Signed:
        case Kind::Unsigned:
            if (!row.syntax.is_duration) {
                return "expected a number from " + std::to_string(smallest_number(row, codec)) +
                       " to " + std::to_string(largest_number(row, codec));
            }
            return "expected milliseconds, or a duration of at most " +
                   std::to_string(largest_number(row, codec) / kDayMs) + R"( days, as "1m30s")";
        case Kind::List:
            return codec.item->kind == Kind::Text ? "expected a list of strings"
                                                  : "expected a list";
        default:
            return "expected an object";
    }
}

// Reads the value of one row.
class ValueReader {
public:
    ValueReader(const Row& row, const BodyRules& rules) : row_(row), rules_(rules) {}

    [[nodiscard]] Result<void> read_row(const json& source) const {
        if (row_.syntax.is_tolerant && !is_valid(without_optional(*row_.codec), source)) return {};
        const auto done = read(*row_.codec, source, row_.value);
        if (done) return {};
        const char* expectation = row_.syntax.expectation;
        return invalid(row_.name, expectation == nullptr ? done.error().detail : expectation);
    }

    static Result<void> invalid(std::string_view name, const std::string& problem) {
        return fail(Errc::Malformed, std::string{name} + ": " + problem);
    }

private:
    [[nodiscard]] bool is_valid(const Codec& codec, const json& source) const {
        if (codec.kind == Kind::Json) return true;  // The handler validates it.
        if (codec.max != 0 && source.type() == json::value_t::number_integer) {
            const auto number = source.get<std::int64_t>();
            return number < 0 && number >= smallest_number(row_, codec);
        }
        if (codec.max != 0) return requested_number(row_, codec, source).has_value();
        if (!codec.accepts(source.type())) return false;
        return codec.kind != Kind::List || codec.item->kind != Kind::Text ||
               std::all_of(source.begin(), source.end(),
                           [](const json& item) { return item.is_string(); });
    }

    [[nodiscard]] Result<void> read(const Codec& codec, const json& source, void* value) const {
        if (codec.kind == Kind::Optional) return read(*codec.item, source, codec.add(value, {}));
        if (!is_valid(codec, source)) return fail(Errc::Malformed, expectation_of(row_, codec));
        if (codec.kind == Kind::Struct) return read_body(codec.table(value), source, rules_);
        if (codec.kind == Kind::Map) return read_map(codec, source, value);
        if (codec.kind == Kind::List) return read_list(codec, source, value);
        const auto number = codec.max == 0 ? std::nullopt : requested_number(row_, codec, source);
        codec.assign(value,
                     number ? nlohmann::ordered_json(*number) : nlohmann::ordered_json(source));
        return {};
    }

    [[nodiscard]] Result<void> read_list(const Codec& codec, const json& source,
                                         void* value) const {
        for (const auto& item : source) {
            if (auto done = read(*codec.item, item, codec.add(value, {})); !done) return done;
        }
        return {};
    }

    [[nodiscard]] Result<void> read_map(const Codec& codec, const json& source, void* value) const {
        for (const auto& item : source.items()) {
            if (item.value().is_null() && codec.item->kind == Kind::Optional) {
                codec.add(value, item.key());
            } else if (!item.value().is_null() || rules_.is_exact) {
                const auto done = read(*codec.item, item.value(), codec.add(value, item.key()));
                if (!done) return invalid(item.key(), done.error().detail);
            }
        }
        return {};
    }

    const Row& row_;
    BodyRules rules_;
};

bool is_name_of(const Row& row, const std::string& name, const BodyRules& rules) {
    return row.name == name ||
           (!rules.is_exact && canonical_field(row.name) == canonical_field(name));
}

const json* find_field(const Row& row, const json& object, const BodyRules& rules) {
    const auto exact = object.find(row.name);
    if (exact != object.end() && (rules.is_exact || !exact->is_null())) return &*exact;
    for (auto at = object.begin(); at != object.end(); ++at) {
        if (!at->is_null() && is_name_of(row, at.key(), rules)) return &*at;
    }
    return nullptr;
}

// Returns the text itself if it is no value of that kind.
json parameter_value(const Codec& codec, const std::string& text) {
    if (codec.kind == Kind::Flag) {
        if (text.empty()) return true;
        if (const auto flag = parse_bool(text)) return *flag;
    } else if (codec.max != 0) {
        if (const auto number = parse_number<std::uint64_t>(text)) return *number;
    }
    return text;
}

}  // namespace

Result<void> read_body(const Table& table, const json& body, const BodyRules& rules) {
    if (!body.is_object()) return fail(Errc::Malformed, "expected an object");
    const auto rows = flat_rows(table);
    for (const Row& row : rows) {
        const json* source = find_field(row, body, rules);
        if (source == nullptr) continue;
        if (auto done = ValueReader{row, rules}.read_row(*source); !done) return done;
    }
    if (rules.ignores_unknown) return {};
    for (const auto& item : body.items()) {
        const auto is_known = [&](const Row& row) { return is_name_of(row, item.key(), rules); };
        if (std::any_of(rows.begin(), rows.end(), is_known)) continue;
        if (rules.is_exact || !is_zero_value(item.value())) {
            return ValueReader::invalid(item.key(), "unknown field");
        }
    }
    return {};
}

Result<void> read_query(const Table& table, const std::map<std::string, std::string>& query) {
    for (Row& row : flat_rows(table)) {
        const auto found = query.find(std::string{row.name});
        if (found == query.end()) continue;
        const Codec& codec = without_optional(*row.codec);
        if (codec.kind == Kind::Flag && row.syntax.expectation == nullptr)
            row.expects("true or false");
        auto done = ValueReader{row, {}}.read_row(parameter_value(codec, found->second));
        if (!done) return done;
    }
    return {};
}

std::vector<std::pair<std::string, std::string>> write_query(const Table& table) {
    std::vector<std::pair<std::string, std::string>> out;
    for (const Row& row : flat_rows(table)) {
        if (row.presence == Row::Presence::Never) continue;
        auto value = row.codec->write(row.value);
        if (row.codec->kind == Kind::Optional ? value.is_null() : is_zero_value(value)) continue;
        if (row.syntax.flag != Row::Flag::Word) value = static_cast<int>(value.get<bool>());
        out.emplace_back(row.name, value.is_string() ? value.get<std::string>() : value.dump());
    }
    return out;
}

std::vector<Row> flat_rows(const Table& table) {
    std::vector<Row> out;
    for (const Row& row : table.rows) {
        if (!row.name.empty()) {
            out.push_back(row);
        } else if (row.codec->kind == Kind::Struct) {
            const auto nested = flat_rows(row.codec->table(row.value));
            out.insert(out.end(), nested.begin(), nested.end());
        }
    }
    return out;
}

std::string canonical_field(std::string_view name) {
    auto out = lower(name);
    std::erase(out, '_');
    return out;
}

bool is_zero_value(const json& value) {
    if (value.is_structured()) return std::all_of(value.begin(), value.end(), is_zero_value);
    return value == json(value.type());
}

}  // namespace shoal::api

#include "node/compose/files.h"

#include "node/api/quantities.h"
#include "node/base/ascii.h"
#include "node/compose/left_out_keys.h"
#include "node/compose/service.h"

#include <limits>
#include <optional>
#include <string_view>
#include <utility>

namespace shoal::compose {
namespace {

using job::File;

constexpr std::uint64_t kIdMax = std::numeric_limits<std::uint32_t>::max();
constexpr const char* kFileSizeAdvice =
    "; the limit is 1 MiB (1048576 bytes), so mount a larger file under 'volumes', as "
    "./FILE:/TARGET:ro";

bool is_external_file(const Value& source) {
    const Value& external = at(source, "external");
    if (!external.is_scalar()) return !external.members.empty() || !external.items.empty();
    return is_said(external) && !is_empty_text(external) && !external.is_truth(false);
}

// The files of one group, "configs" or "secrets".
class Group {
public:
    Group(const Value& declared, bool secret, const Surroundings& around, Problems& problems)
        : declared_(declared),
          secret_(secret),
          variables_(around.variables),
          read_(around.read),
          ignored_(around.ignored),
          problems_(problems) {}

    std::vector<File> files(const Value& wanted, std::string_view key) {
        if (wanted.kind == Value::Kind::Null) return {};
        if (wanted.kind != Value::Kind::List) {
            problems_.unfit(wanted, key, "a list of names, or of {source, target, uid, gid, mode}");
            return {};
        }
        std::vector<File> out;
        for (const auto& item : wanted.items) {
            if (auto file = item.kind == Value::Kind::Map ? long_form(item) : short_form(item)) {
                out.push_back(std::move(*file));
            }
        }
        return out;
    }

    // The external ones among the items that files() has read.
    [[nodiscard]] const std::vector<job::SecretMount>& external() const { return external_; }

    std::optional<File> short_form(const Value& item) {
        const auto name = read_text(item, word(), problems_);
        if (!name) return std::nullopt;
        return filled({.target = place(*name), .secret = secret_}, *name, item);
    }

private:
    std::optional<File> long_form(const Value& item) {
        const auto name = read_text(at(item, "source"), "source", problems_);
        if (!name) return std::nullopt;
        File out{.target = place(*name), .secret = secret_};
        if (const auto* target = item.find("target")) {
            const auto text = read_text(*target, "target", problems_);
            if (text) out.target = place(*text);
        }
        const auto number = [&](const char* key, std::uint32_t& into) {
            const auto* value = item.find(key);
            if (value == nullptr) return;
            const auto read = read_number(*value, key, kIdMax, problems_);
            if (read) into = static_cast<std::uint32_t>(*read);
        };
        number("uid", out.uid);
        number("gid", out.gid);
        if (const auto* mode = item.find("mode")) {
            out.mode = read_mode(*mode, problems_).value_or(out.mode);
        }
        const bool has_owner = item.find("uid") != nullptr || item.find("gid") != nullptr;
        out.user_owned = !has_owner && (out.mode & 0004U) == 0;
        return filled(std::move(out), *name, item);
    }

    [[nodiscard]] const char* word() const { return secret_ ? "secrets" : "configs"; }

    // A path as it is; a name where the specification puts it.
    [[nodiscard]] std::string place(const std::string& target) const {
        if (target.starts_with('/')) return target;
        return (secret_ ? "/run/secrets/" : "/") + target;
    }

    std::optional<File> filled(File file, const std::string& name, const Value& named) {
        const auto* source = declared_.find(name);
        if (source == nullptr) return std::nullopt;  // Told by whoever looks at references.
        if (is_external_file(*source) &&
            !left_out_on_request({word(), name, "external"}, {}, ignored_)) {
            add_external(file, *source, name);
            return std::nullopt;
        }
        auto content = content_of(*source, name);
        if (!content) return std::nullopt;
        if (content->size() > job::kFileBytesMax) {
            problems_.add(named.mark, std::string{word()} + ": " + shown(name) + " is " +
                                          std::to_string(content->size()) + " bytes" +
                                          kFileSizeAdvice);
            return std::nullopt;
        }
        file.content = to_blob(*content);
        return file;
    }

    void add_external(const File& file, const Value& source, const std::string& name) {
        const auto where = std::string{word()} + "." + name + ": ";
        const Value& external = at(source, "external");
        if (external.is_scalar() && !read_truth(external, "external", problems_)) return;
        for (const char* key : {"file", "environment", "content"}) {
            if (!is_said(at(source, key))) continue;
            problems_.add(at(source, key).mark, where + "'external' and '" + key +
                                                    "' are mutually exclusive; remove one of them");
            return;
        }
        std::string stored_as = name;
        for (const Value* holder : {&external, &source}) {  // `external: {name}` is the old syntax.
            if (!at(*holder, "name").text.empty()) stored_as = at(*holder, "name").text;
        }
        if (const auto why = job::secret_name_error(stored_as); !why.empty()) {
            problems_.add(external.mark, where + why);
            return;
        }
        external_.push_back(
            {stored_as, file.target, file.uid, file.gid, file.mode, {}, file.user_owned});
    }

    std::optional<std::string> content_of(const Value& source, const std::string& name) {
        const auto where = std::string{word()} + "." + name;
        if (says_two_things(source, where)) return std::nullopt;
        if (const auto* path = source.find("file")) {
            const auto text = read_text(*path, "file", problems_);
            if (!text) return std::nullopt;
            auto content = read_(*text);
            if (content) return std::move(*content);
            const char* advice = content.error().code == Errc::TooLarge ? kFileSizeAdvice : "";
            problems_.add(path->mark, where + ": " + content.error().detail + advice);
            return std::nullopt;
        }
        if (const auto* variable = source.find("environment")) {
            const auto text = read_text(*variable, "environment", problems_);
            if (!text) return std::nullopt;
            const auto found = variables_.find(*text);
            if (found != variables_.end()) return found->second;
            problems_.add(variable->mark, where + ": variable " + shown(*text) + " is not set");
            return std::nullopt;
        }
        if (const auto* content = source.find("content")) {
            return read_text(*content, "content", problems_);
        }
        if (source.find("external") == nullptr) {
            problems_.add(source.mark, where + ": expected 'file', 'environment' or 'content'");
        }
        return std::nullopt;
    }

    // As when a later file says another thing than an earlier one.
    bool says_two_things(const Value& source, const std::string& where) {
        const Member* first = nullptr;
        for (const auto& member : source.members) {
            const auto& key = member.key;
            const bool is_content = key == "file" || key == "environment" || key == "content";
            if (!is_content || !is_said(member.value)) continue;
            if (first != nullptr) {
                problems_.add(member.mark, where + ": '" + first->key + "' and '" + key +
                                               "' are mutually exclusive; remove one of them");
                return true;
            }
            first = &member;
        }
        return false;
    }

    const Value& declared_;
    bool secret_;
    const Variables& variables_;
    const FileReader& read_;
    const std::vector<Path>& ignored_;
    Problems& problems_;
    std::vector<job::SecretMount> external_{};
};

}  // namespace

bool is_decimal_mode(const Value& value) {
    if (value.kind != Value::Kind::Integer || value.text.starts_with('0')) return false;
    const auto number = parse_number<std::uint32_t>(value.text);
    return number && (*number <= 0777 || *number == 01777);
}

std::optional<std::uint32_t> read_mode(const Value& value, Problems& problems) {
    if (is_decimal_mode(value)) return parse_number<std::uint32_t>(value.text);
    std::string_view digits = value.text;
    if (digits.starts_with("0o")) digits.remove_prefix(2);
    std::uint32_t out = 0;
    bool good = value.is_scalar() && !digits.empty() && digits.size() <= 5;
    for (const char digit : digits) {
        good = good && digit >= '0' && digit <= '7';
        if (good) out = out * 8 + static_cast<std::uint32_t>(digit - '0');
    }
    if (good && out <= 07777) return out;
    problems.unfit(value, "mode", "octal digits, such as 0444");
    return std::nullopt;
}

ServiceFiles read_files(const Value& service, const Surroundings& around, Problems& problems) {
    ServiceFiles out;
    for (const bool secret : {false, true}) {
        const char* key = secret ? "secrets" : "configs";
        Group group{at(around.root, key), secret, around, problems};
        auto files = group.files(at(service, key), key);
        out.files.insert(out.files.end(), std::make_move_iterator(files.begin()),
                         std::make_move_iterator(files.end()));
        out.external.insert(out.external.end(), group.external().begin(), group.external().end());
    }
    return out;
}

DeclaredFile read_declared_file(const Value& name, const Surroundings& around, Problems& problems) {
    const bool secret = at(around.root, "secrets").find(name.text) != nullptr;
    const Value& declared = at(around.root, secret ? "secrets" : "configs");
    if (declared.find(name.text) == nullptr) {
        problems.add(name.mark, "the secret " + shown(name.text) +
                                    " is not defined; add it to the top-level 'secrets', with "
                                    "'file', 'environment' or 'external: true'");
        return {};
    }
    Group group{declared, secret, around, problems};
    if (const auto file = group.short_form(name)) return {to_text(file->content.view())};
    if (!group.external().empty()) return {.stored_as = group.external().front().source};
    // An `external` that is left out on request has no content, and must not remove a guard.
    if (problems.empty())
        problems.add(name.mark, "the secret " + shown(name.text) + " has no content");
    return {};
}

void judge_external_files(const Value& root, const std::vector<Path>& ignored,
                          std::vector<Finding>& findings) {
    for (const char* key : {"configs", "secrets"}) {
        for (const auto& declared : at(root, key).members) {
            if (!is_external_file(declared.value)) continue;
            const Mark mark = at(declared.value, "external").mark;
            if (auto left_out =
                    left_out_as_before({key, declared.key, "external"}, mark, ignored)) {
                findings.push_back(std::move(*left_out));
                continue;
            }
            const Path name{key, declared.key, "name"};
            std::erase_if(findings, [&](const Finding& finding) { return finding.path == name; });
        }
    }
}

}  // namespace shoal::compose

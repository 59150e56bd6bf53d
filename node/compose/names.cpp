#include "node/compose/names.h"

#include "node/compose/project.h"
#include "node/compose/templates.h"
#include "node/job/words.h"

#include <algorithm>
#include <string_view>
#include <utility>

namespace shoal::compose {
namespace {

class NameReader {
public:
    NameReader(const Member& service, const std::string& project, Problems& problems)
        : service_(service), project_(project), problems_(problems) {}

    job::Naming read() {
        // Jobs have no capitals and no dots, people may.
        if (job_name(project_, service_.key) != project_ + "/" + service_.key) {
            out_.aliases.push_back(service_.key);
        }
        for (const char* key : {"container_name", "hostname"})
            read_alias(at(service_.value, key), key);
        for (const auto& network : at(service_.value, "networks").members) {
            for (const auto& alias : at(network.value, "aliases").items)
                read_alias(alias, "aliases");
        }
        read_links();
        return std::move(out_);
    }

private:
    void read_alias(const Value& value, std::string_view key) {
        if (!is_said(value) || is_empty_text(value)) return;
        const auto name = read_text(value, key, problems_);
        if (!name || (key == "hostname" && has_template(*name))) return;
        if (!job::is_host_name(*name)) {
            problems_.unfit(value, key, job::kHostNameRule);
        } else if (*name != service_.key && std::find(out_.aliases.begin(), out_.aliases.end(),
                                                      *name) == out_.aliases.end()) {
            out_.aliases.push_back(*name);
        }
    }

    // "db" or "db:database". Whether there is a db is for whoever knows the file.
    void read_links() {
        const auto& links = at(service_.value, "links");
        for (const auto& item : links.items) {
            const auto text = read_text(item, "links", problems_);
            if (!text) continue;
            const auto colon = text->find(':');
            const auto service = text->substr(0, colon);
            const auto name = colon == std::string::npos ? service : text->substr(colon + 1);
            if (service.empty() || !job::is_host_name(name)) {
                problems_.unfit(item, "links", "SERVICE or SERVICE:NAME");
            } else if (name != service) {
                out_.links[name] = job_name(project_, service);
            }
        }
    }

    const Member& service_;
    const std::string& project_;
    Problems& problems_;
    job::Naming out_{};
};

}  // namespace

job::Naming read_names(const Member& service, const std::string& project, Problems& problems) {
    if (service.value.kind != Value::Kind::Map) return {};
    return NameReader{service, project, problems}.read();
}

}  // namespace shoal::compose

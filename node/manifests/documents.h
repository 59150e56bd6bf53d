// Turns files into a flat list of documents: it opens `kind: List`, and follows kustomizations.
#pragma once

#include "node/manifests/field.h"
#include "node/manifests/manifests.h"

#include <cstddef>
#include <deque>
#include <map>
#include <string>
#include <vector>

namespace shoal::manifests {

inline constexpr std::size_t kDocumentsMax = 10'000;  // of one file

struct Document {
    Value root{};
    std::string name_space{};  // set by a kustomization; it overrides that of the metadata
};

class Documents {
public:
    Documents(const Source& source, Report& report);

    [[nodiscard]] const std::deque<Document>& all() const { return documents_; }

private:
    void add_file(const compose::NamedText& file);
    void add_document(Value root, const std::string& file);
    void add_kustomization(Value root, const std::string& file);
    void add_resource(const Field& entry, const std::string& folder);

    const compose::FileReader& read_;
    Report& report_;
    std::deque<Document> documents_{};
    std::deque<Value> kustomizations_{};  // The report points into them.
    std::vector<std::string> open_kustomizations_{};
    std::map<std::string, int> file_numbers_{};
};

}  // namespace shoal::manifests

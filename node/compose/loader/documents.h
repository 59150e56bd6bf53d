// The files of a project, each opened and read as a tree. Their marks say which file it is.
#pragma once

#include "node/compose/yaml/interpolate.h"
#include "node/compose/yaml/reading.h"
#include "node/compose/yaml/value.h"
#include "node/compose/yaml/variables.h"

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::compose {

class Documents {
public:
    // `beside`: the folder of the first file as people see it, for the names of others.
    Documents(const FileReader& read, std::string beside, Problems& problems,
              std::vector<Problem>& remarks);

    // The YAML documents of a file. None where something is wrong with it, and that was said.
    std::vector<Value> parse(const std::string& name, const std::string& text);

    // A file that another one names at `asked`.
    std::vector<Value> open(const std::string& path, Mark asked, std::string_view key);

    Variables with_variables(const Variables& outer, const VariableFiles& files);

    bool interpolate(Value& value, const Variables& variables);

    // Charges a tree that is kept beside others. False when all of them grow too large.
    bool charge(const Value& value, Mark mark);

    [[nodiscard]] std::string shown_name(const std::string& path) const;

    // Of the file that a mark is in; empty where nobody named it.
    [[nodiscard]] std::string name_of(Mark mark) const;

    // By the numbers in marks.
    [[nodiscard]] const std::vector<std::string>& names() const { return names_; }

private:
    const FileReader& read_;
    std::string beside_;
    Problems& problems_;
    std::vector<Problem>& remarks_;
    std::vector<std::string> names_{};
    std::size_t charged_ = 0;
};

}  // namespace shoal::compose

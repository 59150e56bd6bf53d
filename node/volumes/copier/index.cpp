#include "node/volumes/copier/index.h"

#include <algorithm>
#include <array>

namespace shoal::host::copier {
namespace {

std::uint64_t hash_numbers(auto... numbers) {
    const std::array all{static_cast<std::uint64_t>(numbers)...};
    return hash_of({reinterpret_cast<const std::uint8_t*>(all.data()), sizeof all}).first;
}

void write_items(const Item& parent, std::uint64_t depth, const Sink& sink) {
    for (const auto& [name, item] : parent.children) {
        const Item head{item.type, item.linked, item.size, item.digest, item.stamp};
        sink({Tag::Item, depth, wire::encode(std::pair{name, head})});
        for (auto at = item.blocks.begin(); at != item.blocks.end();) {
            const auto end = at + std::min<std::ptrdiff_t>(item.blocks.end() - at, 4096);
            sink({Tag::Blocks, 0, wire::encode(std::vector<BlockHash>(at, end))});
            at = end;
        }
        write_items(item, depth + 1, sink);
    }
}

void survey_below(int directory, std::uint64_t seed, std::size_t depth, Survey& out) {
    for (const auto& name : sorted_names(directory)) {
        const auto facts = stat_in(directory, name).value_or(Stat{});
        const auto path = hash_of(to_bytes(name), seed).first;
        const bool regular = S_ISREG(facts.st_mode);
        out.shape += hash_numbers(path, facts.st_mode & S_IFMT, regular ? facts.st_size : 0);
        out.fingerprint += hash_numbers(path, stamp_of(facts));
        out.size += static_cast<std::uint64_t>(facts.st_blocks) * 512 /
                    (regular && facts.st_nlink > 1 ? facts.st_nlink : 1);
        if (!S_ISDIR(facts.st_mode) || depth == kMaxDepth) continue;
        try {
            survey_below(find_in(directory, name).get(), path, depth + 1, out);
        } catch (const Failure& failure) {
            if (failure.number != EXDEV && failure.number != EACCES) throw;
        }
    }
}

}  // namespace

void write_index(const Item& top, const Sink& sink) {
    write_items(top, 0, sink);
    sink({Tag::End});
}

Item read_index(const Source& source) {
    const auto limit =
        static_cast<std::size_t>(::sysconf(_SC_PHYS_PAGES) * ::sysconf(_SC_PAGESIZE)) / 2;
    std::size_t used = 0;
    Item top;
    std::vector<Item*> path{&top};
    for (auto frame = source(); frame.tag != Tag::End; frame = source()) {
        if (used > limit) throw Failure{"the index needs more than half of this node's memory"};
        if (frame.tag == Tag::Blocks) {
            auto& blocks = path.back()->blocks;
            for (const auto& block : parse<std::vector<BlockHash>>(frame.payload)) {
                well_formed(block.first % kBlock == 0 &&
                                (blocks.empty() || blocks.back().first < block.first),
                            "invalid block");
                blocks.push_back(block);
                used += sizeof block;
            }
            continue;
        }
        well_formed(
            frame.tag == Tag::Item && frame.number < path.size() && frame.number <= kMaxDepth,
            "invalid index item");
        path.resize(frame.number + 1);
        const auto [at, added] =
            path.back()->children.insert(parse<std::pair<std::string, Item>>(frame.payload));
        well_formed(added, "repeated index item");
        path.push_back(&at->second);
        used += 2 * sizeof(Item) + at->first.size();
    }
    return top;
}

std::uint64_t stamp_of(const Stat& facts) {
    return 1U | hash_numbers(facts.st_ino, facts.st_mode, facts.st_size, facts.st_mtim.tv_sec,
                             facts.st_mtim.tv_nsec, facts.st_ctim.tv_sec, facts.st_ctim.tv_nsec);
}

std::uint64_t shape_of(const Item& top, std::uint64_t seed) {
    std::uint64_t out = 0;
    for (const auto& [name, item] : top.children) {
        const auto path = hash_of(to_bytes(name), seed).first;
        out += hash_numbers(path, item.type, item.size) + shape_of(item, path);
    }
    return out;
}

Survey survey(int directory) {
    Survey out;
    survey_below(directory, 0, 0, out);
    return out;
}

}  // namespace shoal::host::copier
